// Stands between the replica and the backend, and gives each batch to all archivers at once.
//
//               +--> Archiver --> --backup-dir
//   replica --> +--> Archiver --> spool of --backup-url
//               +--> backend, once the files of both have the batch
//
// So the backend of a killed member is never ahead of an archive. The member applies the rest of
// the WAL again, and leaves no gap. No archiver waits for another, and clients wait for none. The
// backend stops waiting for an archiver whose disk fails or stalls (archiver.h).
#pragma once

#include <vector>

#include "server/wiring/tasks/archiver.h"

namespace quorate {

// Thread: main.
class ArchiveGate final : public replica::BackendPort {
 public:
  // The backend has the entries up to `applied`. It must outlive this gate and the archivers.
  ArchiveGate(replica::BackendPort& backend, Index applied)
      : backend_{backend}, last_index_{applied} {}

  // Call before the first write. The archiver must outlive the last write.
  void add(Archiver& archiver) { archivers_.push_back(&archiver); }
  [[nodiscard]] bool has_archivers() const { return !archivers_.empty(); }
  // The archivers have been given all batches up to this entry.
  [[nodiscard]] Index last_index() const { return last_index_; }

  void write(replica::BackendBatch batch,
             Callback<void(const replica::BackendWritten&)> written) override;
  void drop(mvcc::RowSet rows, Callback<void(const replica::BackendWritten&)> done) override;

  [[nodiscard]] bool is_blocked() const override { return backend_.is_blocked(); }
  void read(std::vector<RowNumber> rows, RowsRead done) override {
    backend_.read(std::move(rows), std::move(done));
  }
  void read_and_use(std::vector<RowNumber> rows, UseRows use,
                    Callback<void(Status)> done) override {
    backend_.read_and_use(std::move(rows), std::move(use), std::move(done));
  }
  void read_resident(std::span<const RowNumber> numbers, std::span<mvcc::RowPtr> rows,
                     std::size_t bytes_max) override {
    backend_.read_resident(numbers, rows, bytes_max);
  }
  void scan(const replica::HistoryPart& part, RowsRead done) override {
    backend_.scan(part, std::move(done));
  }
  void locate(Revision main, Callback<void(Result<RowNumber>)> done) override {
    backend_.locate(main, std::move(done));
  }
  void sum_rows(Revision at, mvcc::RowSet without, RowsSummed done) override {
    backend_.sum_rows(at, std::move(without), std::move(done));
  }
  void verify(Verified done) override { backend_.verify(std::move(done)); }

 private:
  void after_archivers(Callback<void()> call);

  replica::BackendPort& backend_;
  Index last_index_;
  std::vector<Archiver*> archivers_;
};

}  // namespace quorate
