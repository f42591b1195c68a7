#include "server/raft/core.h"

#include <algorithm>
#include <limits>
#include <utility>

#include "common/ensure.h"
#include "server/raft/configuration.h"

namespace quorate::raft {

Core::Core(const Config& settings, Rng random, Restored restored)
    : config{settings},
      rng{random},
      term{restored.hard_state.term},
      vote{restored.hard_state.vote},
      commit{std::max(restored.hard_state.commit, restored.applied)},
      log{restored.start_index, restored.start_term, std::move(restored.entries)},
      conf{sorted(std::move(restored.conf))},
      shared_log{term, restored.is_founding},
      writes{log.last_index(), restored.hard_state},
      saved{restored.hard_state},
      saved_index{log.last_index()},
      applying{restored.applied},
      applied{restored.applied} {
  ENSURE(config.id != MemberId{});
  ENSURE(config.heartbeat_ticks > 0);
  ENSURE(config.election_ticks > config.heartbeat_ticks);
  ENSURE(config.inflight_messages_max > 0);
  ENSURE(config.inflight_bytes_max > 0);
  ENSURE(log.start_index() <= applied);
  ENSURE(commit <= log.last_index());
  ENSURE(log.last_term() <= term);
  ENSURE(check_conf(conf).has_value());
}

std::uint32_t Core::draw_election_timeout() {
  return config.election_ticks + static_cast<std::uint32_t>(rng.below(config.election_ticks));
}

// A change takes effect when it is applied. A member that lags by two changes could be elected by
// a majority that has no voter in common with a majority of the others.
bool Core::may_stand() const {
  if (!is_voter(conf, config.id) || is_installing()) return false;
  for (Index index = applied.next(); index <= commit; index = index.next()) {
    if (log.at(index).type != EntryType::normal) return false;
  }
  return true;
}

// ---- Messages

void Core::send(Message&& message) {
  if (message.from == MemberId{}) message.from = config.id;
  actions.send.push_back(std::move(message));
}

void Core::promise(Message&& message) {
  message.from = config.id;
  new_promises.push_back(std::move(message));
}

// ---- The log

void Core::store(std::span<const Entry> entries) {
  while (!entries.empty() && entries.front().index <= commit) entries = entries.subspan(1);
  entries = entries.subspan(log.count_known(entries));
  if (entries.empty()) return;
  const Index kept = entries.front().index.prev();
  if (kept < log.last_index()) {
    log.cut_from(kept.next());
    writes.cut_after(kept);
    saved_index = std::min(saved_index, kept);
  }
  for (const Entry& entry : entries) log.append(entry);
}

void Core::install(const SnapshotMeta& snapshot) {
  log.restart_after(snapshot.index, snapshot.term);
  conf = snapshot.conf;
  commit = applying = saved_index = snapshot.index;
  awaits_conf = false;
  unsaved_snapshot = snapshot;
  writes.cut_after(Index{});  // no part of the new log is durable yet
  // A founding member may have applied up to the snapshot's index, but that state is not the
  // cluster's.
  if (applied == snapshot.index) applied = Index{};
}

void Core::commit_to(Index index) {
  ENSURE(index <= log.last_index());
  commit = std::max(commit, index);
}

// ---- The caller's reports

void Core::on_persisted(PersistId id) {
  writes.complete(id);
  for (; !promises.empty() && promises.front().write <= id; promises.pop_front()) {
    actions.send.push_back(std::move(promises.front().message));
  }
}

void Core::on_applied(Index index) {
  ENSURE(awaits_conf ? index < applying : index <= applying);
  applied = std::max(applied, index);
}

bool Core::on_conf_applied(const ConfApplied& event) {
  // A snapshot has overtaken this change, and has brought its own configuration.
  if (event.index <= log.start_index()) return false;
  ENSURE(awaits_conf);
  ENSURE(event.index == applying);
  Result<ConfState> next = changed(conf, event.change);
  ENSURE(next.has_value());
  awaits_conf = false;
  applied = event.index;
  if (*next == conf) return false;
  conf = std::move(*next);
  // A newer commit index alone is seldom worth a write, because other members can tell it again.
  // But after a conf change, those members may be gone for good.
  must_save_commit = saved.commit < commit;
  return true;
}

// ---- The end of a step

void Core::hand_out() {
  const bool has_vote = term != saved.term || vote != saved.vote;
  if (has_vote || saved_index < log.last_index() || unsaved_snapshot || must_save_commit) {
    hand_out_write();
  }
  if (!new_promises.empty()) hold_promises();
  if (applying < commit) hand_out_entries();
}

void Core::hand_out_write() {
  Persist& persist = actions.persist.emplace();
  if (hard_state() != saved) persist.hard_state = saved = hard_state();
  persist.snapshot = std::exchange(unsaved_snapshot, std::nullopt);
  if (saved_index < log.last_index()) {
    persist.entries =
        log.slice(saved_index.next(), log.last_index(), std::numeric_limits<std::size_t>::max());
  }
  saved_index = log.last_index();
  must_save_commit = false;
  persist.id = writes.begin(saved_index, persist.hard_state);
}

void Core::hold_promises() {
  const PersistId write = writes.newest();
  for (Message& message : new_promises) {
    if (write == writes.completed()) {
      actions.send.push_back(std::move(message));
      continue;
    }
    // While the disk stalls, peers repeat themselves with every heartbeat. One response is enough.
    const auto same_write = std::ranges::lower_bound(promises, write, {}, &Promise::write);
    if (std::ranges::find(same_write, promises.end(), message, &Promise::message) ==
        promises.end()) {
      promises.push_back({write, std::move(message)});
    }
  }
  new_promises.clear();
}

void Core::hand_out_entries() {
  const Index limit = std::min(commit, writes.durable());
  if (applying >= limit || awaits_conf || is_installing()) return;
  actions.apply.reserve(limit.value() - applying.value());
  while (applying < limit && !awaits_conf) {
    applying = applying.next();
    awaits_conf = actions.apply.emplace_back(log.at(applying)).type != EntryType::normal;
  }
}

}  // namespace quorate::raft
