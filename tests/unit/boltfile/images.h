// bbolt files in memory, which tests can corrupt before reading them.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "common/boltfile/cursor.h"
#include "common/boltfile/file.h"
#include "common/boltfile/file_writer.h"
#include "common/rng.h"
#include "tests/unit/common/temp_dir.h"

namespace quorate::boltfile {

using Pairs = std::vector<std::pair<std::string, std::string>>;
using Buckets = std::vector<std::pair<std::string, Pairs>>;  // ascending by name

// A whole file with these buckets, as FileWriter makes it.
[[nodiscard]] std::string write_snapshot(const Buckets& buckets,
                                         const FileWriter::Options& options = {});

// All pairs of a bucket. Requires: the bucket is not corrupt.
[[nodiscard]] Pairs read_pairs(const Bucket& bucket);
[[nodiscard]] Buckets read_buckets(const File& file);

// Pairs with ascending keys, of sizes up to these.
[[nodiscard]] Pairs random_pairs(Rng& rng, std::size_t count, std::size_t key_bytes_max,
                                 std::size_t value_bytes_max);

// Writes bytes to a file and opens it.
class Opener {
 public:
  [[nodiscard]] Result<File> open(std::string_view image) const;

 private:
  TempDir dir_;
};

// Overwrites a number in a file's bytes.
template <class T>
void poke(std::string& image, std::size_t at, T value) {
  std::string bytes;
  append(value, bytes);
  image.replace(at, bytes.size(), bytes);
}

}  // namespace quorate::boltfile
