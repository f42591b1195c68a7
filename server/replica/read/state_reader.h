// Reads of this member's state as it is now. Whether that is new enough their callers know.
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
  // All of them outlive it, and it the reads.
  StateReader(mvcc::Store& store, const Ports& ports, ReadPins& pins, std::size_t looked_up_min)
      : store_{store},
        file_{ports.backend},
        tasks_{ports.tasks},
        pins_{pins},
        warmer_{store, pins, ports, looked_up_min},
        rows_{store, ports.backend} {}

  // `store_bytes`: of the file in use.
  [[nodiscard]] ReadContext context(std::int64_t store_bytes) {
    return {store_, pins_, file_, tasks_, gate_, warmer_, store_bytes};
  }
  void tick() { warmer_.tick(); }
  [[nodiscard]] Rows& rows() { return rows_; }

  // As Replica says.
  void fetch_rows(const std::vector<RowNumber>& rows, Rows::Done done);
  using TxnRead = Callback<void(Result<mvcc::TxnOutcome>)>;
  void read_txn(const mvcc::TxnOp& op, TxnRead done);

 private:
  // Each brings some megabytes at most.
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

// Keeps these rows at hand for the table.
void hold(std::vector<mvcc::RowPtr> rows, mvcc::HeldRows& held);

}  // namespace quorate::replica
