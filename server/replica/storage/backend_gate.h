// Stands between the replica and its backend, and keeps them apart while a snapshot replaces the
// backend's file. Rows have other numbers in the new file, so no read may span the replacement.
#pragma once

#include "server/replica/base/ports.h"

namespace quorate::replica {

// Thread: main.
class BackendGate final : public BackendPort {
 public:
  // The arguments must outlive this gate.
  BackendGate(BackendPort& backend, TaskPort& tasks) : backend_{backend}, tasks_{tasks} {}

  // New reads fail from now on. `idle` is called when the earlier reads have ended.
  // Requires: nothing is written or dropped until open().
  void close(Callback<void()> idle);
  void open();
  // In each turn, read_resident() may take only some milliseconds. Then it finds nothing more.
  void end_turn() { copied_bytes_ = 0; }

  void write(BackendBatch batch, Callback<void(const BackendWritten&)> written) override;
  void drop(mvcc::RowSet rows, Callback<void(const BackendWritten&)> done) override;
  [[nodiscard]] bool is_blocked() const override { return backend_.is_blocked(); }
  void read(std::vector<RowNumber> rows, RowsRead done) override;
  void read_and_use(std::vector<RowNumber> rows, UseRows use, Callback<void(Status)> done) override;
  void read_resident(std::span<const RowNumber> numbers, std::span<mvcc::RowPtr> rows,
                     std::size_t bytes_max) override;
  void scan(const HistoryPart& part, RowsRead done) override;
  void locate(Revision main, Callback<void(Result<RowNumber>)> done) override;
  void sum_rows(Revision at, mvcc::RowSet without, RowsSummed done) override;
  void verify(Verified done) override;

 private:
  // `start` gets a callback, and begins the read with it.
  template <class Done, class Start>
  void pass(Done done, Start start);

  BackendPort& backend_;
  TaskPort& tasks_;
  bool is_closed_ = false;
  std::size_t copied_bytes_ = 0;  // in this turn
  std::size_t reads_ = 0;         // under way
  Callback<void()> idle_;
};

}  // namespace quorate::replica
