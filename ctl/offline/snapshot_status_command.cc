#include <ostream>

#include "ctl/offline/backup_listing.h"
#include "ctl/offline/commands.h"
#include "ctl/offline/snapshot_source.h"
#include "ctl/offline/snapshot_status.h"
#include "ctl/shell/invocation.h"
#include "ctl/shell/io/hint.h"

namespace quorate::ctl::offline {
namespace {

class SnapshotStatusCommand final : public Command {
 public:
  explicit SnapshotStatusCommand(const v3::OutputFlags& output)
      : Command{{.use = "status <filename>",
                 .summary = "Check a snapshot file and show what is in it",
                 .description = "Checks a snapshot file and prints its hash, revision, total keys "
                                "and size. Fails if the file is\n"
                                "corrupt. Accepts the same sources as restore. Needs no server.",
                 .examples = "  quoratectl snapshot status backup.db -w table",
                 .group = Group::none}},
        output_{output} {
    source_.add_to(flags());
  }

  Outcome<> run(Invocation& invocation, const std::vector<std::string>& args) override {
    if (args.size() != 1) return bad_args("snapshot status requires exactly one argument");
    const auto printer = output_.printer(invocation.out, invocation.err);
    if (!printer) return printer.error();
    const auto is_folder = is_folder_of_backups(args[0]);
    if (!is_folder) return Failure{kExitError, is_folder.error().message};
    if (*is_folder) {
      return list_backups(args[0], source_, (*printer)->format(), OnCorruption::fail, invocation);
    }
    const auto source = SnapshotSource::open(args[0], source_);
    if (!source) return Failure{kExitError, source.error().message};
    auto hash = source->check_hash_meanwhile(source_);
    auto status = snapshot_status(source->path());
    if (!status) return Failure{kExitError, source->named(status.error()).message};
    const Status intact = hash.get();
    if (!intact) return Failure{kExitError, intact.error().message};
    status->last_entry = source->last_entry();
    // Scripts read the columns of the standard output.
    if (status->last_entry && !are_notes_muted(invocation.err)) {
      invocation.err << "The Raft log ends at term " << status->last_entry->term << ", index "
                     << status->last_entry->index << ".\n";
    }
    return (*printer)->snapshot_status(*status);
  }

 private:
  const v3::OutputFlags& output_;
  SourceOptions source_;
};

}  // namespace

std::unique_ptr<Command> make_snapshot_status(const v3::OutputFlags& output) {
  return std::make_unique<SnapshotStatusCommand>(output);
}

}  // namespace quorate::ctl::offline
