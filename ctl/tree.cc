#include "ctl/tree.h"

#include "common/version.h"
#include "ctl/browse/commands.h"
#include "ctl/contexts/commands.h"
#include "ctl/keys/commands.h"
#include "ctl/migrate/commands.h"
#include "ctl/offline/commands.h"
#include "ctl/overview/commands.h"
#include "ctl/shell/tree_commands.h"
#include "ctl/transfer/commands.h"
#include "ctl/v3/commands/commands.h"

namespace quorate::ctl {
namespace {

constexpr const char* kClientName = "etcdctl";

// The etcd release that this command line matches, which scripts look for. Our own version follows,
// unless the program was called etcdctl or etcdutl.
std::string versions(const std::string& program) {
  const bool is_utility = program == kUtilityName;
  std::string text = is_utility ? program : kClientName;
  text += " version: " + std::string{kApiVersion} + "\nAPI version: 3.7\n";
  if (program == kClientName || is_utility) return text;
  return text + "quoratectl version: " + std::string{project_version()} + "\n";
}

std::unique_ptr<CommandGroup> make_group(const char* use, const char* summary) {
  return std::make_unique<CommandGroup>(About{.use = use,
                                              .summary = summary,
                                              .description = "",
                                              .examples = "",
                                              .group = Group::maintenance});
}

void add_snapshot_files(Command& group, const v3::OutputFlags& output) {
  group.add(offline::make_snapshot_status(output));
  group.add(offline::make_snapshot_restore(output));
  group.add(keys::make_snapshot_ls(output));
  group.add(keys::make_snapshot_get(output));
}

// etcdutl, which works on files only. etcd has had these commands in that program since 3.5.
class UtilityRoot final : public CommandGroup {
 public:
  UtilityRoot()
      : CommandGroup{{.use = kUtilityName,
                      .summary = "Works on the files of etcd and Quorate. Needs no server.",
                      .description = "",
                      .examples = "",
                      .group = Group::none}} {
    output_.declare(flags());
    auto snapshot = make_group("snapshot <subcommand>", "Restore and inspect snapshots");
    add_snapshot_files(*snapshot, output_);
    add(std::move(snapshot));
    add(offline::make_defrag());
    add(offline::make_hashkv(output_));
    add(offline::make_migrate());
    add(make_version(versions(kUtilityName)));
    add(make_completion());
    add(make_options());
    add(make_help());
  }

 private:
  v3::OutputFlags output_;
};

}  // namespace

// Suggestions for an unknown command appear in the order in which the commands are added here.
std::unique_ptr<Command> make_tree(const std::string& program) {
  if (program == kUtilityName) return std::make_unique<UtilityRoot>();
  auto root = std::make_unique<v3::Root>(
      About{.use = program,
            .summary = "A command line client for etcd's v3 API.",
            .description = "A command line client for etcd's v3 API. For v2, see --v2 help.",
            .examples = "",
            .group = Group::none});
  root->add(keys::make_get());
  root->add(keys::make_put());
  root->add(keys::make_del());
  root->add(v3::make_txn());
  root->add(v3::make_compaction());
  root->add(v3::make_alarm());
  root->add(v3::make_defrag(offline::defrag_directory));
  root->add(v3::make_endpoint());
  root->add(v3::make_move_leader());
  root->add(v3::make_watch());
  root->add(make_version(versions(program)));
  root->add(v3::make_lease());
  root->add(v3::make_member());
  auto snapshot = make_group("snapshot <subcommand>", "Save, restore and inspect snapshots");
  snapshot->add(v3::make_snapshot_save());
  add_snapshot_files(*snapshot, root->global_flags().output);
  root->add(std::move(snapshot));
  root->add(v3::make_mirror());
  root->add(transfer::make_export());
  root->add(transfer::make_import());
  root->add(v3::make_lock());
  root->add(v3::make_elect());
  root->add(v3::make_auth());
  root->add(v3::make_user());
  root->add(v3::make_role());
  root->add(v3::make_check());
  root->add(make_completion());
  root->add(v3::make_downgrade());
  auto moves = make_group("migrate <subcommand>", "Migrate from etcd and back, or from v2 to v3");
  moves->add(migrate::make_check());
  moves->add(migrate::make_status());
  moves->add(migrate::make_finish());
  moves->add(migrate::make_to_etcd());
  moves->add(migrate::make_v2_to_v3());
  root->add(std::move(moves));
  root->add(browse::make_ls());
  root->add(browse::make_key_tree());
  root->add(keys::make_cp());
  root->add(keys::make_mv());
  root->add(browse::make_edit());
  root->add(browse::make_history());
  root->add(browse::make_log());
  root->add(browse::make_diff());
  root->add(browse::make_undo());
  root->add(overview::make_status());
  root->add(overview::make_top());
  root->add(overview::make_du());
  root->add(contexts::make_context());
  root->add(make_options());
  root->add(make_help());
  return root;
}

}  // namespace quorate::ctl
