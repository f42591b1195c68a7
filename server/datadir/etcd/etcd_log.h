// Reads etcd's WAL as a Raft log, and changes nothing. records.h describes the files.
//
// The files also hold entries that a later leader has overwritten. So a first pass notes which
// records still count, and read_entries() fetches them in a second pass. Memory grows with the
// number of terms, not with the number of entries.
#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <vector>

#include "common/function_ref.h"
#include "common/result.h"
#include "server/datadir/etcd/records.h"
#include "server/raft/types.h"
#include "server/wal/contents.h"

namespace quorate::datadir::etcd {

// The files of etcd's WAL in `dir`, oldest first. Empty if the directory is missing.
[[nodiscard]] Result<std::vector<RecordReader::File>> log_files(Disk& disk,
                                                                const std::filesystem::path& dir);

class EtcdLog {
 public:
  // The WAL's record of a snapshot. A new WAL has one with the index 0.
  struct Snapshot {
    Index index;
    Term term;
    std::uint64_t position = 0;  // counts the records of entries and snapshots
    bool replaces_log = false;   // it came from the leader, and contradicts the entries before it
  };

  // `progress` gets the bytes read so far, and an error from it stops the work. Corruption gives
  // Code::data_loss. `disk` must outlive the result.
  static Result<EtcdLog> read(Disk& disk, const std::filesystem::path& dir,
                              FunctionRef<Status(std::uint64_t bytes)> progress);

  [[nodiscard]] const wal::Identity& identity() const { return *identity_; }
  [[nodiscard]] const raft::HardState& hard_state() const { return hard_state_; }
  [[nodiscard]] bool is_torn() const { return is_torn_; }
  // The committed snapshots, newest first; at least one. etcd ignores the others: it had not
  // finished accepting them.
  [[nodiscard]] const std::vector<Snapshot>& snapshots() const { return snapshots_; }

  // Forgets the entries up to the snapshot. Fails unless the others follow it without a gap, and
  // reach the commit index. Call once, before the functions below.
  Status start_after(const Snapshot& snapshot);
  [[nodiscard]] Index last_index() const;
  // Nothing if the WAL does not reach that entry.
  [[nodiscard]] std::optional<Term> term_at(Index index) const;
  // An upper bound for the size of the entries after `index`.
  [[nodiscard]] std::uint64_t bytes_after(Index index) const;
  // Passes the entries with after < index <= last, in order. An error from `take` stops the work.
  Status read_entries(Index after, Index last, FunctionRef<Status(raft::Entry)> take) const;

 private:
  // Consecutive entries of one term, in consecutive positions.
  struct Run {
    Index first;
    Index last;
    Term term;
    std::uint64_t position = 0;  // of the first

    [[nodiscard]] std::uint64_t position_of(Index index) const {
      return position + (index.value() - first.value());
    }
  };
  struct File {
    RecordReader::File file;
    std::uint64_t position = 0;  // of its first entry or snapshot
  };

  explicit EtcdLog(Disk& disk) : disk_{&disk} {}
  Status read_file(RecordReader& reader);
  Status take(const Record& record);
  Status take_identity(std::string_view data);
  Status take_entry(std::string_view data);
  Status take_snapshot(std::string_view data);
  [[nodiscard]] const Run* run_of(Index index) const;
  [[nodiscard]] std::size_t file_of(Index index) const;
  [[nodiscard]] Error corruption(const std::string& what) const;

  Disk* disk_;
  std::vector<File> files_;
  std::optional<wal::Identity> identity_;
  raft::HardState hard_state_;
  std::vector<Snapshot> snapshots_;
  std::vector<Run> runs_;  // ascending; a snapshot from the leader leaves a gap
  std::uint64_t position_ = 0;
  Snapshot start_;
  bool is_torn_ = false;
};

}  // namespace quorate::datadir::etcd
