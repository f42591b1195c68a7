#include "server/backup/restore_plan.h"

#include <algorithm>
#include <tuple>

#include "common/fs/posix_disk.h"
#include "common/text/typed_time.h"

namespace quorate::backup {
namespace {

// A member that has a leader writes a block more often than this. We assume that the clocks of
// members differ by less than this.
constexpr std::chrono::seconds kLongSilence{30};

// How near one history comes to the wanted state.
struct Reach {
  const History* history = nullptr;
  const SnapshotInfo* base = nullptr;
  WalkEnd end;
  bool is_wanted = false;  // otherwise the state is an earlier one
};

std::string describe(const Point& point) {
  return "revision " + std::to_string(point.revision.value()) + " of " + local_time(point.time);
}

std::string describe(const Wanted& wanted) {
  if (wanted.revision) return "revision " + std::to_string(wanted.revision->value());
  return wanted.time ? "the state of " + local_time(*wanted.time) : "the newest state";
}

// A snapshot with exactly the wanted revision may hold later changes to leases, users and the v2
// store. So the first choice is an earlier snapshot, from which the archive leads to that revision.
std::vector<const SnapshotInfo*> bases_for(const History& history, const Wanted& wanted) {
  const SnapshotInfo* before = nullptr;
  const SnapshotInfo* exact = nullptr;
  for (const SnapshotInfo& each : history.snapshots) {
    if (wanted.time && each.point.time > *wanted.time) continue;
    if (!wanted.revision || each.point.revision < *wanted.revision) before = &each;
    if (exact == nullptr && each.point.revision == wanted.revision) exact = &each;
  }
  std::vector<const SnapshotInfo*> bases{before, exact};
  std::erase(bases, nullptr);
  return bases;
}

Result<Reach> reach_from(const History& history, const SnapshotInfo& base, const Wanted& wanted) {
  PosixDisk disk;
  auto end = walk_archive(
      disk, history.segments, base.point,
      [&](const Point& before, const BlockHead& head, std::string_view) -> Result<bool> {
        if (wanted.revision) return before.revision < *wanted.revision;
        return !wanted.time || head.end.time <= *wanted.time;
      });
  if (!end) return end.error();
  bool is_wanted = true;
  if (wanted.revision) is_wanted = end->reached.revision >= *wanted.revision;
  if (wanted.time) is_wanted = end->refused || end->reached.time >= *wanted.time;
  return Reach{&history, &base, std::move(*end), is_wanted};
}

// Returns one Reach for each history that begins early enough. If any history reaches the wanted
// state, those that fall short are left out.
Result<std::vector<Reach>> reaches_of(const Catalog& catalog, const Wanted& wanted) {
  std::vector<Reach> reaches;
  for (const History& history : catalog.histories) {
    std::optional<Reach> best;
    for (const SnapshotInfo* base : bases_for(history, wanted)) {
      if (best && best->is_wanted) break;
      auto reach = reach_from(history, *base, wanted);
      if (!reach) return reach.error();
      best = std::move(*reach);
    }
    if (best) reaches.push_back(std::move(*best));
  }
  if (std::ranges::any_of(reaches, &Reach::is_wanted)) {
    std::erase_if(reaches, [](const Reach& each) { return !each.is_wanted; });
  }
  return reaches;
}

// Members of one cluster have the same data. Two histories of one member, or of two clusters, may
// differ in everything.
bool may_differ(const Origin& one, const Origin& other) {
  return one.cluster != other.cluster || one.member == other.member;
}

// A member that went on alone has left the others behind in time, but maybe not in its log index.
bool has_forked(const Reach& one, const Reach& other) {
  return one.end.reached.index < other.end.reached.index &&
         one.end.reached.time > other.end.reached.time + kLongSilence;
}

template <class T, class Test>
bool any_pair(const std::vector<T>& all, Test test) {
  return std::ranges::any_of(all, [&](const T& one) {
    return std::ranges::any_of(all,
                               [&](const T& other) { return &one != &other && test(one, other); });
  });
}

Error ambiguous(const Catalog& catalog) {
  const auto newest = reaches_of(catalog, {});
  if (!newest) return newest.error();
  std::string text =
      catalog.folder.string() + " holds backups of different histories. Choose one with --history:";
  for (const Reach& each : *newest) {
    text += "\n  " + describe(each.history->origin) + ": from " +
            local_time(each.history->snapshots.front().point.time) + " to " +
            describe(each.end.reached);
  }
  return {Code::failed_precondition, text};
}

Result<const Reach*> choose(const Catalog& catalog, const std::vector<Reach>& reaches) {
  if (any_pair(reaches, has_forked)) return ambiguous(catalog);
  return &*std::ranges::max_element(reaches, {}, [](const Reach& each) {
    return std::tie(each.end.reached.index, each.end.reached.time);
  });
}

Error nothing_before(const Catalog& catalog, const Wanted& wanted) {
  const Point& oldest = catalog.histories.front().snapshots.front().point;
  std::string text = describe(wanted) + " cannot be restored: the backups in " +
                     catalog.folder.string() + " begin with " + describe(oldest);
  if (wanted.revision) {
    text +=
        ". Unless it was compacted, a snapshot file still has the keys of that revision: "
        "name the file instead of the directory";
  }
  return {Code::out_of_range, text};
}

// If a state later than the chosen one is needed but lost, returns the reason.
std::optional<std::string> loss_behind(const Catalog& catalog, const Reach& chosen,
                                       const std::vector<Reach>& reaches,
                                       const std::optional<Gap>& bad_snapshot,
                                       const Wanted& wanted) {
  const auto is_behind = [&](const std::optional<Gap>& gap) {
    return gap && gap->beyond > chosen.end.reached.index;
  };
  if (chosen.is_wanted && (wanted.revision || wanted.time)) return std::nullopt;
  if (bad_snapshot && is_behind(bad_snapshot)) return bad_snapshot->why;
  for (const Reach& each : reaches) {
    if (each.end.gap && is_behind(each.end.gap)) return each.end.gap->why;
  }
  if (chosen.is_wanted) return std::nullopt;
  if (catalog.is_from_bucket) return "the bucket has no later change";
  if (auto missing = missing_archive(catalog, *chosen.history)) return missing;
  if (chosen.history->segments.empty()) return "the directory has only snapshots, and no archive";
  return "the backups do not reach it";
}

// A file without a readable label may be the newest backup, or the only one with data.
Status check_other_files(const Catalog& catalog, const Wanted& wanted, const RestorePlan& plan) {
  if (wanted.revision || wanted.time || !wanted.history.empty()) return {};
  for (const SnapshotInfo& other : catalog.other) {
    if (other.fault.empty() && other.point.revision <= plan.end.revision) continue;
    if (!other.fault.empty() && is_named_before(other.path, plan.end.time)) continue;
    const std::string doubt = other.fault.empty()
                                  ? "has revision " + std::to_string(other.point.revision.value())
                                  : "cannot be read (" + other.fault + ")";
    return Error{Code::failed_precondition,
                 other.path.string() + " " + doubt + ", so it may be newer than " +
                     describe(plan.end) + ", where the server's backups end. Name a file, or " +
                     "restore those backups with --history=" + plan.base.origin.history};
  }
  return {};
}

Result<RestorePlan> make_plan(const Catalog& catalog, const Reach& chosen,
                              const std::optional<std::string>& loss, const Wanted& wanted) {
  RestorePlan plan{*chosen.base, chosen.history->segments, chosen.end.reached};
  if (wanted.revision && chosen.is_wanted) {
    plan.end.revision = *wanted.revision;
    plan.stops_at_revision = true;
  }
  if (loss) {
    const std::string text = describe(wanted) + " cannot be restored: " + *loss +
                             ". The nearest earlier state is " + describe(plan.end);
    if (!wanted.ignores_gap) return Error{Code::out_of_range, text + "; --ignore-gap restores it"};
    plan.warnings.push_back(text);
  }
  if (wanted.time && chosen.end.refused && !catalog.is_from_bucket &&
      *wanted.time - plan.end.time > kLongSilence) {
    plan.warnings.push_back("this member archived nothing from " + local_time(plan.end.time) +
                            " to " + local_time(*chosen.end.refused) +
                            ". Changes that other members made in that time are left out");
  }
  return plan;
}

Status select_history(Catalog& catalog, const std::string& id) {
  if (catalog.histories.empty()) {
    const char* const advice =
        catalog.other.empty() ? "" : ". `snapshot ls` lists its files; name one of them";
    return Error{Code::not_found,
                 catalog.folder.string() + " holds no labelled snapshot of --backup-dir" + advice};
  }
  std::erase_if(catalog.histories,
                [&](const History& each) { return !each.origin.history.starts_with(id); });
  if (catalog.histories.empty()) {
    return Error{Code::not_found, catalog.folder.string() + " has no history " + id +
                                      "; `snapshot ls` lists the histories of a directory"};
  }
  // That only one history has the wanted state does not show that the operator means this one.
  const bool is_ambiguous =
      any_pair(catalog.histories, [](const History& one, const History& other) {
        return may_differ(one.origin, other.origin);
      });
  return is_ambiguous ? Status{ambiguous(catalog)} : Status{};
}

// An operator who has to choose a history may take that of a member which stopped early.
Status warn_of_other_members(Catalog all, RestorePlan& plan) {
  std::erase_if(all.histories,
                [&](const History& each) { return may_differ(each.origin, plan.base.origin); });
  const auto others = reaches_of(all, {});
  if (!others) return others.error();
  for (const Reach& other : *others) {
    if (other.end.reached.revision <= plan.end.revision) continue;
    plan.warnings.push_back(describe(other.history->origin) + " reaches further, to " +
                            describe(other.end.reached));
  }
  return {};
}

void forget_snapshot(Catalog& catalog, const std::filesystem::path& path) {
  for (History& history : catalog.histories) {
    std::erase_if(history.snapshots, [&](const SnapshotInfo& each) { return each.path == path; });
  }
  std::erase_if(catalog.histories, [](const History& each) { return each.snapshots.empty(); });
}

Result<RestorePlan> plan_within(Catalog catalog, const Wanted& wanted) {
  std::optional<Gap> bad_snapshot = catalog.damage;  // the newest one
  std::vector<std::string> warnings = catalog.leftovers;
  for (const SnapshotInfo& other : catalog.other) {
    if (other.fault.empty()) continue;
    warnings.push_back(other.path.string() + " cannot be read, and is left out: " + other.fault);
  }
  for (;;) {
    const auto reaches = reaches_of(catalog, wanted);
    if (!reaches) return reaches.error();
    if (reaches->empty()) {
      if (bad_snapshot) return Error{Code::data_loss, bad_snapshot->why};
      return nothing_before(catalog, wanted);
    }
    const auto chosen = choose(catalog, *reaches);
    if (!chosen) return chosen.error();
    const SnapshotInfo base = *(*chosen)->base;
    if (const Status sound = check_snapshot(base); !sound) {
      warnings.push_back(base.path.string() + " cannot be used: " + sound.error().message);
      if (!bad_snapshot) bad_snapshot = Gap{base.point.index, warnings.back()};
      forget_snapshot(catalog, base.path);
      continue;
    }
    auto plan = make_plan(catalog, **chosen,
                          loss_behind(catalog, **chosen, *reaches, bad_snapshot, wanted), wanted);
    if (!plan) return plan;
    if (const Status sure = check_other_files(catalog, wanted, *plan); !sure) return sure.error();
    const auto missing = missing_archive(catalog, *(*chosen)->history);
    if (missing && !wanted.revision && !wanted.time) warnings.push_back(*missing);
    plan->warnings.insert(plan->warnings.begin(), warnings.begin(), warnings.end());
    return plan;
  }
}

}  // namespace

Result<RestorePlan> plan_restore(const Catalog& catalog, const Wanted& wanted) {
  Catalog selection = catalog;
  if (const Status selected = select_history(selection, wanted.history); !selected) {
    return selected.error();
  }
  auto plan = plan_within(std::move(selection), wanted);
  if (!plan || wanted.history.empty() || wanted.revision || wanted.time) return plan;
  if (const Status read = warn_of_other_members(catalog, *plan); !read) return read.error();
  return plan;
}

}  // namespace quorate::backup
