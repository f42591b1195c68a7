#include "ctl/offline/wanted_state.h"

#include <cerrno>
#include <unistd.h>

#include "common/text/go_text.h"
#include "common/text/typed_time.h"
#include "ctl/offline/bucket_backups.h"
#include "ctl/shell/io/progress_line.h"
#include "server/backup/restore/archive_times.h"
#include "server/backup/restore/restore_point.h"

namespace quorate::ctl::offline {
namespace {

bool was_given(const FlagSet& flags, const char* name) {
  const auto flag = flags.find(name);
  return flag && flag->was_given;
}

Status plan_from(backup::Catalog catalog, const backup::Wanted& wanted, PlannedState& state) {
  auto plan = backup::plan_restore(catalog, wanted);
  if (!plan) return plan.error();
  state.catalog = std::move(catalog);
  state.plan = std::move(*plan);
  return {};
}

Status plan_from_directory(const std::string& folder, const backup::Wanted& wanted,
                           std::ostream& err, PlannedState& state) {
  auto catalog = backup::read_catalog(folder);
  if (!catalog) return catalog.error();
  ProgressLine progress{err};
  progress.show("checking the backups");
  const Status planned = plan_from(std::move(*catalog), wanted, state);
  return planned ? check_copies_within(state.catalog, wanted, state.plan) : planned;
}

Status plan_from_bucket(const std::string& url, backup::Wanted wanted, const SourceOptions& options,
                        const std::function<bool()>& is_cancelled, std::ostream& err,
                        PlannedState& state) {
  const auto identities = pack::read_identities(options.identity_files);
  if (!identities) return identities.error();
  auto bucket = BucketBackups::open(url);
  if (!bucket) return bucket.error();
  state.is_encrypted = bucket->is_encrypted();
  (void)is_cancelled();
  auto scratch = ScratchDirectory::create_in(options.scratch_directory());
  if (!scratch) return scratch.error();
  const ScratchDirectory& kept = state.scratch.emplace(std::move(*scratch));
  const DownloadOptions download{*identities, kept.path(), is_cancelled, err};
  if (wanted.time) {
    wanted.place = bucket->place_time(wanted, download);
    if (wanted.place.is_unknown) return backup::unknown_state(wanted.place, wanted);
  }
  return bucket->download(wanted, download, [&](const backup::Catalog& catalog) {
    return plan_from(catalog, wanted, state);
  });
}

// A mistyped path, or a directory that only the server's user may read, is not the flag's fault.
std::string why_not_a_folder(const std::string& argument) {
  const SourceKind kind = source_kind(argument);
  if (kind == SourceKind::url) return ". Check the prefix. For a single snapshot, omit the flag";
  if (kind != SourceKind::standard_input && ::access(argument.c_str(), R_OK) != 0)
    return std::string{", or cannot be read: "} + go_errno(errno);
  if (kind == SourceKind::other_directory) return ": it holds no backups";
  return ". For a single snapshot or a stopped member, omit the flag";
}

}  // namespace

void want_time(Clock::Wall time, backup::Wanted& wanted) {
  wanted.is_whole_second = time == std::chrono::floor<std::chrono::seconds>(time);
  wanted.time =
      wanted.is_whole_second ? time + std::chrono::seconds{1} - Clock::Wall::duration{1} : time;
}

Outcome<backup::Wanted> StateFlags::wanted(const FlagSet& flags,
                                           const SourceOptions& source) const {
  if (const auto checked = check_for_folder(source); !checked) return checked.error();
  if (was_given(flags, "point")) {
    for (const char* flag : {"revision", "time", "history", "ignore-gap"}) {
      if (!was_given(flags, flag)) continue;
      return bad_args(std::string{"--point names one exact state: omit --"} + flag);
    }
    auto parsed = backup::parse_point(point);
    if (!parsed) return bad_args("--point: " + parsed.error().message);
    return std::move(*parsed);
  }
  if (flags.find("point") && backup::parse_point(history)) {
    return bad_args("--history: " + history + " is a restore point: give it to --point");
  }
  backup::Wanted state{.history = history, .ignores_gap = ignores_gap};
  if (revision > 0) state.revision = Revision{revision};
  if (!was_given(flags, "time")) return state;
  if (state.revision) return bad_args("give --revision or --time, not both");
  const auto at = parse_typed_time(time, std::chrono::system_clock::now());
  if (!at) return bad_args("--time: " + at.error().message);
  want_time(*at, state);
  return state;
}

Outcome<> StateFlags::check_for_file(const FlagSet& flags, const std::string& argument) {
  for (const char* flag : {"time", "point", "history", "ignore-gap"}) {
    if (was_given(flags, flag)) return needs_folder(flag, argument);
  }
  return {};
}

Outcome<> check_for_folder(const SourceOptions& source) {
  if (source.skips_hash_check) {
    return bad_args("--skip-hash-check is for one snapshot file, not for a directory of backups");
  }
  return {};
}

Failure needs_folder(const std::string& flag, const std::string& argument) {
  return bad_args("--" + flag +
                  " needs a server's --backup-dir or --backup-url as the source, and " + argument +
                  " is neither" + why_not_a_folder(argument));
}

bool is_bucket(const std::string& folder, const std::string& history) {
  return has_bucket_layout(folder) || is_copy_of_prefix(folder, history);
}

Result<PlannedState> plan_state(const std::string& folder, backup::Wanted wanted,
                                const SourceOptions& options,
                                const std::function<bool()>& is_cancelled, std::ostream& err) {
  wanted.now = SystemClock{}.wall();
  PlannedState state;
  const Status planned = is_bucket(folder, wanted.history)
                             ? plan_from_bucket(folder, wanted, options, is_cancelled, err, state)
                             : plan_from_directory(folder, wanted, err, state);
  if (!planned) return planned.error();
  return state;
}

}  // namespace quorate::ctl::offline
