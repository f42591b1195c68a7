// One pass over snapshots and archives, with its progress, warnings and signals.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "ctl/offline/read/backup_reader.h"
#include "ctl/offline/v2_keys.h"
#include "ctl/shell/io/interruption.h"
#include "ctl/shell/io/transfer_progress.h"
#include "server/backup/archive_format.h"

namespace quorate::ctl::offline {

[[nodiscard]] BackupRow row_of(const mvcc::StoredRow& row, std::int64_t time);

class Scan {
 public:
  // The arguments must outlive the scan.
  Scan(const RowSink& sink, std::ostream& err)
      : sink_{sink}, err_{err}, progress_{"reading", Unit::bytes, err} {}
  // Ends the process if a signal was caught.
  ~Scan();

  // A row without a key only bumps the revision.
  [[nodiscard]] bool selects(std::string_view key) const {
    return !key.empty() && sink_.selects(key);
  }
  Status take(const BackupRow& row) const { return sink_.take(row); }
  // Visits the selected rows up to the revision `last`.
  Status read_snapshot(const boltfile::File& file, std::int64_t last,
                       FunctionRef<Status(const BackupRow&)> visit);
  // Has the v2 keys of the snapshots that were read.
  [[nodiscard]] V2Keys& v2_keys() { return v2_keys_; }

  void expect(std::uint64_t bytes) { whole_bytes_ += bytes; }
  Status advance(std::uint64_t bytes);
  void hide_progress() { shows_progress_ = false; }
  void warn(const std::string& text);
  [[nodiscard]] std::ostream& err() const { return err_; }

  // From its first call on, a signal makes the reading fail, so that temporary files are deleted.
  [[nodiscard]] std::function<bool()> signal_catcher();

 private:
  [[nodiscard]] int signal() const { return interruption_ ? interruption_->signal() : 0; }

  const RowSink& sink_;
  std::ostream& err_;
  TransferProgress progress_;
  V2Keys v2_keys_{sink_.v2_path};
  bool shows_progress_ = true;
  std::uint64_t done_bytes_ = 0;
  std::uint64_t whole_bytes_ = 0;
  std::optional<Interruption> interruption_;
};

}  // namespace quorate::ctl::offline
