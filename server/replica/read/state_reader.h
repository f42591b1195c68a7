// Reads this member's current state. The caller decides whether that state is recent enough.
#pragma once

#include <memory>
#include <vector>

#include "server/replica/config.h"
#include "server/replica/read/history_read.h"
#include "server/replica/read/range_read.h"
#include "server/replica/read/rows.h"

namespace quorate::replica {

// Thread: main.
class StateReader {
 public:
  // The arguments must outlive this reader. The reader must outlive its reads.
  StateReader(mvcc::Store& store, const Ports& ports, ReadPins& pins, std::size_t looked_up_min)
      : store_{store},
        file_{ports.backend},
        tasks_{ports.tasks},
        pins_{pins},
        warmer_{store, pins, ports, looked_up_min},
        rows_{store, ports.backend} {}

  // `store_bytes`: the backend's used bytes.
  [[nodiscard]] ReadContext context(std::int64_t store_bytes) {
    return {store_, pins_, file_, tasks_, gate_, warmer_, store_bytes};
  }
  void tick() { warmer_.tick(); }
  [[nodiscard]] Rows& rows() { return rows_; }

  // See Replica.
  void fetch_rows(const std::vector<RowNumber>& rows, Rows::Done done);
  using TxnRead = Callback<void(Result<mvcc::TxnOutcome>)>;
  void read_txn(const mvcc::TxnOp& op, TxnRead done);

 private:
  // Each cold read loads a few megabytes at most.
  static constexpr std::size_t kColdReadsMax = 16;

  void read_txn(const mvcc::TxnOp& op, std::unique_ptr<mvcc::HeldRows> held, TxnRead done);

  mvcc::Store& store_;
  BackendPort& file_;
  TaskPort& tasks_;
  ReadPins& pins_;
  ReadGate gate_{kColdReadsMax};
  RowWarmer warmer_;
  Rows rows_;
};

// Adds the rows to `held`, so that the store can use them without a read of the backend.
void hold(std::vector<mvcc::RowPtr> rows, mvcc::HeldRows& held);

}  // namespace quorate::replica
