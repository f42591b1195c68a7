#include <filesystem>
#include <limits>
#include <optional>
#include <ostream>
#include <set>
#include <string>
#include <unistd.h>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "common/boltfile/trailer.h"
#include "common/error_cause.h"
#include "common/fs/durable.h"
#include "common/fs/scratch_directory.h"
#include "common/json/writer.h"
#include "common/sys/resolved_url.h"
#include "common/text/rfc3339.h"
#include "common/text/shell_word.h"
#include "common/text/typed_time.h"
#include "ctl/offline/commands.h"
#include "ctl/offline/error_log.h"
#include "ctl/offline/snapshot_source.h"
#include "ctl/offline/wanted_state.h"
#include "ctl/shell/invocation.h"
#include "ctl/shell/io/hint.h"
#include "ctl/shell/io/interruption.h"
#include "ctl/shell/io/transfer_progress.h"
#include "server/backup/restore/archived_changes.h"
#include "server/backup/restore/restore_point.h"
#include "server/datadir/new_directory.h"
#include "server/datadir/snapshot/import_snapshot.h"
#include "server/datadir/snapshot/snapshot_file.h"
#include "server/membership/initial_cluster.h"

namespace quorate::ctl::offline {
namespace {

constexpr const char* kDefaultToken = "etcd-cluster";
constexpr const char* kDefaultPeerUrl = "http://localhost:2380";

Failure failed(const Error& error) {
  return {kExitError, error.message};
}

// Scripts for etcdutl look for its error about a wrong or missing hash. If `error` is that one, it
// comes first, and our diagnosis follows on a line of its own.
Failure failed_with_hash(const Error& error, const Error& diagnosis) {
  if (error.cause != ErrorCause::snapshot_hash) return failed(diagnosis);
  return {kExitError, error.message, diagnosis.message + '\n'};
}

// A file whose first pages are corrupt is refused before the restore checks its hash. If such a
// file has no hash, etcdutl's error would mislead: --skip-hash-check cannot make it readable.
Failure failed_source(const Error& error, const std::string& argument,
                      const SourceOptions& options) {
  std::error_code ignored;
  if (error.code != Code::data_loss || options.skips_hash_check ||
      source_kind(argument) != SourceKind::file ||
      !boltfile::has_trailer(std::filesystem::file_size(argument, ignored))) {
    return failed(error);
  }
  const auto file = datadir::SnapshotFile::open(argument, datadir::HashCheck::on);
  return failed_with_hash(file.error(), error);
}

// Reports a wrong or missing hash as the other commands do.
Failure failed_file(const Error& error, const SnapshotSource& source,
                    const SourceOptions& options) {
  const bool may_be_of_hash = error.code == Code::data_loss && !options.skips_hash_check;
  const Status intact = may_be_of_hash ? source.check_hash() : Status{};
  if (intact || intact.error().code != Code::data_loss) return failed(source.named(error));
  return failed_with_hash(error, intact.error());
}

class SnapshotRestore final : public Command {
 public:
  explicit SnapshotRestore(const v3::OutputFlags& output);

  Outcome<> run(Invocation& invocation, const std::vector<std::string>& args) override;

 private:
  [[nodiscard]] Outcome<> check_numbers() const;
  [[nodiscard]] Result<datadir::FirstCluster> first_cluster() const;
  [[nodiscard]] datadir::Layout place() const;
  Outcome<> restore_backups(const std::string& folder, datadir::FirstCluster cluster,
                            std::ostream& err);
  Outcome<> restore_file(const std::string& argument, datadir::FirstCluster cluster,
                         std::ostream& err);
  Status restore(datadir::SnapshotImport request, std::ostream& err);
  // From the first call on, a signal ends the process only after the temporary files are deleted.
  [[nodiscard]] bool is_interrupted();
  void print_result(std::ostream& out) const;
  void print_next_step(const std::string& source, std::ostream& err) const;
  [[nodiscard]] std::string start_command() const;

