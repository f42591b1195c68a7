// One simulated member: its disk, and the process that runs the real backup::UploadNode.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "server/backup/block_times.h"
#include "server/backup/bucket/report.h"
#include "server/backup/bucket/upload_node.h"
#include "tests/sim/uploads/bucket.h"

namespace quorate::sim::uploads {

class World;

class Host {
 public:
  struct Applied {
    Time at;
    Clock::Wall stamp;
  };
  // All that a snapshot of the virtual machine holds.
  struct Image {
    std::vector<Applied> applied;  // from index 1
    std::optional<Index> spool_since;
    std::string saved_note;
    std::vector<backup::Start> starts;
    std::optional<backup::UploadNode> node;  // nothing: the process does not run
    backup::BlockTimes times{};
    std::optional<std::pair<std::string, Bucket::Object>> packed{};  // a snapshot, and its history
  };

  Host(World& world, MemberId id) : world_{world}, id_{id} {}

  void start();  // with the world's present flags
  void kill();
  void stop();  // takes up to five seconds
  void wipe();  // requires: it does not run
  void apply_up_to(Index index);
  void empty_spool();
  // Requires: the image was taken `ago`, while the host was idle.
  void revert(const Image& image, Time ago);

  [[nodiscard]] MemberId id() const { return id_; }
  [[nodiscard]] const Image& image() const { return image_; }
  [[nodiscard]] Clock::Wall wall() const;
  [[nodiscard]] Index applied() const { return Index{image_.applied.size()}; }
  [[nodiscard]] bool runs() const { return image_.node.has_value(); }
  [[nodiscard]] bool serves() const { return runs() && !state().is_stopping; }
  [[nodiscard]] bool is_connected() const { return serves() && !is_partitioned; }
  // These three require that the process runs.
  [[nodiscard]] const backup::UploadState& state() const { return image_.node->state(); }
  [[nodiscard]] std::optional<backup::Restorable> restorable() const;
  [[nodiscard]] bool is_idle() const;  // nothing is under way

  Time clock_offset{};
  std::uint64_t address = 0;    // its flags do not name it
  bool is_partitioned = false;  // from its peers
  bool is_lagging = false;      // applies nothing, and does not know of later commits
  bool is_firewalled = false;   // its requests to the bucket time out
  Time lagged_at{};             // the last time that it was behind
  Index whole_since;            // it has had all later changes, and has known where they belong

 private:
  [[nodiscard]] backup::Observation observe() const;
  void step(backup::UploadEvent event);
  void tick();
  void exit();

  void exchange_notes(const backup::Note& own);
  void check_spool(const backup::Note& saved);
  void list(const backup::UploadActions::List& list);
  void upload_changes(const backup::UploadActions::Changes& changes);
  void upload_snapshot(const backup::UploadActions::Snapshot& snapshot);
  void remove(const backup::UploadActions::Remove& remove);
  [[nodiscard]] backup::Stored name_object(Index end, Clock::Wall time) const;

  // Runs the action after the delay, unless the process has exited meanwhile.
  void after(Time delay, std::function<void()> action);
  // `effect` runs at the bucket. A request that fails may have had its effect all the same.
  void request(bool is_put, Time duration, std::function<void()> effect,
               std::function<void(const Status&)> done);

  World& world_;
  MemberId id_;
  Image image_;
  std::uint64_t life_ = 0;  // grows when the process exits or is reverted
  Time reverted_by_{};      // the steady clock is part of the memory
};

}  // namespace quorate::sim::uploads
