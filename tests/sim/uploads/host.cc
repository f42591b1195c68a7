#include "tests/sim/uploads/host.h"

#include <algorithm>
#include <memory>

#include "server/backup/bucket/invariants.h"
#include "tests/sim/failure.h"
#include "tests/sim/uploads/world.h"

namespace quorate::sim::uploads {

using namespace std::chrono_literals;
using backup::Note;
using backup::Progress;
using backup::Stored;
using backup::UploadActions;

void Host::start() {
  if (serves()) return;
  if (runs()) exit();
  const backup::Start start{backup::StartId{world_.rng.next() | 1}, applied()};
  image_.starts.push_back(start);
  backup::UploadPolicy policy = world_.policy;
  policy.member = id_;
  policy.start = start.id;
  policy.machine = {"at address " + std::to_string(address), "at all addresses"};
  Note saved = backup::parse_note(image_.saved_note).value();
  saved = backup::note_of_copy(saved, policy.machine, backup::Forced::no).value_or(saved);
  backup::limit_known_starts(saved.starts, image_.starts);
  image_.node.emplace(policy, saved, observe(), world_.log_of(id_));
  step(backup::Tick{});
  after(world_.up_to(1s), [this] { tick(); });
}

void Host::kill() {
  image_.node.reset();
  image_.times = {};
  image_.packed.reset();
  ++life_;
}

void Host::stop() {
  if (!serves()) return;
  if (!world_.policy.is_continuous) return exit();
  after(5s, [this] { exit(); });
  step(backup::Stop{});
}

void Host::exit() {
  image_.saved_note = backup::encode_note(state().note_to_save());
  kill();
}

// The member comes back with a snapshot from its leader.
void Host::wipe() {
  image_ = {};
  image_.applied.assign(world_.last_index().value(), {world_.scheduler.now(), wall()});
  empty_spool();
}

void Host::empty_spool() {
  image_.spool_since.reset();
  whole_since = world_.last_index().next();
}

void Host::apply_up_to(Index index) {
  const Time now = world_.scheduler.now();
  std::optional<Index>& since = image_.spool_since;
  if (!since) since = applied();
  while (applied() < index) {
    replica::BackendBatch batch;
    batch.time = std::min(world_.entry(applied().next()).time, wall());
    image_.applied.push_back({now, image_.times.next(batch, wall()).time});
  }
  // A full spool drops its oldest changes.
  if (index.value() > since->value() + world_.spool_entries_max) {
    since = Index{index.value() - world_.spool_entries_max};
    whole_since = world_.last_index().next();
  }
}

void Host::revert(const Image& image, Time ago) {
  kill();
  image_ = image;
  reverted_by_ += ago;
  after(world_.up_to(1s), [this] { tick(); });
}

std::optional<backup::Restorable> Host::restorable() const {
  return backup::restorable(state(), observe());
}

bool Host::is_idle() const {
  const backup::UploadState& node = state();
  return !node.peers.round_began && !node.spool.saving && !node.listing.began &&
         !node.changes.began && !node.snapshots.began;
}

Clock::Wall Host::wall() const {
  return Clock::Wall{1'000h + world_.scheduler.now() + clock_offset};
}

backup::Observation Host::observe() const {
  return {.now = Clock::Steady{world_.scheduler.now() - reverted_by_},
          .wall = wall(),
          .applied = applied(),
          .committed = applied(),
          .last_index = applied(),
          .revision = world_.entry(applied()).revision,
          .is_serving = true,
          .has_leader = is_connected() && world_.leader != nullptr,
          .is_leader = world_.leader == this};
}

void Host::step(backup::UploadEvent event) {
  const Progress before = state().progress;
  const UploadActions actions = image_.node->step(observe(), std::move(event));
  if (const char* broken = backup::broken_invariant(before, state(), actions)) {
    throw Failure{std::string{"a broken invariant: "} + broken};
  }
  if (actions.gap_count > 0) world_.gaps.emplace_back(before.end, state().progress.since);
  if (!before.has_same_epoch(state().progress) ||
      !backup::can_continue(image_.spool_since, before)) {
    whole_since = world_.last_index().next();
  }
  if (actions.check_spool) check_spool(*actions.check_spool);
  if (actions.list) list(*actions.list);
  if (actions.upload_changes) upload_changes(*actions.upload_changes);
  if (actions.upload_snapshot) upload_snapshot(*actions.upload_snapshot);
  if (actions.discards_snapshots) image_.packed.reset();
  if (actions.remove) remove(*actions.remove);
  if (actions.send) exchange_notes(*actions.send);
  if (state().has_stopped()) exit();
}

void Host::tick() {
  if (!serves()) return;
  step(backup::Tick{});
  after(1s + world_.up_to(20ms), [this] { tick(); });
}

void Host::after(Time delay, std::function<void()> action) {
  world_.scheduler.after(delay, [this, life = life_, action = std::move(action)] {
    if (life == life_) action();
  });
}

void Host::exchange_notes(const Note& own) {
  // Shared by the responses and the end of the round.
  auto round = std::make_shared<backup::RoundEnded>();
  Time longest{};
  for (const auto& each : world_.hosts) {
    Host* const peer = each.get();
    if (peer == this || !serves()) continue;
    if (is_partitioned || !peer->is_connected() || world_.loses_message()) {
      if (peer->serves()) longest = 1s;  // a closed port refuses at once
      continue;
    }
    const Time delay = world_.up_to(20ms);
    longest = std::max(longest, delay);
    peer->after(delay, [this, peer, request = world_.transmit(own), round] {
      if (!peer->serves()) return;
      peer->step(backup::NoteReceived{request});
      round->responses.push_back(world_.transmit(peer->state().note()));
    });
  }
  after(longest + world_.up_to(20ms), [this, round] {
    round->is_complete = round->responses.size() + 1 == world_.hosts.size();
    step(std::move(*round));
  });
}

void Host::check_spool(const Note& saved) {
  after(world_.up_to(world_.disk_time_max), [this, saved] {
    if (world_.may_crash) image_.saved_note = backup::encode_note(saved);
    backup::SpoolState spool{.clean = saved.progress.clean};
    std::optional<Index>& since = image_.spool_since;
    if (world_.policy.is_continuous && since) {
      const Index kept = saved.before_gap.end == Index{} ? spool.clean : saved.before_gap.clean;
      since = spool.since = std::max(*since, std::min({applied(), spool.clean, kept}));
    }
    if (spool.since && spool.clean != Index{}) {
      while (spool.since <= spool.clean && spool.clean < applied() &&
             !world_.is_change(spool.clean.next())) {
        spool.clean = spool.clean.next();
      }
      spool.has_changes = spool.clean < applied();
    }
    step(backup::SpoolChecked{spool});
  });
}

void Host::request(bool is_put, Time duration, std::function<void()> effect,
                   std::function<void(const Status&)> done) {
  ++world_.bucket.request_count;
  const Error error{Code::unavailable, "the bucket has failed"};
  if (is_firewalled) return after(24s, [done, error] { done(error); });
  after(duration, [this, is_put, effect = std::move(effect), done = std::move(done), error] {
    const bool works = !world_.bucket.is_down && !(is_put && world_.bucket.is_full);
    if (works) effect();
    const Status status = works && !world_.loses_message() ? Status{} : error;
    after(world_.up_to(50ms), [done, status] { done(status); });
  });
}

void Host::list(const UploadActions::List& list) {
  auto review = std::make_shared<backup::Review>();  // shared by the request and its response
  const auto read = [this, list, review] {
    const Index from = backup::first_to_list(list.expected, list.checked_end);
    *review = list.expected.history.empty()
                  ? backup::Review{.other_histories = world_.bucket.history_count()}
                  : backup::review(list.expected, list.checked_end,
                                   world_.bucket.list(list.expected.history, from));
  };
  request(false, world_.listing_time + world_.up_to(world_.request_time_max), read,
          [this, review](const Status& status) {
            step(status ? backup::Listed{*review} : backup::Listed{status.error()});
          });
}

Stored Host::name_object(Index end, Clock::Wall time) const {
  const backup::UploadPolicy& policy = state().policy;
  return {.end = {end, world_.entry(end).revision, time},
          .writer = policy.start,
          .recipients = policy.recipients,
          .is_encrypted = policy.recipients != 0};
}

void Host::upload_changes(const UploadActions::Changes& changes) {
  const Progress& progress = changes.progress;
  if (applied() <= progress.clean || !backup::can_continue(image_.spool_since, progress)) {
    return after({}, [this] { step(backup::ChangesUploaded{}); });
  }
  const Index end = std::min(applied(), Index{progress.clean.value() + 50});
  const Applied& last = image_.applied[end.value() - 1];
  Bucket::Object object{name_object(end, last.stamp), {}, last.at};
  object.stored.after = progress.end;
  object.stored.writer = changes.writer_up_to(end);
  for (Index index = progress.end; index <= end; index = index.next()) {
    const World::Entry& entry = world_.entry(index);
    // As in pack_changes(), the entries that changed nothing get the time of the next change.
    const Applied& own = image_.applied[std::max(index, progress.clean.next()).value() - 1];
    object.records.push_back({entry.content, entry.revision, own.stamp});
  }
  after({}, [this, name = object.stored] { step(backup::UploadBegan{name}); });
  request(
      true, world_.up_to(world_.request_time_max),
      [this, history = progress.history, object] { world_.bucket.put(history, object); },
      [this, name = std::optional{object.stored},
       has_more = end < applied()](const Status& status) {
        step(status ? backup::ChangesUploaded{name, has_more}
                    : backup::ChangesUploaded{status.error()});
      });
}

void Host::upload_snapshot(const UploadActions::Snapshot& snapshot) {
  const World::Entry& entry = world_.entry(applied());
  Bucket::Object object{name_object(applied(), wall()),
                        {{entry.content, entry.revision, wall()}},
                        world_.scheduler.now()};
  object.stored.trigger = snapshot.trigger;
  // As SnapshotUpload does, repeats a failed upload while its snapshot is of use.
  const Progress& progress = snapshot.progress;
  const Index needed =
      std::max(progress.since, progress.snapshot ? progress.snapshot->end.index : Index{});
  auto& packed = image_.packed;
  if (packed && packed->first == progress.history && packed->second.stored.end.index >= needed) {
    object = packed->second;
  }
  packed.emplace(progress.history, object);
  after({}, [this, name = object.stored] { step(backup::UploadBegan{name}); });
  request(
      true, world_.up_to(10 * world_.request_time_max),
      [this, history = snapshot.progress.history, object] { world_.bucket.put(history, object); },
      [this, name = object.stored](const Status& status) {
        if (status) image_.packed.reset();
        step(status ? backup::SnapshotUploaded{name} : backup::SnapshotUploaded{status.error()});
      });
}

void Host::remove(const UploadActions::Remove& remove) {
  const Time listed =
      std::chrono::duration_cast<Time>(state().bucket.check->began.time_since_epoch()) +
      reverted_by_;
  request(
      false, world_.up_to(world_.request_time_max),
      [this, remove, listed] { world_.retain(remove, state().policy.retention, listed); },
      [](const Status&) {});
}

}  // namespace quorate::sim::uploads
