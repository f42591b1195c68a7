// Holds the entries of a file between their check and their import. So a pipe can be checked first,
// and a file that changes meanwhile does no harm. Many entries go to a temporary file without a
// name.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "common/fs/temp_file.h"
#include "ctl/transfer/read/entry.h"

namespace quorate::ctl::transfer {

class Spool {
 public:
  explicit Spool(std::string directory) : directory_{std::move(directory)} {}

  Status add(const Entry& entry);
  // In the order in which they were added, unless they have been sorted.
  Status for_each(const TakeEntry& take) const;
  // Leaves out the entries at these positions, which count from 0. Call it once at most.
  void drop(std::set<std::uint64_t> positions) { dropped_ = std::move(positions); }
  // Orders the entries by their keys, which it holds in memory meanwhile. Call it after the last
  // add() and drop().
  Status sort();

  [[nodiscard]] const std::string& directory() const { return directory_; }
  [[nodiscard]] std::uint64_t count() const { return count_ - dropped_.size(); }
  // True if each key is greater than the one before it, as in an export.
  [[nodiscard]] bool is_ascending() const { return is_ascending_; }

 private:
  struct Place {
    std::uint64_t offset;  // in the file, as if `chunk_` were written too
    std::size_t bytes;
  };

  Status write_chunk();
  Status for_each_added(const TakeEntry& take) const;  // also the dropped entries
  [[nodiscard]] Error failure(const Error& cause) const;

  const std::string directory_;
  TempFile file_;
  std::vector<std::size_t> chunk_sizes_;  // of the file; each chunk holds whole entries
  std::string chunk_;                     // the entries after those of the file
  std::uint64_t count_ = 0;
  std::set<std::uint64_t> dropped_;
  std::vector<Place> sorted_;  // empty if the entries are in their first order
  std::string last_key_;
  bool is_ascending_ = true;
};

}  // namespace quorate::ctl::transfer
