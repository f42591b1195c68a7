// Keeps the table's file up with the state: batches of what was applied, and compaction. Forgets
// the part of the log that the file has made unnecessary.
#pragma once

#include <cstdint>
#include <vector>

#include "server/replica/core.h"
#include "server/replica/storage/compaction.h"

namespace quorate::replica {

// Thread: main.
class BackendFlusher {
 public:
  // All of them outlive it.
  BackendFlusher(const Core& core, const Ports& ports, ReadPins& pins, CompactionHashes& hashes);

  // Writes what has come together, if it is time.
  void end_turn();
  // More of the file is durable.
  void advanced(const BackendWritten& written);
  // Calls back when the file has everything applied so far.
  void when_written(Callback<void()> done);

  void compact(Revision at, Revision before) { compaction_.start(at, before); }
  void resume_compaction(Revision at) { compaction_.resume(at); }
  [[nodiscard]] bool is_compacting() const { return compaction_.is_running(); }
  // Calls back when everything compacted so far is gone from the file.
  void when_compacted(Callback<void()> done) { compaction_waiters_.push_back(std::move(done)); }

  [[nodiscard]] BackendSize size() const { return size_; }
  void set_size(BackendSize size) { size_ = size; }
  // Applied, and in memory until the file has it.
  [[nodiscard]] std::size_t unflushed_bytes() const;
  // Of the applied entries that the file does not have yet. The log in memory keeps them.
  [[nodiscard]] std::size_t unwritten_log_bytes() const {
    return log_bytes_unwritten_ + core_.machine.batch().log_bytes;
  }

 private:
  void write(Callback<void()> written);
  void trim_log();
  [[nodiscard]] Index before_needed_entries() const;
  void drop_rows(mvcc::RowSet rows, Callback<void()> done);
  void compacted(Revision at);
  [[nodiscard]] bool is_alone() const { return core_.machine.members().size() <= 1; }

  Core core_;
  LogPort& log_file_;
  BackendPort& file_;
  Compaction compaction_;
  std::vector<Callback<void()>> compaction_waiters_;
  BackendSize size_;
  std::uint64_t written_tick_ = 0;            // when the file was last given something
  std::size_t v2_store_bytes_unwritten_ = 0;  // given to the file
  std::size_t log_bytes_unwritten_ = 0;       // likewise
};

}  // namespace quorate::replica
