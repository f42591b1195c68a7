// Reads that wait until they are linearizable (thesis §6.4). One confirmation of leadership, a
// round, serves all reads that were waiting when it was requested.
//
// Rounds overlap if the network is slow, so that a read need not wait for the round before its own.
// If a round mostly waits for CPUs instead, more rounds would only take more CPU time.
#pragma once

#include <chrono>
#include <cstdint>
#include <deque>
#include <optional>
#include <vector>

#include "common/callback.h"
#include "common/clock.h"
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
  [[nodiscard]] std::optional<SharedBytes> next_question(RequestId fresh, Clock::Steady now);
  // Consensus confirmed this context. A question serves its own round and all earlier ones, because
  // it was asked after their readers had come. It never serves a later round.
  void confirmed(const SharedBytes& context, Index index, Clock::Steady now);
  // Runs the readers whose index is applied.
  void applied(Index index);
  // Time passed. Sets up a retry or fails readers that waited too long.
  void tick(const Error& timeout);
  // The old leader may never respond, so the new one is asked at once.
  void leader_changed();
  // Fails all readers.
  void stop(const Error& error);
  [[nodiscard]] bool is_idle() const { return waiting_.empty() && rounds_.empty(); }

  // Totals for metrics: rounds that were asked again, and rounds that timed out.
  [[nodiscard]] std::uint64_t retries() const { return retries_; }
  [[nodiscard]] std::uint64_t timeouts() const { return timeouts_; }

 private:
  void begin_round();  // for the waiting readers, unless rounds_max() are under way
  [[nodiscard]] std::size_t rounds_max() const;
  void note_round_time(std::chrono::nanoseconds took);

  struct Question {
    SharedBytes context;
    Clock::Steady asked;
  };
  struct Round {
    std::vector<Question> questions;
    std::vector<ReadWaiter> readers;
    std::uint64_t begin_tick = 0;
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
  std::vector<Round> rounds_;        // not yet confirmed, the oldest first
  bool must_ask_ = false;            // for the newest round, and so for all
  // The shortest recent time from a question to its confirmation: the network's share of a round.
  std::optional<std::chrono::nanoseconds> fastest_;
  std::chrono::nanoseconds usual_{};  // a moving average of that time; valid with `fastest_`
  std::deque<Confirmed> confirmed_;   // waiting for the apply, ascending index
};

}  // namespace quorate::replica
