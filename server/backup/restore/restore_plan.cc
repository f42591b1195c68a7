#include "server/backup/restore/restore_plan.h"

#include <algorithm>
#include <tuple>

#include "common/fs/posix_disk.h"
#include "common/text/typed_time.h"
#include "server/backup/restore/archive_times.h"
#include "server/backup/restore/left_out.h"
#include "server/replica/apply/conf_state_json.h"

namespace quorate::backup {
namespace {

// How near one history comes to the wanted state.
struct Reach {
  const History* history = nullptr;
  const SnapshotInfo* base = nullptr;
  WalkEnd end;
  bool is_wanted = false;  // otherwise the state is an earlier one
  bool drops_entries = false;
  Timing next_timing = Timing::prompt;  // of the block behind a wanted time
  Revision compacted{};
  TimePlace place{};
};

std::string describe(const Wanted& wanted) {
  if (wanted.base) return "that restore point";
  if (wanted.revision) return "revision " + std::to_string(wanted.revision->value());
  return wanted.time ? "the state of " + local_time(*wanted.time) : "the newest state";
}

// True if the wanted state includes the block, or a part of it.
bool includes_block(const Wanted& wanted, const Point& before, const BlockHead& head,
                    std::string_view payload) {
  if (wanted.index) return before.index < *wanted.index && head.end.index <= *wanted.index;
  if (wanted.revision) return before.revision < *wanted.revision;
  if (!wanted.time || head.end.time <= *wanted.time) return true;
  const Index earliest = wanted.place.earliest;
  if (before.index < earliest && head.end.index <= earliest) return true;
  // A time in the future does not show that the state has lasted.
  return head.end.time > horizon_of(wanted) && timing_of(payload) != Timing::late &&
         !has_changes(payload);
}

Result<Reach> reach_from(const History& history, const SnapshotInfo& base, const Wanted& wanted) {
  PosixDisk disk;
  bool drops_entries = false;
  Revision compacted;
  const auto note_entry = [&](const ArchivedEntry& entry) {
    drops_entries = drops_entries || entry.revision_before == wanted.revision;
    if (wanted.revision && entry.revision_before >= *wanted.revision) return;
    for (const replica::BucketChange& change : entry.changes) {
      // Of this bucket, the archive has only the scheduled compactions.
      if (change.bucket != replica::Bucket::meta || !change.value) continue;
      compacted = std::max(compacted, replica::decode_revision(*change.value).value_or(Revision{}));
    }
  };
  Timing next_timing = Timing::prompt;
  LatestTime latest{horizon_of(wanted)};
  latest.add(base.point.time, TimeOf::state);
  Point from = base.point;
  // The walk would pass over the blocks that are older than a label from a wrong clock.
  if (from.time > wanted.time.value_or(horizon_of(wanted))) from.time = {};
  auto end = walk_archive(
      disk, history.segments, from,
      [&](const Point& before, const BlockHead& head, std::string_view payload) -> Result<bool> {
        latest.add(head.end.time, kind_of_time(payload));
        if (!includes_block(wanted, before, head, payload)) {
          next_timing = timing_of(payload);
          return false;
        }
        const Status parsed = parse_entries(payload, note_entry);
        return parsed ? Result<bool>{true} : parsed.error();
      });
  if (!end) return end.error();
  if (end->reached.time == Clock::Wall{}) end->reached.time = base.point.time;
  bool is_wanted = true;
  if (wanted.revision) is_wanted = end->reached.revision >= *wanted.revision;
  if (wanted.time) {
    const Clock::Wall second = std::chrono::floor<std::chrono::seconds>(*wanted.time);
    is_wanted =
        end->refused || (end->reached.index >= wanted.place.earliest &&
                         latest.value() >= (wanted.is_whole_second ? second : *wanted.time));
  }
  if (wanted.index) is_wanted = end->reached.index == *wanted.index;
  return Reach{&history,      &base,       std::move(*end), is_wanted,
               drops_entries, next_timing, compacted,       wanted.place};
}

// A block cannot be cut at an index, because consecutive changes of users and roles are archived as
// one. Overlapping segments divide the same entries into different blocks. So this ends the archive
// with a segment in which a block ends at `index`, and drops the others that reach so far.
void end_archive_at(std::vector<Segment>& segments, Index index) {
  PosixDisk disk;
  std::optional<Segment> last;
  std::vector<Segment> kept = segments;
  for (std::size_t at = segments.size(); at-- > 0;) {
    const Segment& each = segments[at];
    if (each.after && *each.after < index) {
      const auto end =
          walk_archive(disk, {each}, {*each.after, {}, {}},
                       [&](const Point&, const BlockHead& head, std::string_view) -> Result<bool> {
                         return head.end.index <= index;
                       });
      if (end && end->reached.index == index) {
        last = each;
      } else if (!end || !end->refused) {
        if (last) break;
        continue;
      }
    }
    kept.erase(kept.begin() + static_cast<std::ptrdiff_t>(at));
  }
  if (!last) return;
  kept.push_back(std::move(*last));
  segments = std::move(kept);
}

// Returns one Reach for each history that begins early enough. If any history reaches the wanted
// state, those that fall short are left out. So is a member's history whose times are ambiguous.
Result<std::vector<Reach>> reaches_of(const Catalog& catalog, const Wanted& wanted) {
  std::vector<Reach> reaches;
  std::optional<Error> refusal;
  for (const History& history : catalog.histories) {
    Wanted placed = wanted;
    if (wanted.time && !catalog.is_from_bucket) placed.place = place_time(history, wanted);
    if (placed.place.is_unknown) {
      refusal = unknown_state(placed.place, wanted);
      continue;
    }
    std::vector<Point> snapshots(history.snapshots.size());
    std::ranges::transform(history.snapshots, snapshots.begin(), &SnapshotInfo::point);
    std::optional<Reach> best;
    for (const std::size_t base : choose_bases(snapshots, placed)) {
      if (best && best->is_wanted) break;
      auto reach = reach_from(history, history.snapshots[base], placed);
      if (!reach) return reach.error();
      best = std::move(*reach);
    }
    if (best) reaches.push_back(std::move(*best));
  }
  if (std::ranges::any_of(reaches, &Reach::is_wanted)) {
    std::erase_if(reaches, [](const Reach& each) { return !each.is_wanted; });
  } else if (refusal) {
    return *refusal;
  }
  return reaches;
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

// The member whose clock is furthest behind has the latest state at the wanted time. True if the
// other member has dated that state later by more than `skew`. Only exact times exclude that it
// merely lagged.
bool is_dated_later(const Reach& chosen, const Reach& other, const Wanted& wanted,
                    std::chrono::seconds skew) {
  if (!wanted.time || other.next_timing != Timing::exact ||
      other.end.reached.revision >= chosen.end.reached.revision) {
    return false;
  }
  Wanted later = wanted;
  later.time = *wanted.time + skew;
  return place_time(*other.history, later).first_pass < chosen.place.earliest;
}

Result<const Reach*> choose(const Catalog& catalog, std::vector<Reach>& reaches,
                            const Wanted& wanted) {
  if (any_pair(reaches, has_forked)) {
    Error error = ambiguous(catalog);
    if (!wanted.time) return error;
    error.message += "\nIf these are members of one cluster, a clock was wrong at that time";
    error.message += revision_advice(wanted);
    return error;
  }
  Reach& chosen = *std::ranges::max_element(reaches, {}, [](const Reach& each) {
    return std::tie(each.end.reached.index, each.end.reached.time);
  });
  for (const Reach& other : reaches) {
    if (!is_dated_later(chosen, other, wanted, kSmallStep)) continue;
    chosen.place.readings = revision_range(other.end.reached.revision, chosen.end.reached.revision);
    chosen.place.is_unknown = is_dated_later(chosen, other, wanted, kLongSilence);
    if (chosen.place.is_unknown) return unknown_state(chosen.place, wanted);
  }
  return &chosen;
}

Error nothing_before(const Catalog& catalog, const Wanted& wanted) {
  if (wanted.base) return base_is_gone(catalog.folder.string());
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
  if (chosen.is_wanted && !wanted.is_newest()) return std::nullopt;
  if (bad_snapshot && is_behind(bad_snapshot)) return bad_snapshot->why;
  for (const Reach& each : reaches) {
    if (each.end.gap && is_behind(each.end.gap)) return each.end.gap->why;
  }
  if (chosen.is_wanted) return std::nullopt;
  if (wanted.index && chosen.end.refused) return "no backup ends at its Raft log entry";
  if (catalog.is_from_bucket) {
    const bool goes_on = std::ranges::any_of(catalog.ends, [&](const HistoryEnd& each) {
      return each.origin.history == chosen.history->origin.history &&
             each.point.index > chosen.end.reached.index;
    });
    return goes_on ? "the bucket has later states, but not the changes that lead to them"
                   : "the bucket has no later change";
  }
  if (auto missing = missing_archive(catalog, *chosen.history)) return missing;
  if (chosen.history->segments.empty()) return "the directory has only snapshots, and no archive";
  return "the backups do not reach it";
}

// A file without a readable label may be the newest backup, or the only one with data.
Status check_other_files(const Catalog& catalog, const Wanted& wanted, const RestorePlan& plan) {
  if (!wanted.is_newest() || !wanted.history.empty()) return {};
  for (const SnapshotInfo& other : catalog.other) {
    if (other.fault.empty() && other.point.revision <= plan.end.revision) continue;
    if (!other.fault.empty() && is_named_before(other.path, plan.end.time)) continue;
    const std::string problem = other.fault.empty()
                                    ? "has revision " + std::to_string(other.point.revision.value())
                                    : "cannot be read (" + other.fault + ")";
    return Error{Code::failed_precondition,
                 other.path.string() + " " + problem + ", so it may be newer than " +
                     describe(plan.end) + ", where the server's backups end. Name a file, or " +
                     "restore those backups with --history=" + plan.base.origin.history};
  }
  return {};
}

Result<RestorePlan> make_plan(const Catalog& catalog, const Reach& chosen,
                              const std::optional<std::string>& loss, const Wanted& wanted) {
  RestorePlan plan{*chosen.base, chosen.history->segments, chosen.end.reached};
  plan.compacted = chosen.compacted;
  if (wanted.revision && chosen.is_wanted) {
    plan.end.revision = *wanted.revision;
    plan.stops_at_revision = true;
    plan.drops_entries = chosen.drops_entries;
  }
  if (loss) {
    const std::string text = describe(wanted) + " cannot be restored: " + *loss +
                             ". The nearest earlier state is " + describe(plan.end);
    if (wanted.base) return Error{Code::out_of_range, text + ". Give all members another point"};
    if (!wanted.ignores_gap) return Error{Code::out_of_range, text + wanted.gap_advice};
    plan.warnings.push_back(text);
  }
  if (wanted.time && !chosen.place.readings.empty()) {
    plan.warnings.push_back(describe_readings(chosen.place, *wanted.time) + ". This is " +
                            describe(plan.end));
  }
  if (!wanted.time || !chosen.end.refused) return plan;
  // Any part of a late block may be older than the wanted time, or none. Earlier releases did not
  // mark such blocks, but an idle member's directory has no long silence.
  const bool is_silent = chosen.next_timing == Timing::prompt && !catalog.is_from_bucket &&
                         *wanted.time - plan.end.time > kLongSilence;
  if (chosen.next_timing == Timing::late || is_silent) {
    plan.time_warning = "this member archived nothing from " + local_time(plan.end.time) + " to " +
                        local_time(*chosen.end.refused) +
                        ". Changes that other members made in that time are left out";
    plan.warnings.push_back(plan.time_warning);
  }
  return plan;
}

Status select_history(Catalog& catalog, const std::string& id) {
  if (catalog.histories.empty()) {
    const char* const advice =
        catalog.other.empty() ? "" : ". `snapshot ls` lists its files; name one of them";
    return Error{Code::not_found, catalog.folder.string() +
                                      " holds no labelled snapshot from --backup-dir" + advice};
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

void forget_snapshot(Catalog& catalog, const std::filesystem::path& path) {
  for (History& history : catalog.histories) {
    std::erase_if(history.snapshots, [&](const SnapshotInfo& each) { return each.path == path; });
  }
  std::erase_if(catalog.histories, [](const History& each) { return each.snapshots.empty(); });
}

Result<RestorePlan> plan_within(Catalog catalog, const Wanted& wanted) {
  std::optional<Gap> bad_snapshot = catalog.corruption;  // the newest one
  std::vector<std::string> warnings = catalog.leftovers;
  for (const SnapshotInfo& other : catalog.other) {
    if (other.fault.empty()) continue;
    warnings.push_back(other.path.string() + " cannot be read, and is left out: " + other.fault);
  }
  for (;;) {
    auto reaches = reaches_of(catalog, wanted);
    if (!reaches) return reaches.error();
    if (reaches->empty()) {
      if (bad_snapshot) return Error{Code::data_loss, bad_snapshot->why};
      return nothing_before(catalog, wanted);
    }
    const auto chosen = choose(catalog, *reaches, wanted);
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
    if (missing && wanted.is_newest()) warnings.push_back(*missing);
    plan->warnings.insert(plan->warnings.begin(), warnings.begin(), warnings.end());
    return plan;
  }
}

}  // namespace

// A snapshot with exactly the wanted revision may hold later changes to leases, users and the v2
// store. So the first choice is an earlier snapshot, from which the archive leads to that revision.
// Likewise, a snapshot with a later time is the second choice if its state is early enough.
std::vector<std::size_t> choose_bases(const std::vector<Point>& snapshots, const Wanted& wanted) {
  std::optional<std::size_t> first;
  std::optional<std::size_t> second;
  for (std::size_t at = 0; at < snapshots.size(); ++at) {
    const Point& each = snapshots[at];
    if (wanted.base && each.index != *wanted.base) continue;
    if (wanted.revision) {
      if (each.revision < *wanted.revision) first = at;
      if (!second && each.revision == *wanted.revision) second = at;
    } else if (!wanted.time || wanted.base ||
               (each.time <= *wanted.time && each.index <= wanted.place.last_base)) {
      first = at;
      second.reset();
    } else if (each.index <= wanted.place.earliest) {
      second = at;
    }
  }
  std::vector<std::size_t> bases;
  if (first) bases.push_back(*first);
  if (second) bases.push_back(*second);
  return bases;
}

Result<RestorePlan> plan_restore(const Catalog& catalog, const Wanted& wanted) {
  Catalog selection = catalog;
  if (const Status selected = select_history(selection, wanted.history); !selected) {
    return selected.error();
  }
  if (wanted.index > wanted.base) {
    for (History& each : selection.histories) end_archive_at(each.segments, *wanted.index);
  }
  auto plan = plan_within(std::move(selection), wanted);
  if (!plan) return plan;
  std::ranges::move(left_out_by(*plan, catalog, wanted), std::back_inserter(plan->warnings));
  return plan;
}

Error base_is_gone(const std::string& place) {
  return {Code::out_of_range,
          "that restore point cannot be restored: " + place +
              " lacks its snapshot, which retention may have deleted. Give all members another "
              "point; `snapshot ls` lists them"};
}

}  // namespace quorate::backup
