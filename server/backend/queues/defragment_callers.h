// The clients that wait for a requested defragmentation.
#pragma once

#include <algorithm>
#include <cstdint>
#include <utility>
#include <vector>

#include "common/function_ref.h"
#include "common/result.h"
#include "server/backend_port/maintenance_port.h"

namespace quorate::backend {

// Thread: main.
class DefragmentCallers {
 public:
  using RequestNumber = std::uint64_t;  // ascending from 1
  using HasTime = replica::MaintenancePort::HasTime;

  [[nodiscard]] std::size_t size() const { return callers_.size(); }
  // A request may go on after its caller has got the response.
  [[nodiscard]] bool has_open_request() const { return ended_ < last_; }

  [[nodiscard]] RequestNumber add(HasTime has_time, Callback<void(Status)> done) {
    callers_.push_back({++last_, std::move(has_time), std::move(done)});
    return last_;
  }
  // Ends this request, and all earlier ones.
  void respond(RequestNumber last, const Status& status) {
    ended_ = std::min(last, last_);
    respond_if([last](Caller& each) { return each.id <= last; }, status);
  }

  // See Scheduler::nearly_done().
  void set_nearly_done(RequestNumber last) { nearly_done_ = last; }
  void respond_to_those_without_time() {
    respond_if([this](Caller& each) { return each.id <= nearly_done_ && !each.has_time(); }, {});
  }

 private:
  struct Caller {
    RequestNumber id;
    HasTime has_time;
    Callback<void(Status)> done;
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
  RequestNumber last_ = 0;
  RequestNumber nearly_done_ = 0;
  RequestNumber ended_ = 0;
};

}  // namespace quorate::backend
