// The clients that wait for a requested defragmentation, and the stage that each waits for.
//
// A caller that comes during the required stage waits for the next one: it may have freed more
// pages since. That stage interrupts the optional repack, which all callers then share.
#pragma once

#include <algorithm>
#include <cstdint>
#include <utility>
#include <vector>

#include "common/function_ref.h"
#include "common/result.h"
#include "server/backend_port/maintenance_port.h"

namespace quorate::backend {

enum class DefragmentStage : std::uint8_t { none, required, optional };

// Thread: main.
class DefragmentCallers {
 public:
  using Stage = DefragmentStage;
  using HasTime = replica::MaintenancePort::HasTime;

  [[nodiscard]] std::size_t size() const { return callers_.size(); }
  void add(HasTime has_time, Callback<void(Status)> done) {
    callers_.push_back({std::move(has_time), std::move(done)});
  }
  // Moves the callers of one stage to another. False if there are none.
  bool advance(Stage from, Stage to) {
    bool has_any = false;
    for (Caller& caller : callers_) {
      if (caller.stage != from) continue;
      caller.stage = to;
      has_any = true;
    }
    return has_any;
  }
  // True if any caller can still wait for the optional repack.
  [[nodiscard]] bool has_time() {
    return std::ranges::any_of(callers_, [](Caller& caller) { return caller.has_time(); });
  }

  void respond(Stage stage, const Status& status) {
    respond_if([stage](Caller& caller) { return caller.stage == stage; }, status);
  }
  void respond_to_those_without_time() {
    respond_if([](Caller& each) { return each.stage == Stage::optional && !each.has_time(); }, {});
  }

 private:
  struct Caller {
    HasTime has_time;
    Callback<void(Status)> done;
    Stage stage = Stage::none;
  };

  // The callbacks run last, because one may add a caller.
  void respond_if(FunctionRef<bool(Caller&)> is_served, const Status& status) {
    std::vector<Caller> served;
    for (Caller& caller : std::exchange(callers_, {})) {
      (is_served(caller) ? served : callers_).push_back(std::move(caller));
    }
    for (Caller& caller : served) caller.done(status);
  }

  std::vector<Caller> callers_;
};

}  // namespace quorate::backend
