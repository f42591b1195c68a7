// Refuses requests that would exceed the quota, or fill a disk that is nearly full.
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
  bool is_periodic = true;                             // only those count for compactions
};

// Thread: main.
class Quota final : public SpaceGate {
 public:
  Quota(const Core& core, const BackendFlusher& flusher) : core_{core}, flusher_{flusher} {}

  // Checks a v3 request against the quota. `cost` comes from space_cost().
  [[nodiscard]] bool has_space_for(std::uint64_t cost) const override;
  [[nodiscard]] Result<Admitted> admit(const v2store::Command& request) override;
  void refuse(Request refused, CommandDone done) override;
  // True if any member has a NOSPACE alarm, and the request adds data that applying would not
  // refuse.
  [[nodiscard]] bool is_held_back(const Request& request) const override;
  // A learner warns while its data exceeds its quota, even if it has no clients.
  void tick();
  // True if this member compacts by size now. A compaction applies to the whole cluster, so the
  // default has exceptions that an explicit --auto-compaction-mode=size lacks.
  [[nodiscard]] bool compacts_by_size() const;

  // ---- Writes that wait

  // If not, the caller reserves the write's disk space. Otherwise release() does.
  [[nodiscard]] bool must_wait(std::uint64_t cost) const override;
  void hold(OwnProposal proposal, std::uint64_t cost) override;
  [[nodiscard]] bool is_awaited() const override { return !waiting_.empty(); }
  // True if a compaction by size must not wait for slow readers.
  [[nodiscard]] bool is_pressing() const;
  [[nodiscard]] std::vector<OwnProposal> release(Deadline now) override;
  bool withdraw(RequestId id) override;
  void admit_first();  // even beyond the quota
  // Refuses those that cost `cost_min` or more with NOSPACE.
  void refuse_waiting(std::int64_t cost_min);
  [[nodiscard]] StoreUse use() const;
  // The last SizeDecision::is_mostly_live, while this member measures its history.
  [[nodiscard]] bool is_mostly_live() const { return is_mostly_live_; }
  void set_mostly_live(bool is_so) { is_mostly_live_ = is_so; }
  // The revision of this member's last compaction by default. A client's may come just after it.
  [[nodiscard]] Revision default_compaction() const { return default_compaction_; }
  void set_default_compaction(Revision at) { default_compaction_ = at; }
  // The last SizeDecision::is_history_spent, while the disk is nearly full.
  void set_history_spent(bool is_so);

  // ---- The disk

  // True if a write waits that the last measurement would refuse. Measure the disk at once then.
  [[nodiscard]] bool wants_disk_measured() const { return wants_disk_measured_; }
  void begin_disk_measurement();
  void set_disk(const DiskReading& reading);  // ends that measurement
  // Fails for a large delete whose tombstones the disk cannot take. Walks the delete's ranges if
  // the disk is too small for a delete of all keys.
  [[nodiscard]] Status check_deletes(const Request& request) const override;
  [[nodiscard]] bool is_disk_full() const { return disk_.put_bytes == 0; }
  // Reserves disk space for a request. If there is too little, reserves nothing and returns false.
  [[nodiscard]] bool take_disk_space(std::uint64_t cost) override;

 private:
  struct Waiting {
    OwnProposal proposal;
    std::int64_t cost;
    std::uint64_t arrival;          // the number of disk measurements that had begun
    std::int64_t passed_bytes = 0;  // of the small writes that have passed it while it was first
    bool is_admitted = false;
  };

  [[nodiscard]] std::optional<OwnProposal> take_passing();
  [[nodiscard]] bool take_disk_space_for(const Waiting& first);
  [[nodiscard]] std::vector<PendingCommands::Entry> take_waiting(
      FunctionRef<bool(const Waiting&)> is_taken);
  [[nodiscard]] std::int64_t disk_bytes_for(std::int64_t cost) const;
  [[nodiscard]] bool exceeds_disk(std::int64_t cost) const;
  [[nodiscard]] std::int64_t excused_gap_bytes() const;
  [[nodiscard]] std::int64_t charged_bytes() const;
  [[nodiscard]] std::int64_t v3_bytes() const;
  [[nodiscard]] bool is_below_quota(std::int64_t bytes, std::uint64_t cost) const;
  [[nodiscard]] bool is_far_over_quota() const;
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
  bool is_mostly_live_ = false;
  bool is_history_spent_ = false;
  bool wants_disk_measured_ = false;
  std::uint64_t next_warning_tick_ = 0;
  std::uint64_t disk_measurements_ = 0;  // that have begun
  std::uint64_t disk_space_ = std::numeric_limits<std::uint64_t>::max();
  DiskReading disk_;  // before any reservation
  std::int64_t disk_limit_ = LimitUse::kUnlimited;
  std::int64_t last_disk_limit_ = LimitUse::kUnlimited;
};

}  // namespace quorate::replica
