#include "server/raft/replication.h"

#include <algorithm>
#include <utility>

namespace quorate::raft {
namespace {

// Fetched entries take memory only for this follower, so fewer appends are in flight.
constexpr std::size_t kFetchedInflightMax = 16;

// Requires: the entry is in memory or stored.
Term stored_term(const EntryLog& log, Index index) {
  return index < log.start_index() ? log.stored_run(index).value().term
                                   : log.term_of(index).value();
}

}  // namespace

Replication::Replication(const Core& core, MemberId follower)
    : follower_{follower}, position_{core.log.last_index().prev()}, state_{Probing{}} {}

// ---- Facts

void Replication::on_acknowledged(const Core& core, Index index) {
  if (index < match_ || index > core.log.last_index()) return;
  const bool is_news = index > match_;
  match_ = index;
  if (auto* const stream = std::get_if<Streaming>(&state_); stream && index <= position_) {
    for (auto& window = stream->window; !window.empty() && window.front().last <= index;) {
      stream->window_bytes -= window.front().bytes;
      window.pop_front();
    }
    return;
  }
  // It does not matter which snapshot has brought the follower within reach of the log.
  const bool can_stream = std::holds_alternative<Snapshotting>(state_)
                              ? is_news && index >= core.log.stored_start()
                              : index >= position_;
  if (can_stream) {
    position_ = index;
    state_ = Streaming{};
  } else {
    position_ = std::max(position_, index);  // an old append may have overtaken the snapshot
  }
}

void Replication::on_refused(const Core& core, const Message& refusal) {
  // The follower has acknowledged that entry. The refusal is old, or it asks for more than the
  // leader can do, and then the next prompt is early enough to try again.
  if (refusal.index <= match_) return;
  if (std::holds_alternative<Streaming>(state_)) return probe_at(match_, {});
  if (!std::holds_alternative<Probing>(state_) || refusal.index != position_) return;
  // The follower's entries up to the hint have at most the hint's term, so the leader's entries of
  // later terms cannot be among them. etcd 3.4 names no term.
  Index guess = std::min(refusal.reject_hint, position_.prev());
  if (refusal.log_term != Term{})
    guess = core.log.last_possible_match(guess, refusal.log_term).index;
  probe_at(std::max(guess, match_), {});
}

void Replication::on_unreachable() {
  if (std::holds_alternative<Streaming>(state_)) probe_at(match_, {});
}

// A follower that got the snapshot acknowledges it by itself, once it is durable.
void Replication::on_snapshot_reported(bool has_arrived) {
  if (!std::holds_alternative<Snapshotting>(state_)) return;
  probe_at(has_arrived ? position_ : match_, {.is_waiting = true});
}

// The entries are committed, so they are right even if an earlier Fetch has asked for them.
void Replication::on_fetched(const Fetched& fetched) {
  auto* const stream = std::get_if<Streaming>(&state_);
  if (stream == nullptr || !stream->is_fetching || fetched.first != position_.next()) return;
  stream->is_fetching = false;
  stream->fetched = fetched.entries;
}

void Replication::probe_at(Index position, Probing probing) {
  position_ = position;
  state_ = probing;
}

// ---- The decision

Replication::Due Replication::due(const Core& core) const {
  if (std::holds_alternative<Snapshotting>(state_)) return Due::nothing;
  const auto* const stream = std::get_if<Streaming>(&state_);
  const bool must_wait = stream == nullptr
                             ? std::get<Probing>(state_).is_waiting
                             : stream->window.size() >= core.config.inflight_messages_max ||
                                   stream->window_bytes >= core.config.inflight_bytes_max;
  if (must_wait && !is_prompted_) return Due::nothing;
  if (needs_snapshot(core)) return Due::snapshot;

  const bool is_on_disk = position_ < core.log.start_index();
  const bool is_in_memory = !is_on_disk && position_ < core.log.last_index();
  if (stream == nullptr) {
    // A probe needs no entries, so the disk is read only for a follower that has accepted one.
    if (is_in_memory) return Due::entries;
    return is_on_disk || is_prompted_ ? Due::empty_append : Due::nothing;
  }
  if (!must_wait) {
    if (is_in_memory) return Due::entries;
    if (!stream->fetched.empty()) return Due::fetched;
    const bool may_fetch = !stream->is_fetching && stream->window.size() < kFetchedInflightMax;
    if (is_on_disk && may_fetch) return Due::fetch;
    // The follower's clients wait for the commit index.
    if (!is_on_disk && told_commit_ < core.commit) return Due::empty_append;
  }
  // The response to an empty append shows whether the appends in flight have arrived.
  return is_prompted_ && match_ < position_ ? Due::empty_append : Due::nothing;
}

bool Replication::needs_snapshot(const Core& core) const {
  const EntryLog& log = core.log;
  if (position_ < log.start_index() && position_ < log.stored_start()) return true;
  // A new cluster has applied only its founding entries, of term 1. It begins with the log.
  return position_ == Index{} && core.config.sends_snapshot_to_empty &&
         log.term_of(core.applied) > Term{1};
}

// ---- Sending

void Replication::send_due(Core& core, bool is_active) {
  for (;; is_prompted_ = false) {
    switch (due(core)) {
      case Due::empty_append:
        send_append(core, {});
        continue;
      case Due::entries:
        send_append(core, core.log.slice(position_.next(), core.log.last_index(),
                                         core.config.append_bytes_max));
        continue;
      case Due::fetched:
        send_append(core, std::exchange(std::get<Streaming>(state_).fetched, {}));
        continue;
      case Due::fetch:
        fetch(core);
        continue;
      case Due::snapshot:
        if (is_active) send_snapshot(core);
        break;
      case Due::nothing:
        break;
    }
    is_prompted_ = false;
    return;
  }
}

void Replication::send_append(Core& core, std::vector<Entry> entries) {
  const Index previous = position_;
  const Index end{previous.value() + entries.size()};
  told_commit_ = std::min(core.commit, end);
  if (auto* const probe = std::get_if<Probing>(&state_)) {
    probe->is_waiting = true;
  } else if (!entries.empty()) {
    auto& stream = std::get<Streaming>(state_);
    stream.window.push_back({end, cost_bytes(entries)});
    stream.window_bytes += stream.window.back().bytes;
    position_ = end;
  }
  core.send({.type = MessageType::append,
             .to = follower_,
             .term = core.term,
             .log_term = stored_term(core.log, previous),
             .index = previous,
             .entries = std::move(entries),
             .commit = core.commit});
}

void Replication::fetch(Core& core) {
  const StoredTerms::Run run = core.log.stored_run(position_.next()).value();
  core.actions.fetches.push_back(
      {follower_, position_.next(), run.last, run.term, core.config.append_bytes_max});
  std::get<Streaming>(state_).is_fetching = true;
}

// The caller creates the snapshot only when it sends this message. It replaces this metadata with
// the snapshot's real position, which may be later.
void Replication::send_snapshot(Core& core) {
  position_ = core.applied;
  state_ = Snapshotting{};
  core.send({.type = MessageType::snapshot,
             .to = follower_,
             .term = core.term,
             .snapshot = SnapshotMeta{position_, stored_term(core.log, position_), core.conf}});
}

}  // namespace quorate::raft
