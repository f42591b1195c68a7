// Measures the rows that a compaction could drop. The index knows when each became obsolete, and
// only the backend knows its size. So the walk collects rows, and another thread reads their sizes.
//
// Of a long history, the walk keeps only an even sample. So a measurement needs a fixed amount of
// memory and of reads, whatever the age of the store.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "common/result.h"
#include "server/mvcc/key_index.h"
#include "server/replica/space/size_compaction.h"

namespace quorate::replica {

struct ObsoleteRow {
  RowNumber row;
  Revision dropped_at;  // see HistorySizes::add()
  std::uint32_t key_bytes = 0;
  std::uint32_t index_bytes = 0;  // the memory that the index frees with this row
  bool has_value = false;
};

// Returns the sizes of the values of these rows, which ascend.
using ReadValueSizes =
    std::function<Result<std::vector<std::uint32_t>>(std::span<const RowNumber>)>;

// Thread: main. The index may change between slices, but must not be compacted.
class HistoryWalk {
 public:
  static constexpr std::size_t kSampleRowsMax = 32'768;

  HistoryWalk(Revision newest, Revision compacted, std::size_t sample_rows_max = kSampleRowsMax)
      : newest_{newest}, compacted_{compacted}, sample_rows_max_{sample_rows_max} {}

  // Does one slice. True when the walk is done.
  [[nodiscard]] bool advance(const mvcc::KeyIndex& index);
  [[nodiscard]] const std::vector<ObsoleteRow>& sample() const { return sample_; }
  // `time_bytes`: the memory that the times of the uncompacted revisions take.
  // Requires: the walk is done. Any thread may call this.
  [[nodiscard]] Result<MeasuredHistory> measure(const ReadValueSizes& read,
                                                std::int64_t time_bytes);

 private:
  void add_key(std::string_view key, const mvcc::KeyChanges& changes);
  [[nodiscard]] bool is_in_sample(RowNumber row) const;
  void thin_sample();

  Revision newest_;
  Revision compacted_;
  std::size_t sample_rows_max_;
  std::optional<std::string> next_key_{std::in_place};
  std::string previous_key_;
  // A slice may end within the changes of a key. Then this is the last revision that it has seen.
  std::optional<Revision> seen_of_key_;
  std::vector<ObsoleteRow> sample_;
  int halvings_ = 0;            // of the sample, so each of its rows stands for 2^halvings_ rows
  std::int64_t work_left_ = 0;  // in this slice
};

}  // namespace quorate::replica
