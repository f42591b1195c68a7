// Finds the files that an import reads: one file, or those of a directory at any depth.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "common/result.h"

namespace quorate::ctl::transfer {

struct SourceFile {
  std::string name;  // the path below the directory
  std::uint64_t bytes = 0;
  // These show that the file was replaced or written.
  std::uint64_t inode = 0;
  std::int64_t modified_ns = 0;

  friend bool operator==(const SourceFile&, const SourceFile&) = default;
};

struct SourceFiles {
  bool is_directory = false;
  std::vector<SourceFile> files;   // by their names. A pipe has none.
  std::set<std::string> hidden{};  // the paths of the files and directories that were skipped
  // The folders of git's submodules that are not checked out. Each ends with a slash.
  std::vector<std::string> missing_submodules{};

  [[nodiscard]] bool is_pipe() const { return !is_directory && files.empty(); }
};

// The path "-" is standard input. Within a directory, names that begin with a dot are skipped. Any
// other name must lead to a file or a directory inside it that is not hidden, and each directory
// must be readable.
Result<SourceFiles> find_source_files(const std::string& path);

}  // namespace quorate::ctl::transfer
