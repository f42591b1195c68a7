// The commands of etcdctl that talk to a cluster. `get`, `put` and `del` are in ctl/keys.
#pragma once

#include <memory>

#include "ctl/v3/client_command.h"

namespace quorate::ctl::v3 {

// Carries out `defrag --data-dir`, which needs parts of the server.
using DefragDirectory = Outcome<> (*)(const std::string& data_dir, Invocation& invocation);

// Key-value
[[nodiscard]] std::unique_ptr<Command> make_compaction();
[[nodiscard]] std::unique_ptr<Command> make_lease();
[[nodiscard]] std::unique_ptr<Command> make_lease_keep_alive();  // a subcommand of `lease`
[[nodiscard]] std::unique_ptr<Command> make_txn();
[[nodiscard]] std::unique_ptr<Command> make_watch();

// Cluster maintenance
[[nodiscard]] std::unique_ptr<Command> make_alarm();
[[nodiscard]] std::unique_ptr<Command> make_defrag(DefragDirectory defrag_directory);
[[nodiscard]] std::unique_ptr<Command> make_downgrade();
[[nodiscard]] std::unique_ptr<Command> make_endpoint();
[[nodiscard]] std::unique_ptr<Command> make_member();
[[nodiscard]] std::unique_ptr<Command> make_move_leader();
[[nodiscard]] std::unique_ptr<Command> make_snapshot_save();

// Concurrency
[[nodiscard]] std::unique_ptr<Command> make_elect();
[[nodiscard]] std::unique_ptr<Command> make_lock();

// Authentication
[[nodiscard]] std::unique_ptr<Command> make_auth();
[[nodiscard]] std::unique_ptr<Command> make_role();
[[nodiscard]] std::unique_ptr<Command> make_user();

// Utilities
[[nodiscard]] std::unique_ptr<Command> make_check();
[[nodiscard]] std::unique_ptr<Command> make_mirror();

}  // namespace quorate::ctl::v3
