// After every start, a member publishes its name and client URLs through the log. It serves clients
// only after that.
//
// It also publishes its command level. etcd drops the levels from its state, so a member that took
// its state from etcd lacks the levels of the others. Therefore all members publish again when a
// member without a level has been replaced or removed. The same holds for the mark of a read
// replica.
#pragma once

#include <cstdint>
#include <functional>
#include <vector>

#include "server/replica/core/core.h"

namespace quorate::replica {

// Thread: main.
class Publication {
 public:
  explicit Publication(const Core& core) : core_{core} {}

  // `ready` is called once, after the publication has been applied.
  void start(std::function<void()> ready) {
    ready_ = std::move(ready);
    is_started_ = true;
  }
  [[nodiscard]] bool is_under_way() const { return ready_ != nullptr; }
  void end_turn();

 private:
  void look_at_members();
  void look_at_own_mark();
  void published(const Result<Applied>& result);
  void set_version();
  void become_ready();

  Core core_;
  std::function<void()> ready_;
  bool is_started_ = false;
  bool is_due_ = true;
  bool is_asked_ = false;  // the proposal is under way
  bool has_warned_of_vote_ = false;
  std::uint64_t looked_at_tick_ = 0;
  std::vector<MemberId> without_level_;  // as of that tick
};

}  // namespace quorate::replica
