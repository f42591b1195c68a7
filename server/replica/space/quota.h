// Refuses requests that would exceed the quota, or fill a disk that is nearly full.
//
// judge() in quota.cc lists why a write waits or is refused.
//
// A v3 write that the disk's last measurement has no space for waits here. Only a measurement that
// began after its arrival refuses it. With compacts_by_size(), a write beyond the quota or
// the disk also waits until a compaction has freed space, or it is known that none can.
//
// Small writes pass a write that waits only for the disk, because leader elections depend on them.
// tests/sim/write_queue_main.cc shows that no large write starves.
#pragma once

#include <cstdint>
#include <deque>
#include <limits>
#include <optional>
#include <vector>

#include "common/function_ref.h"
#include "server/replica/core/backend_flusher.h"
#include "server/replica/core/core.h"
#include "server/replica/core/space_gate.h"
#include "server/replica/space/size_compaction.h"

namespace quorate::replica {

// One measurement of the data directory's disks.
struct DiskReading {
  // The space for puts on the fullest disk. Deletes and compactions may also use the reserve.
  std::uint64_t put_bytes = std::numeric_limits<std::uint64_t>::max();
  // What the backend could grow by after a vacuum; it may be negative. It is missing if a smaller
  // backend would not give puts more space.
  std::optional<std::int64_t> backend_bytes{};
  // The size that the backend can reach on its own disk. No compaction helps a separate WAL disk.
  std::int64_t limit_bytes = LimitUse::kUnlimited;
  std::int64_t capacity_bytes = LimitUse::kUnlimited;  // the same with the reserve
  std::int64_t file_system_bytes = 0;                  // the size of that disk
};

// Thread: main.
class Quota final : public SpaceGate {
 public:
  Quota(const Core& core, const BackendFlusher& flusher) : core_{core}, flusher_{flusher} {}

  [[nodiscard]] bool has_space_for(std::uint64_t cost) const;  // within the quota
  [[nodiscard]] Result<Admitted> admit(const Request& request, std::uint64_t cost) override;
  [[nodiscard]] Result<Admitted> admit(const v2store::Command& request) override;
  void refuse(Request refused, CommandDone done) override;
  // A learner warns while its data exceeds its quota, even if it has no clients.
  void tick();
  void end_turn();
  // True if this member compacts by size now. A compaction applies to the whole cluster, so the
  // default has exceptions that an explicit --auto-compaction-mode=size lacks.
  [[nodiscard]] bool compacts_by_size() const;

  // ---- Writes that wait

  void hold(OwnProposal proposal, std::uint64_t cost) override;
  [[nodiscard]] bool is_awaited() const override { return !waiting_.empty(); }
  // True if a compaction by size must not wait for slow readers.
  [[nodiscard]] bool is_pressing() const;
  [[nodiscard]] std::vector<OwnProposal> release(Deadline now) override;
  bool withdraw(RequestId id) override;

  // ---- Compaction by size

  [[nodiscard]] StoreUse use() const;
  // Lets the waiting writes learn of a decision. `measured` is the use for which it was made.
  void set_decision(const SizeDecision& decision, const StoreUse& measured);
  // A decision holds only while its limit is nearly full.
  void expire_decision(const StoreUse& use);
  // The use of the quota without the history that will give way, as far as that was measured.
  [[nodiscard]] std::int64_t lasting_bytes() const;
  // True if live data was measured at half of the quota or more.
  [[nodiscard]] bool is_mostly_live() const {
    return decision_.live_bytes >= core_.config.quota_bytes / 2;
  }
  [[nodiscard]] bool has_own_alarm() const;
  // The revision of this member's last compaction by default. A client's may come just after it.
  [[nodiscard]] Revision default_compaction() const { return default_compaction_; }

  // ---- The disk

  // True if a write waits that the last measurement would refuse. Measure the disk at once then.
  [[nodiscard]] bool wants_disk_measured() const { return wants_disk_measured_; }
  void begin_disk_measurement();
  void set_disk(const DiskReading& reading);  // ends that measurement
  // Fails for a large delete whose tombstones the disk cannot take. Walks the delete's ranges if
  // the disk is too small for a delete of all keys.
  [[nodiscard]] Status check_deletes(const Request& request) const;
  [[nodiscard]] bool is_disk_full() const { return disk_.put_bytes == 0; }

 private:
  struct Write {
    std::int64_t cost;
    std::uint64_t arrival;          // the number of disk measurements that had begun
    std::int64_t passed_bytes = 0;  // of the small writes that have passed it while it was first
    bool is_admitted = false;       // even beyond the quota
  };
  struct Waiting : Write {
    OwnProposal proposal;
  };
  // When a write is judged. Only a fresh measurement ends its hope for space.
  enum class Moment : std::uint8_t { arrival, first_in_queue, disk_measured, history_measured };
  enum class Action : std::uint8_t { go, wait, wait_for_measurement, no_disk, no_quota };

  [[nodiscard]] Action judge(const Write& write, Moment moment, std::size_t flying_bytes = 0) const;
  [[nodiscard]] Action judge_arrival(std::uint64_t cost) const;
  [[nodiscard]] bool can_make_disk_space(std::int64_t cost) const;
  [[nodiscard]] bool has_disk_space_for(std::int64_t cost) const;
  void take_disk_space(std::int64_t cost);
  // Refuses the waiting writes with NOSPACE.
  void refuse_waiting(FunctionRef<bool(const Waiting&)> is_refused);
  [[nodiscard]] std::optional<OwnProposal> take_passing();
  [[nodiscard]] std::vector<PendingCommands::Entry> take_waiting(
      FunctionRef<bool(const Waiting&)> is_taken);
  [[nodiscard]] std::int64_t disk_bytes_for(std::int64_t cost) const;
  [[nodiscard]] bool exceeds_disk(std::int64_t cost) const;
  [[nodiscard]] std::int64_t excused_gap_bytes() const;
  [[nodiscard]] std::int64_t charged_bytes() const;
  [[nodiscard]] std::int64_t v3_bytes() const;
  [[nodiscard]] bool is_below_quota(std::int64_t bytes, std::uint64_t cost) const;
  [[nodiscard]] bool is_burst(std::size_t flying_bytes) const;
  [[nodiscard]] bool has_alarm() const;
  [[nodiscard]] bool is_learner() const;
  void warn_as_learner();
  [[nodiscard]] bool leaves_disk_to_v3(std::uint64_t cost) const;

  Core core_;
  const BackendFlusher& flusher_;
  std::vector<PendingCommands::Entry> refused_;  // they wait until the alarm is applied
  std::deque<Waiting> waiting_;
  Revision default_compaction_{};
  SizeDecision decision_;          // the last one
  bool is_far_over_quota_ = true;  // see end_turn()
  bool wants_disk_measured_ = false;
  std::uint64_t next_warning_tick_ = 0;
  std::uint64_t disk_measurements_ = 0;  // that have begun
  std::uint64_t disk_space_ = std::numeric_limits<std::uint64_t>::max();
  DiskReading disk_;  // before any reservation
};

}  // namespace quorate::replica
