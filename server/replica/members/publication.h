// After every start, a member publishes its name and client URLs through the log. It serves clients
// only after that.
#pragma once

#include <functional>

#include "server/replica/core.h"

namespace quorate::replica {

// Thread: main.
class Publication {
 public:
  explicit Publication(const Core& core) : core_{core} {}

  // `ready` is called once, after the publication has been applied.
  void start(std::function<void()> ready) { ready_ = std::move(ready); }
  [[nodiscard]] bool is_under_way() const { return ready_ != nullptr; }
  void end_turn();

 private:
  void published(const Result<Applied>& result);
  void set_version();
  void become_ready();

  Core core_;
  std::function<void()> ready_;
  bool is_asked_ = false;
};

}  // namespace quorate::replica
