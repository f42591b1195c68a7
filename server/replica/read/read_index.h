// Reads that wait until they are linearizable (thesis §6.4). One confirmation of leadership, a
// round, serves all reads that were waiting when it was requested.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <vector>

#include "common/callback.h"
#include "common/id.h"
#include "common/result.h"
#include "common/shared_bytes.h"

namespace quorate::replica {

using ReadWaiter = Callback<void(Status)>;

// Thread: main. It does no I/O: the owner passes next_question() to Raft.
class ReadIndexQueue {
 public:
  // An unconfirmed round is asked again every `retry_ticks`. Its readers fail after
  // `timeout_ticks`.
  ReadIndexQueue(std::uint32_t retry_ticks, std::uint32_t timeout_ticks)
      : retry_ticks_{retry_ticks}, timeout_ticks_{timeout_ticks} {}

  void add(ReadWaiter waiter) { waiting_.push_back(std::move(waiter)); }

  // Returns the context of a read index request, if a new round or a retry is due.
  [[nodiscard]] std::optional<SharedBytes> next_question(RequestId fresh);
  // Consensus confirmed this context. Any question of the round will do, because each was asked
  // after all its readers had come. Questions of earlier rounds are ignored.
  void confirmed(const SharedBytes& context, Index index);
  // Runs the readers whose index is applied.
  void applied(Index index);
  // Time passed. Sets up a retry or fails readers that waited too long.
  void tick(const Error& timeout);
  // The old leader may never respond, so the new one is asked at once.
  void leader_changed();
  // Fails all readers.
  void stop(const Error& error);
  [[nodiscard]] bool is_idle() const { return waiting_.empty() && !round_; }

  // Totals for metrics: rounds that were asked again, and rounds that timed out.
  [[nodiscard]] std::uint64_t retries() const { return retries_; }
  [[nodiscard]] std::uint64_t timeouts() const { return timeouts_; }

 private:
  void begin_round();  // for the waiting readers, unless a round is under way

  struct Round {
    std::vector<SharedBytes> contexts;
    std::vector<ReadWaiter> readers;
    std::uint64_t deadline_tick = 0;
    std::uint32_t age_ticks = 0;
    bool must_ask = true;
  };
  struct Confirmed {
    Index index;
    std::vector<ReadWaiter> readers;
    std::uint64_t deadline_tick;
  };

  std::uint32_t retry_ticks_;
  std::uint32_t timeout_ticks_;
  std::uint64_t now_ = 0;  // ticks
  std::uint64_t retries_ = 0;
  std::uint64_t timeouts_ = 0;
  std::vector<ReadWaiter> waiting_;  // for the next round
  std::optional<Round> round_;       // asked, not yet confirmed
  std::deque<Confirmed> confirmed_;  // waiting for the apply, ascending index
};

}  // namespace quorate::replica