  const v3::OutputFlags& output_;
  std::string data_dir_;
  std::string wal_dir_;
  std::string name_ = "default";
  std::string initial_cluster_ = "default=http://localhost:2380";
  std::string token_ = kDefaultToken;
  std::string peer_urls_ = kDefaultPeerUrl;
  SourceOptions source_;
  std::uint64_t memory_map_size_ = 10737418240;
  std::uint64_t revision_bump_ = 0;
  bool marks_compacted_ = false;
  StateFlags state_;
  bool is_dry_run_ = false;
  std::optional<Interruption> interruption_;
  std::optional<backup::RestorePlan> plan_;  // afterwards, unless the source is one snapshot
  Revision restored_;                        // afterwards, before --bump-revision
  bool is_encrypted_ = false;                // afterwards, of the source
  std::vector<std::string> warnings_;
};

SnapshotRestore::SnapshotRestore(const v3::OutputFlags& output)
    : Command{{.use = "restore <filename> [options]",
               .summary = "Make a data directory from a snapshot file",
               .description =
                   "Creates a data directory from a snapshot file. A server started on this "
                   "directory forms a new\n"
                   "cluster with the snapshot's keys, leases, users and roles. The directory "
                   "appears only when it is\n"
                   "complete and on disk. Needs no server.\n\n"
                   "The file may be compressed with gzip or zstd and encrypted with age, and - "
                   "means standard input.\n"
                   "<filename> may also be an s3:// URL, the data directory of a stopped member, "
                   "or a server's\n"
                   "--backup-dir or --backup-url, or a copy of either. From these, the newest "
                   "state "
                   "is restored unless\n"
                   "--point, --revision or --time selects an earlier one. For several members, "
                   "give each the --point\n"
                   "that --dry-run prints. As a last resort, name a member's table.db and add "
                   "--skip-hash-check.",
               .examples =
                   "  quoratectl snapshot restore backup.db --data-dir /var/lib/quorate\n"
                   "  quoratectl snapshot restore - --data-dir new.etcd <backup.db.gz\n"
                   "  quoratectl snapshot restore s3://backups/prod --identity key.txt --dry-run\n"
                   "  quoratectl snapshot restore /backups/quorate --time '2026-12-24 14:05'",
               .group = Group::none,
               .arguments = {cli::Argument::path}}},
      output_{output} {
  flags().add("data-dir", data_dir_, "The data directory to create (default: <name>.etcd)");
  flags().add("wal-dir", wal_dir_, "Directory of the WAL (default: in the data directory)");
  flags().add("name", name_, "Name of the restored member");
  flags().add("initial-cluster", initial_cluster_, "The initial members of the new cluster");
  flags().add("initial-cluster-token", token_,
              "Token that distinguishes clusters with the same peer URLs");
  flags().add("initial-advertise-peer-urls", peer_urls_, "This member's peer URLs");
  source_.add_to(flags());
  flags().add("initial-memory-map-size", memory_map_size_, "Has no effect");
  flags().add("bump-revision", revision_bump_,
              "Add this number to the snapshot's revision; needs --mark-compacted, unless it is 0 "
              "(default: 1000000000 for the data of Kubernetes, otherwise 0)");
  flags().add("mark-compacted", marks_compacted_,
              "Mark all revisions up to the new one as compacted; needs --bump-revision");
  flags().add("revision", state_.revision, "Restore the keys as they were at this revision");
  flags().add("time", state_.time, "Restore an archive as of this local time: '2026-12-24 14:05'");
  flags().add("point", state_.point,
              "Restore exactly this restore point, as printed by --dry-run or `snapshot ls`");
  flags().add("history", state_.history, "The history to restore, if the backups have several");
  flags().add("ignore-gap", state_.ignores_gap,
              "Restore the nearest earlier state if the backups lack the requested one");
  flags().add("dry-run", is_dry_run_,
              "Restore into a temporary directory and delete it, to prove that a restore works");
}

Outcome<> SnapshotRestore::check_numbers() const {
  if (revision_bump_ > 0 && !marks_compacted_) {
    return bad_args("--bump-revision needs --mark-compacted; add it");
  }
  if (revision_bump_ == 0 && marks_compacted_) {
    return bad_args("--mark-compacted needs --bump-revision; add it, with a number above 0");
  }
  if (revision_bump_ > std::numeric_limits<std::int64_t>::max() / 2) {
    return bad_args("--bump-revision is too large");
  }
  if (state_.revision < 0) return bad_args("--revision must not be negative");
  return {};
}

Result<datadir::FirstCluster> SnapshotRestore::first_cluster() const {
  if (const Status listable = membership::check_listable(name_); !listable) return listable.error();
  const auto peer_urls = parse_urls(peer_urls_);
  if (!peer_urls) return peer_urls.error();
  const auto cluster = membership::parse_initial_cluster(initial_cluster_);
  if (!cluster) return cluster.error();
  const Status intact = membership::check_first_member(*cluster, name_, *peer_urls, resolved);
  if (!intact) return intact.error();
  return datadir::FirstCluster{*cluster, name_, token_};
}

datadir::Layout SnapshotRestore::place() const {
  return {data_dir_.empty() ? name_ + ".etcd" : data_dir_, wal_dir_};
}

Outcome<> SnapshotRestore::run(Invocation& invocation, const std::vector<std::string>& args) {
  if (args.size() != 1) return wrong_args();
  if (const auto intact = check_numbers(); !intact) return intact;
  auto cluster = first_cluster();
  if (!cluster) return failed(cluster.error());
  // Standard input can be read only once, so a wrong destination is refused first.
  const bool has_place = !is_dry_run_ || !data_dir_.empty();
  const Status is_free = has_place ? datadir::NewDirectory::check(place()) : Status{};
  if (!is_free) return failed(is_free.error());
  if (has_place) source_.scratch = datadir::nearest_existing(place().root);
  // A killed restore may have had another TMPDIR, or have run before the directory existed.
  for (const auto& each :
       {source_.scratch_directory(), source_.scratch, parent_of(source_.scratch)}) {
    ScratchDirectory::remove_abandoned(each);
  }
  const auto is_folder = is_folder_of_backups(args[0]);
  if (!is_folder) return failed(is_folder.error());
  const auto from = *is_folder ? &SnapshotRestore::restore_backups : &SnapshotRestore::restore_file;
  auto done = (this->*from)(args[0], std::move(*cluster), invocation.err);
  if (!done && interruption_ && is_interrupted()) end_by(interruption_->signal());
  interruption_.reset();
  if (done && is_encrypted_) {
    make_error_log(invocation.err)
        .warn(
            "the source is encrypted, but a restore does not carry that over: start each member "
            "that has --backup-url with --backup-recipients");
  }
  if (done) print_result(invocation.out);
  if (done && !is_dry_run_ && wants_notes(invocation.err)) print_next_step(args[0], invocation.err);
  return done;
}

void SnapshotRestore::print_result(std::ostream& out) const {
  if (output_.write_out == "json") {
    json::Object result;
    if (plan_) {
      result.add("point", backup::point_of(*plan_))
          .add("history", plan_->base.origin.history)
          .add("time", rfc3339(plan_->end.time));
    }
    out << result.add("revision", restored_.value()).add("warnings", warnings_).line();
  } else if (is_dry_run_) {
    if (plan_) out << "Restore point: " << backup::point_of(*plan_) << '\n';
    out << "The restore works. No data directory was written.\n";
  }
}

void SnapshotRestore::print_next_step(const std::string& source, std::ostream& err) const {
  const bool has_others = membership::parse_initial_cluster(initial_cluster_)->size() > 1;
  // For the next member, a relative time or the newest state would be another state.
  const std::string others =
      fmt::format("Restore the other members too{}. Then start this one like this",
                  plan_ ? ", and select the state with --point " + backup::point_of(*plan_) : "");
  err << fmt::format(
      "\nRestored revision {} of {}{} into {}.\n{}, and add your other flags:\n  {}\n",
      restored_.value(), source == "-" ? "standard input" : shell_word(source),
      plan_ ? ", as of " + local_time(plan_->end.time) + "," : "",
      shell_word(place().root.string()),
      has_others ? others : "Stop any server that it replaces. Then start it like this",
      start_command());
}

// The server listens only on addresses, and on localhost.
std::string SnapshotRestore::start_command() const {
  std::string command = "quorate --data-dir " + shell_word(place().root.string());
  if (!wal_dir_.empty()) command += " --wal-dir " + shell_word(wal_dir_);
  if (name_ != "default") command += " --name " + shell_word(name_);
  if (token_ != kDefaultToken) command += " --initial-cluster-token " + shell_word(token_);
  if (peer_urls_ == kDefaultPeerUrl) return command;
  std::set<std::string> listened;
  const auto urls = parse_urls(peer_urls_);
  for (const Url& url : *urls) {
    const std::string_view host = url.host_name();
    const bool is_address = host.find(':') != std::string_view::npos ||
                            host.find_first_not_of("0123456789.") == std::string_view::npos;
    listened.insert(url.is_unix() || is_address || host == "localhost"
                        ? url.text()
                        : fmt::format("{}://0.0.0.0:{}", url.scheme(), url.port()));
  }
  return fmt::format("{} --listen-peer-urls {} --initial-advertise-peer-urls {}", command,
                     shell_word(fmt::to_string(fmt::join(listened, ","))), shell_word(peer_urls_));
}

bool SnapshotRestore::is_interrupted() {
  if (!interruption_) interruption_.emplace();
  return interruption_->signal() != 0;
}

Outcome<> SnapshotRestore::restore_backups(const std::string& folder, datadir::FirstCluster cluster,
                                           std::ostream& err) {
  const auto wanted = state_.wanted(flags(), source_);
  if (!wanted) return wanted.error();
  const auto state = plan_state(
      folder, *wanted, source_, [this] { return is_interrupted(); }, err);
  if (!state) return failed(state.error());
  is_encrypted_ = state->is_encrypted;
  const backup::Catalog& catalog = state->catalog;
  const backup::RestorePlan& plan = state->plan;
  const Log log = make_error_log(err);
  for (const std::string& warning : plan.warnings) log.warn(warning);

  const backup::ArchivedChanges changes{plan};
  const Status done = restore({.snapshot = plan.base.path,
                               .place = place(),
                               .cluster = std::move(cluster),
                               .name = catalog.is_from_bucket ? catalog.folder.string() : "",
                               .later = &changes},
                              err);
  if (!done) return failed(done.error());
  log.info(
      catalog.is_from_bucket ? "restored from the bucket" : "restored from the backup directory",
      {{"history", plan.base.origin.history},
       {"member", plan.base.origin.name},
       {"revision", plan.end.revision.value()},
       {"as-of", local_time(plan.end.time)},
       {"point", backup::point_of(plan)}});
  plan_ = {.base = plan.base,
           .segments = {},
           .end = plan.end,
           .stops_at_revision = plan.stops_at_revision};
  restored_ = plan.end.revision;
  warnings_ = plan.warnings;
  return {};
}

Outcome<> SnapshotRestore::restore_file(const std::string& argument, datadir::FirstCluster cluster,
                                        std::ostream& err) {
  if (auto checked = StateFlags::check_for_file(flags(), argument); !checked) return checked;
  const auto source = SnapshotSource::open(argument, source_);
  if (!source) return failed_source(source.error(), argument, source_);
  is_encrypted_ = source->is_encrypted();
  const Status done = restore(
      {.snapshot = source->path(),
       .hash_check = source_.skips_hash_check ? datadir::HashCheck::off : datadir::HashCheck::on,
       .place = place(),
       .cluster = std::move(cluster),
       .at = state_.revision > 0 ? std::optional{Revision{state_.revision}} : std::nullopt,
       .name = source->name()},
      err);
  if (!done) return failed_file(done.error(), *source, source_);
  const Revision saved = backup::snapshot_info(source->path()).point.revision;
  restored_ = state_.revision > 0 ? Revision{state_.revision} : saved;
  warnings_ = source->warnings();
  if (restored_ < saved) {
    warnings_.push_back("later changes of keys are omitted: the snapshot continues to revision " +
                        std::to_string(saved.value()));
  }
  const Log log = make_error_log(err);
  for (const std::string& warning : warnings_) log.warn(warning);
  log.info("restored from one snapshot", {{"revision", restored_.value()}});
  return {};
}

Status SnapshotRestore::restore(datadir::SnapshotImport request, std::ostream& err) {
  TransferProgress progress{"restoring", Unit::bytes, err};
  (void)is_interrupted();
  std::optional<ScratchDirectory> trial;
  if (is_dry_run_) {
    auto made = ScratchDirectory::create_in(source_.scratch_directory());
    if (!made) return made.error();
    request.place = {trial.emplace(std::move(*made)).path() / "data", {}};
    request.is_dry_run = true;
  }
  if (const auto bump = flags().find("bump-revision"); bump && bump->was_given) {
    request.revisions_skipped = static_cast<std::int64_t>(revision_bump_);
  }
  request.progress = [&](std::uint64_t done_bytes, std::uint64_t whole_bytes) {
    progress.show(done_bytes, whole_bytes);
    return !is_interrupted();
  };
  Status done = datadir::import_snapshot(
      request, SystemClock{}, make_error_log(err, is_dry_run_ ? LogLevel::warn : LogLevel::info));
  progress.clear();
  return done;
}

}  // namespace

std::unique_ptr<Command> make_snapshot_restore(const v3::OutputFlags& output) {
  return std::make_unique<SnapshotRestore>(output);
}

}  // namespace quorate::ctl::offline
