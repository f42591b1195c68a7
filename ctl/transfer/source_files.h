// Finds the files that an import reads: one file, or those of a directory at any depth.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "common/result.h"
#include "ctl/shell/text/pattern.h"

namespace quorate::ctl::transfer {

struct SourceFile {
  std::string name;  // the path below the directory
  std::uint64_t bytes = 0;
  // These show that the file was replaced or written.
  std::uint64_t inode = 0;
  std::int64_t modified_ns = 0;

  friend bool operator==(const SourceFile&, const SourceFile&) = default;
};

// Links, YAML aliases and --flatten repeat names and data. A directory has one budget for them all.
struct Expansion {
  std::uint64_t own_bytes = 0;
  std::uint64_t added_bytes = 0;

  // Fails if the budget is exceeded. The error names `path` as the place where that has happened.
  [[nodiscard]] Status check(const std::string& path) const;
};

// A pattern of --exclude. Its slashes mean what they do in .gitignore.
struct Exclusion {
  std::string text;  // as it was typed
  Pattern pattern;
  bool needs_directory = false;

  // True if the pattern matches `path`, or a folder in it. A folder's own path ends with a slash.
  [[nodiscard]] bool covers(std::string_view path) const;
};
[[nodiscard]] Exclusion exclusion_of(const std::string& typed);
[[nodiscard]] Error misspelled(const std::string& typed, const Exclusion& meant);

struct SourceFiles {
  bool is_directory = false;
  std::vector<SourceFile> files;      // by their names. A pipe has none.
  std::set<std::string> hidden{};     // the paths of the files and directories that were skipped
  std::set<std::string> excluded{};   // the same for --exclude; a directory ends with a slash
  std::set<std::string> unmatched{};  // the patterns of --exclude that match no path
  // Each unmatched pattern that is another spelling of an absent path, with that path's pattern.
  std::vector<std::pair<std::string, Exclusion>> misspellings{};
  // The folders of git's submodules that are not checked out. Each ends with a slash.
  std::set<std::string> missing_submodules{};
  std::vector<Error> refusals{};  // one for each path that cannot be imported
  Expansion expansion{};          // by links

  [[nodiscard]] bool is_pipe() const { return !is_directory && files.empty(); }
};

// The path "-" is standard input. Within a directory, names that begin with a dot are skipped, and
// so are the paths that match one of `excludes`. Any other name must lead to a file or a readable
// directory inside it that is not hidden, or else it gets a refusal. So does a misspelled pattern.
Result<SourceFiles> find_source_files(const std::string& path,
                                      const std::vector<std::string>& excludes);

}  // namespace quorate::ctl::transfer
