// Reads and checks the whole source of an import, before anything is written.
#pragma once

#include <cstdint>
#include <iosfwd>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "ctl/browse/read/store.h"
#include "ctl/shell/io/input_file.h"
#include "ctl/transfer/flattener.h"
#include "ctl/transfer/format.h"
#include "ctl/transfer/source_files.h"
#include "ctl/transfer/spool.h"

namespace quorate::ctl::transfer {

inline constexpr const char* kNothingWritten = "Nothing was written.\n";

// Errors that name a line get the file's name in front.
[[nodiscard]] Failure import_failure(const std::string& file, const Error& error,
                                     std::string after);

struct ImportOptions {
  std::optional<Format> format;  // of --format
  std::string prefix;
  bool flattens = false;
  bool skips_leased = false;
  bool ignores_leases = false;
  bool prunes = false;       // then a source that may be incomplete is an error
  bool checks_size = false;  // asks the server, by a write request that changes nothing
  bool is_pipe = false;
  bool is_directory = false;
};

// What the source has besides its entries.
struct SourceFacts {
  std::vector<std::string> warnings;
  ListSizes lists;                     // their folders lack the prefix
  std::uint64_t skipped = 0;           // for a lease
  std::set<std::string> skipped_keys;  // only for a prune
  // The flattened files of a directory that have neither a key nor a map, by the prefixes of their
  // keys.
  std::map<std::string, std::string> empty_files;
};

// The folder that --flatten makes of a directory's file: "db/" for db.yaml. Empty for other files.
[[nodiscard]] std::string flattened_folder(const std::string& name);

// These two put the entries into `spool`. They ask `store` only whether the largest values fit, and
// show their progress on `err`.
Outcome<SourceFacts> read_source_file(InputFile& file, const ImportOptions& options,
                                      browse::Store& store, Spool& spool, std::ostream& err);
// A failure names all files that are refused. Ensures: the spool is sorted.
Outcome<SourceFacts> read_source_directory(const std::string& directory, const SourceFiles& found,
                                           const ImportOptions& options, browse::Store& store,
                                           Spool& spool, std::ostream& err);

}  // namespace quorate::ctl::transfer
