// Reads the history in order from a given row on, for hashes, snapshots and slow watchers.
#pragma once

#include <memory>
#include <span>
#include <vector>

#include "server/mvcc/history_hash.h"
#include "server/mvcc/store.h"
#include "server/replica/base/ports.h"
#include "server/replica/read/range_read.h"

namespace quorate::replica {

// Receives the rows. Thread: main.
class HistoryConsumer {
 public:
  virtual ~HistoryConsumer() = default;
  enum class Wants : std::uint8_t { more, nothing };
  virtual Wants on_rows(std::span<const mvcc::RowPtr> rows) = 0;
  virtual void on_end() = 0;  // not called after `nothing`
  virtual void on_failed(const Error& error) = 0;
};

// Reads the rows after `after`, up to the newest row at the time of construction. It holds a pin,
// so compaction drops none of them meanwhile. It delivers one slice per turn, from memory if
// possible, otherwise from the backend. The rows are not held against the index: a hash must show a
// corrupt row to the other members. Other consumers call Rows::check_scanned().
// Thread: main. The read keeps itself alive while it waits for the backend or the event loop. The
// consumer must outlive the read or cancel it.
class HistoryRead : public std::enable_shared_from_this<HistoryRead> {
 public:
  HistoryRead(const ReadContext& context, RowNumber after, HistoryConsumer& consumer);

  void start();
  // For a consumer that adds the rows to `hash`, which must live as long as the consumer reads.
  // The read prepares the hash, and may leave out compacted rows that do not count. Where it knows
  // the numbers of the rows, it takes them from the backend's map instead of scanning.
  void start(mvcc::HistoryHash& hash);
  void cancel() { consumer_ = nullptr; }

 private:
  void next();
  [[nodiscard]] std::vector<mvcc::RowPtr> take_from_memory();
  [[nodiscard]] std::vector<mvcc::RowPtr> take_for_hash();
  [[nodiscard]] std::vector<mvcc::RowPtr> find_resident(std::span<const RowNumber> numbers) const;
  void skip_compacted_in_memory();
  void read_from_file(RowNumber last);
  void deliver(std::span<const mvcc::RowPtr> rows);
  void fail(const Error& error);
  void schedule();

  ReadContext context_;
  HistoryConsumer* consumer_;  // null: cancelled or done
  ReadPin pin_;
  RowNumber at_;    // everything up to here was delivered
  RowNumber last_;  // the last row to deliver
  mvcc::HistoryHash* hash_ = nullptr;
  bool is_past_compaction_ = false;  // of the hash: from `at_` on, the numbers have no gaps
};

}  // namespace quorate::replica
