// Passes rows from the thread that reads them to the thread that indexes them, in a bounded queue.
// At start-up both threads have about the same amount of work. Each batch is sorted by key, so that
// neighbouring index nodes are in the CPU's cache. The rows of one key stay in order.
#pragma once

#include <cstdint>
#include <exception>
#include <functional>
#include <vector>

#include "server/backend/queues/bounded_queue.h"
#include "server/mvcc/row.h"

namespace quorate::backend {

// Thread: two threads, one at each end.
class RowPipe {
 public:
  // ---- The producer
  void push(mvcc::RowPtr row);
  void close(std::exception_ptr failure);  // null: everything was read

  // ---- The consumer

  // Ends only after the producer has called close(). Rethrows the failure of `take` or of the
  // producer.
  void take_all(const std::function<void(const mvcc::Row&)>& take);

 private:
  struct Item {
    std::uint64_t head = 0;  // 16 bytes of the key; see sort()
    std::uint64_t next_head = 0;
    const mvcc::Row* row = nullptr;
  };
  struct Batch {
    std::vector<mvcc::RowPtr> rows;  // as they were allocated, which is the fastest order to free
    std::vector<Item> sorted;
  };
  static constexpr std::size_t kRowsPerBatch = 65'536;
  static constexpr std::size_t kBatchesMax = 2;

  [[nodiscard]] std::size_t shared_prefix() const;
  void sort();
  void hand_over();
  [[nodiscard]] Batch next();  // empty: closed

  Batch filling_;                          // used only by the producer
  std::exception_ptr failure_;             // set before the empty batch is pushed
  BoundedQueue<Batch> full_{kBatchesMax};  // an empty batch is the end
};

}  // namespace quorate::backend
