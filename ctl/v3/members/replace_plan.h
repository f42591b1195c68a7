// Decides the next step of `member replace` from the cluster's state alone. So the command may be
// interrupted anywhere, and goes on when it is run again. Pure.
//
//   the old member is                               order
//   a reachable voter                               add, start, promote, catch up, move, remove
//   unreachable, or a learner                       remove, add, start, promote, catch up
//   at the name or the address of the new member    move, remove, add, start, promote, catch up
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include "common/result.h"

namespace quorate::ctl::v3 {

struct SeenMember {
  std::uint64_t id = 0;
  std::string name;                    // empty until the member has started
  std::vector<std::string> peer_urls;  // sorted
  bool is_learner = false;
  bool responds = false;  // to this command
  bool leads = false;
  bool has_caught_up = false;     // it has applied all that was committed at the look before
  bool is_unreachable = false;    // it does not respond, and the leader does not hear it either
  std::chrono::seconds uptime{};  // only check_first_run() needs it; zero if it is not known
  std::int64_t quota_bytes = 0;   // negative: none; 0: not known
  std::int64_t used_bytes = 0;
};

struct Replacement {
  std::string old_word;  // a name or an id
  std::string new_name;
  std::vector<std::string> new_urls;  // sorted; empty: the new member comes by --join
};

struct ReplaceStep {
  enum class Kind : std::uint8_t {
    add,
    await_join,
    await_start,     // of `member`, like the following
    promote,         //
    await_catch_up,  //
    move_leader,     // to `member`
    remove,          //
    done,            // `member` is the new one
    lacks_quota,     // as a voter, `member` would stop all writes
    unsafe,          // the next step would endanger the quorum
  };
  Kind kind = Kind::done;
  SeenMember member{};
  std::string why{};  // for `remove`, `lacks_quota` and `unsafe`
};

// Fails if the replacement cannot succeed, however long one waits.
[[nodiscard]] Result<ReplaceStep> next_step(const std::vector<SeenMember>& members,
                                            const Replacement& wish);

// For a command that no earlier run has begun: fails if the new member is rather an old voter that
// was named by mistake, or is the old member itself. Requires: some member is called OLD.
[[nodiscard]] Status check_first_run(const std::vector<SeenMember>& members,
                                     const Replacement& wish);

// "m3 (8e9e05c52164694d)", or only the id.
[[nodiscard]] std::string label_of(const SeenMember& member);

}  // namespace quorate::ctl::v3
