// Changes of the members that were proposed here and whose callers wait: a handful at most.
#pragma once

#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "common/callback.h"
#include "common/ensure.h"
#include "common/id.h"
#include "common/result.h"
#include "server/membership/members.h"

namespace quorate::replica {

// Thread: main.
class PendingChanges {
 public:
  using Done = Callback<void(Result<std::vector<membership::Member>>)>;

  // `done` is called at `deadline_tick` at the latest. `id` names the present step of the change,
  // and `call` the whole change.
  void add(RequestId id, RequestId call, Done done, std::uint64_t deadline_tick) {
    const bool is_new = waiting_.emplace(id, Waiting{call, std::move(done), deadline_tick}).second;
    ENSURE(is_new);
  }
  // The id of the step that this call waits for; `call` itself if it does not wait here.
  [[nodiscard]] RequestId step_of(RequestId call) const {
    for (const auto& [id, waiting] : waiting_) {
      if (waiting.call == call) return id;
    }
    return call;
  }
  // Null if nobody waits here.
  [[nodiscard]] Done take(RequestId id) {
    const auto node = waiting_.extract(id);
    return node.empty() ? Done{} : std::move(node.mapped().done);
  }
  // Fails the callers whose deadline has passed. Their changes may still be applied.
  void expire(std::uint64_t tick, const Error& error) {
    for (auto each = waiting_.begin(); each != waiting_.end();) {
      const auto current = each++;
      if (current->second.deadline_tick <= tick) take(current->first)(error);
    }
  }
  [[nodiscard]] bool contains(RequestId id) const { return waiting_.contains(id); }
  [[nodiscard]] std::size_t size() const { return waiting_.size(); }
  void fail_all(const Error& error) {
    for (auto& [id, waiting] : std::exchange(waiting_, {})) waiting.done(error);
  }

 private:
  struct Waiting {
    RequestId call;
    Done done;
    std::uint64_t deadline_tick;
  };
  std::map<RequestId, Waiting> waiting_;
};

}  // namespace quorate::replica
