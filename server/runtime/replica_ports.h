// Implements two of the replica's ports: one on the write-ahead log, one on the event loop.
#pragma once

#include <algorithm>
#include <bit>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/clock.h"
#include "common/space_thresholds.h"
#include "server/metrics/metrics.h"
#include "server/metrics/recent_fsyncs.h"
#include "server/net/loop/loop.h"
#include "server/replica/base/ports.h"
#include "server/wal/wal.h"

namespace quorate {

class WalPort final : public replica::LogPort {
 public:
  // `is_only_member` is called for each batch.
  WalPort(wal::Wal& wal, metrics::Disk& metrics, net::Loop& loop, const Clock& clock, Log log,
          std::function<bool()> is_only_member)
      : wal_{wal},
        metrics_{metrics},
        recent_fsyncs_{metrics, std::move(log)},
        loop_{loop},
        clock_{clock},
        is_only_member_{std::move(is_only_member)} {}

  void append(raft::Persist batch, Callback<void()> durable) override {
    if (under_way_++ == 0) progressed_ = clock_.now();
    for (const auto& entry : batch.entries) {
      spent_bytes_ += replica::kCopiesOnDisk * entry.data.size();
    }
    const wal::WrittenBy by = writer_of(batch);
    wal_.append(
        std::move(batch),
        [this, durable = std::move(durable)](const wal::WriteStats& stats) mutable {
          --under_way_;
          progressed_ = clock_.now();
          count(stats);
          durable();
        },
        by);
  }
  void release(Index index) override {
    if (index > released_) wal_.release(released_ = index);
  }
  [[nodiscard]] std::uint64_t free_bytes() const override {
    return free_bytes_ - std::min(free_bytes_, spent_bytes_);
  }
  // The WAL takes at most half of the space that is left for it.
  [[nodiscard]] bool has_space_to_keep() const override {
    return free_bytes_ > std::max(wal_.disk_bytes(), kFreeBytesMin);
  }
  void keep_after(std::optional<Index> index) override {
    if (index != kept_after_) wal_.keep_after(kept_after_ = index);
  }
  void fetch(const raft::Fetch& fetch, Fetched done) override {
    wal_.fetch(fetch, std::move(done));
  }
  // Two segments and two preallocated files must leave half of the space to the backend. Sizes are
  // powers of two, so that they change rarely.
  void set_free_bytes(std::uint64_t bytes) {
    free_bytes_ = bytes;
    spent_bytes_ = 0;
    const std::uint64_t limit = std::bit_floor(std::max(bytes / 8, kSegmentBytesMin));
    if (limit != segment_bytes_max_) wal_.limit_segments(segment_bytes_max_ = limit);
  }
  void tick() { recent_fsyncs_.tick(clock_.now()); }  // about once a second
  [[nodiscard]] bool is_out_of_space() const { return wal_.is_out_of_space(); }  // any thread
  // How long the disk has had pending writes without finishing one; 0 if none is pending.
  [[nodiscard]] std::chrono::nanoseconds waits() const {
    return under_way_ == 0 ? std::chrono::nanoseconds{0} : clock_.now() - progressed_;
  }

 private:
  static constexpr std::uint64_t kFreeBytesMin = space_thresholds::kSpareMarginBytes;
  static constexpr std::uint64_t kSegmentBytesMin = std::uint64_t{1} << 20;

  // Decides whether the main thread may write the batch itself. A client that sends one change at a
  // time causes two loop events for each: the request and the end of the WAL's write. If there were
  // no more events, no other client needs the main thread. This is only for a single member: in a
  // cluster, a stalled disk would also stop the heartbeats.
  wal::WrittenBy writer_of(const raft::Persist& batch) {
    const std::uint64_t event = loop_.events();
    const bool is_one_client = event - std::exchange(last_event_, event) <= 2;
    const bool is_one_change = batch.entries.size() == 1 && !batch.snapshot;
    return is_one_client && is_one_change && is_only_member_() ? wal::WrittenBy::caller
                                                               : wal::WrittenBy::log;
  }

  void count(const wal::WriteStats& stats) {
    if (stats.appends == 0) return;  // shared another batch's write
    metrics_.wal_write_duration.observe(stats.write_time);
    metrics_.wal_fsync_duration.observe(stats.sync_time);
    metrics_.wal_write_bytes.add(static_cast<double>(stats.bytes));
    recent_fsyncs_.add(stats.write_time + stats.sync_time, progressed_);
  }

  wal::Wal& wal_;
  metrics::Disk& metrics_;
  metrics::RecentFsyncs recent_fsyncs_;
  net::Loop& loop_;
  const Clock& clock_;
  std::function<bool()> is_only_member_;
  std::uint64_t last_event_ = 0;  // the loop's event count at the last batch
  Index released_;
  std::optional<Index> kept_after_;
  std::uint64_t free_bytes_ = 0;   // as last measured
  std::uint64_t spent_bytes_ = 0;  // at most, by the entries since then
  std::uint64_t segment_bytes_max_ = 0;
  std::size_t under_way_ = 0;
  Clock::Steady progressed_;  // when the disk last made progress; valid while under_way_ > 0
};

class LoopTasks final : public replica::TaskPort {
 public:
  // `on_halt` is called in the middle of the replica's work.
  LoopTasks(net::Loop& loop, std::function<void()> on_halt)
      : loop_{loop}, on_halt_{std::move(on_halt)} {}
  void later(Callback<void()> work) override { loop_.post(std::move(work)); }
  void halt(const std::string& message) override {
    halted_ = message;
    on_halt_();
  }
  void halt_corrupt(const std::string& message) override {
    is_corrupt_ = true;
    halt(message);
  }
  [[nodiscard]] bool is_corrupt() const { return is_corrupt_; }
  // Why the replica has halted, if it has.
  [[nodiscard]] const std::optional<std::string>& halted() const { return halted_; }

 private:
  std::optional<std::string> halted_;
  bool is_corrupt_ = false;
  net::Loop& loop_;
  std::function<void()> on_halt_;
};

}  // namespace quorate
