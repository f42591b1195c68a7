#include "server/data/apply_entries.h"

#include <string>
#include <utility>

#include "proto/raft.pb.h"
#include "server/auth/password/bcrypt.h"
#include "server/auth/secret_source.h"
#include "server/data/agreement.h"
#include "server/replica/machine.h"
#include "server/store/row_reader.h"
#include "server/store/table_writer.h"

namespace quorate::data {
namespace {

constexpr std::size_t kAppliedBytesPerWrite = std::size_t{4} << 20;
constexpr unsigned kDefaultBcryptCost = 10;

// Nobody logs in here.
class NoTokens final : public auth::TokenProvider {
 public:
  std::string make_prefix() override { return {}; }
  Result<std::string> assign(const auth::TokenRequest&) override { return std::string{}; }
  bool is_kept() const override { return false; }
  std::optional<auth::Identity> check(std::string_view, auth::AuthRevision) override { return {}; }
  Index known_after(std::string_view) const override { return {}; }
  void forget_user(std::string_view) override {}
  void forget_all() override {}
};

// The rows of a compaction stay in the table. A server that opens it drops them.
replica::Machine::Options offline_machine_options() {
  replica::Machine::Options options;
  options.compacted = [](Revision, Revision) {};
  options.hash_password = [](std::string_view password) -> Result<std::string> {
    auth::BcryptSalt salt;
    auth::SystemSecrets{}.fill(salt);
    return auth::hash_password(password, kDefaultBcryptCost, salt);
  };
  return options;
}

class EntryApplier {
 public:
  explicit EntryApplier(const store::Options& options) : table_{options}, rows_{options.path} {}

  // Sets `log.applied`.
  Status load(raft::Restored& log, const Layout& origin);
  Status apply(const raft::Entry& entry);
  void write();

 private:
  Status apply_command(const raft::Entry& entry);
  Status apply_change(const raft::Entry& entry);

  store::TableWriter table_;
  store::RowReader rows_;
  NoTokens tokens_;
  SystemClock clock_;
  replica::Machine machine_{offline_machine_options(), tokens_, clock_, Log{}};
};

Status EntryApplier::load(raft::Restored& log, const Layout& origin) {
  store::Loaded loaded = table_.load();
  log.applied = loaded.applied;
  if (const Status fits = check_continuation(origin, log, loaded.term); !fits) return fits;
  if (const Status sound = check_areas(loaded.areas); !sound) return sound;
  replica::Restored state;
  state.applied = loaded.applied;
  state.term = loaded.term;
  state.areas = std::move(loaded.areas);
  state.rows = [this](const replica::Restored::TakeRow& take) {
    table_.load_rows([&](const mvcc::RowPtr& row) { take(*row); });
  };
  state.keyspace = [this](keyspace::Keyspace& into) { return table_.load_keyspace(into); };
  const auto adopted = machine_.adopt(state);
  return adopted ? Status{} : Status{adopted.error()};
}

Status EntryApplier::apply(const raft::Entry& entry) {
  const Status known =
      entry.type == raft::EntryType::normal ? apply_command(entry) : apply_change(entry);
  if (!known) {
    return Error{Code::data_loss, "log entry " + std::to_string(entry.index.value()) +
                                      " cannot be applied: " + known.error().message +
                                      ". Use a quoratectl of the server's version"};
  }
  replica::TableBatch& batch = machine_.batch();
  batch.applied = entry.index;
  batch.term = entry.term;
  batch.log_bytes += entry.data.size();
  if (batch.log_bytes >= kAppliedBytesPerWrite) write();
  return {};
}

// A command that fails has failed on the server, too.
Status EntryApplier::apply_command(const raft::Entry& entry) {
  if (entry.data.empty()) return {};
  const auto command = replica::decode_command(entry.data, clock_.wall());
  if (!command) return command.error();
  const replica::Machine::Work work{*command, entry.index, replica::Machine::Work::Waiting{false}};
  mvcc::HeldRows held;
  if (const auto needed = machine_.needed_rows(work); !needed.empty()) {
    write();  // some of the rows may be in memory only
    for (const mvcc::RowPtr& row : rows_.read(needed)) held.emplace(row->number(), row);
  }
  const mvcc::Table::Loan loan{machine_.table(), held};
  (void)machine_.apply(work);
  return {};
}

Status EntryApplier::apply_change(const raft::Entry& entry) {
  raftpb::ConfChange change;
  if (!replica::decode_change(entry, change)) {
    return Error{Code::data_loss, "it is not a conf change that this version knows"};
  }
  (void)machine_.change_members(change);
  return {};
}

void EntryApplier::write() {
  std::vector<replica::TableBatch> batches;
  batches.push_back(machine_.take_batch());
  machine_.table().cache().flushed(table_.write(batches).last_row);
  if (table_.wants_checkpoint()) (void)table_.checkpoint();
}

}  // namespace

Status apply_entries(const std::filesystem::path& table, raft::Restored log, const Layout& origin,
                     FunctionRef<Status()> go_on) {
  EntryApplier applier{{.path = table.string(), .syncs = false}};
  if (const Status loaded = applier.load(log, origin); !loaded) return loaded;
  for (const raft::Entry& entry : log.entries) {
    if (entry.index <= log.applied) continue;
    if (const Status wanted = go_on(); !wanted) return wanted;
    if (const Status applied = applier.apply(entry); !applied) return applied;
  }
  applier.write();
  return {};
}

}  // namespace quorate::data
