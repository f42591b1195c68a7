// Where a member's files are.
//
//   DIR/LOCK                  held by the process that uses the directory
//   DIR/member/table.db       the state, as of some entry of the log (server/store/schema.h)
//   DIR/member/wal/ or        the log: everything since (server/wal/format.h)
//     the --wal-dir
//   DIR/member/received/      states that the leader sends (state_receiver.h)
//   DIR/member/backup-history the id under which --backup-dir keeps this directory's backups
#pragma once

#include <filesystem>

namespace quorate::data {

struct Layout {
  // `wal_dir`: empty = in the data directory.
  Layout(const std::filesystem::path& data_dir, const std::filesystem::path& wal_dir)
      : root{data_dir},
        lock{root / "LOCK"},
        member{root / "member"},
        table{member / "table.db"},
        received{member / "received"},
        backup_history{member / "backup-history"},
        wal{wal_dir.empty() ? member / "wal" : wal_dir},
        etcd_table{member / "snap" / "db"} {}

  std::filesystem::path root;
  std::filesystem::path lock;
  std::filesystem::path member;
  std::filesystem::path table;
  std::filesystem::path received;
  std::filesystem::path backup_history;
  std::filesystem::path wal;
  std::filesystem::path etcd_table;  // there only if the directory is an etcd member's
};

// True if a member ran in this directory before, of quorate or of etcd.
[[nodiscard]] bool has_data(const Layout& layout);

// True if the log's directory holds a log.
[[nodiscard]] bool has_log(const Layout& layout);

}  // namespace quorate::data
