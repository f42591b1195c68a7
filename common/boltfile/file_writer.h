// Writes a bbolt file as a stream, from the first byte to the last. The size is known in advance.
// Memory does not grow with the file: the writer holds one leaf and a few branches.
//
//   | meta | meta | pages of the first bucket | of the second ... | the tree of buckets |
//
// Source: the files that etcd accepts in `etcdctl snapshot status` and `restore`. Servers of 3.4
// and 3.5 can go on writing to them.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "common/boltfile/pair_source.h"
#include "common/function_ref.h"
#include "common/result.h"

namespace quorate::boltfile {

class FileWriter {
 public:
  struct BucketSource {
    std::string name;
    PairSource* pairs;  // outlives the writer
  };
  struct Options {
    std::uint32_t page_bytes = 4096;
    std::uint64_t transaction = 2;  // of the newer meta; the other one has one less
  };

  // Computes the layout from the lengths of the pairs. Requires: bucket names ascend. Fails if a
  // source fails, or if a key or value does not fit the format.
  static Result<FileWriter> plan(std::vector<BucketSource> buckets, const Options& options);
  static Result<FileWriter> plan(std::vector<BucketSource> buckets);
  ~FileWriter();
  FileWriter(FileWriter&&) noexcept;
  FileWriter& operator=(FileWriter&&) noexcept;

  [[nodiscard]] std::uint64_t database_bytes() const;

  // Returns the next `bytes` bytes: fewer only at the end, and none after the end. Fails if a
  // source fails, if keys are out of order, or if the pairs differ from those that plan() saw.
  // After a failure, the output so far is useless.
  Result<std::string> next(std::size_t bytes);

  // Passes the whole file to `sink` in chunks of `chunk_bytes`. Stops at the first error of the
  // writer or the sink.
  using Sink = FunctionRef<Status(std::string_view chunk)>;
  [[nodiscard]] Status write_to(Sink sink, std::size_t chunk_bytes = 32768);

 private:
  struct State;
  explicit FileWriter(std::unique_ptr<State> state);
  std::unique_ptr<State> state_;
};

}  // namespace quorate::boltfile
