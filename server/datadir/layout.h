// Where a member's files are.
//
//   DIR/LOCK                  held by the process that uses the directory
//   DIR/member/table.db       the backend: the state up to some log entry
//   DIR/member/table.db-index the key index of a large backend (open/saved_index.h)
//   DIR/member/wal/           the WAL: all entries since then; or in --wal-dir
//   DIR/member/cluster-name   the --initial-cluster-token of the member's cluster, if it has one
//   DIR/member/name-taken     the id of a member that ran under the name of this refused joiner
//   DIR/member/received/      snapshots from the leader (snapshot/snapshot_receiver.h)
//   DIR/member/backup-history the id under which --backup-dir keeps this directory's backups
//   DIR/member/backup-spool/  backups that wait for --backup-url (server/backup/bucket/spool.h)
//   DIR/member/snap/db        a link to table.db, which also keeps etcd out (guard.h)
//
// These markers in DIR/member tell a start what happened before it:
//
//   discovery-ticket   the member waits for discovery, and has never voted (discovery/ticket.h)
//   founding           the machine's promise during --bootstrap-expect (founding/promise_file.h)
//   forced             the last start had --force-new-cluster (open/forced_files.h)
//   restored           the member has not served since its restore (repair/facts.h)
//   erasing            a `defrag` has not removed all old bytes yet (space/defragmenter.h)
//   repair-moving, repair-joining   an automatic repair is in progress (repair/set_aside.h)
#pragma once

#include <filesystem>

namespace quorate::datadir {

struct Layout {
  // An empty `wal_dir` puts the WAL in the data directory.
  Layout(const std::filesystem::path& data_dir, const std::filesystem::path& wal_dir)
      : root{data_dir},
        lock{root / "LOCK"},
        member{root / "member"},
        backend{member / "table.db"},
        index{member / "table.db-index"},
        received{member / "received"},
        backup_history{member / "backup-history"},
        backup_spool{member / "backup-spool"},
        cluster_name{member / "cluster-name"},
        name_taken{member / "name-taken"},
        wal{wal_dir.empty() ? member / "wal" : wal_dir},
        etcd_backend{member / "snap" / "db"} {}

  std::filesystem::path root;
  std::filesystem::path lock;
  std::filesystem::path member;
  std::filesystem::path backend;
  std::filesystem::path index;
  std::filesystem::path received;
  std::filesystem::path backup_history;
  std::filesystem::path backup_spool;
  std::filesystem::path cluster_name;
  std::filesystem::path name_taken;
  std::filesystem::path wal;
  std::filesystem::path etcd_backend;  // etcd's database, or the link to `backend`
};

// True if the WAL's directory holds a WAL.
[[nodiscard]] bool has_log(const Layout& layout);

}  // namespace quorate::datadir
