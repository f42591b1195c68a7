// The default schedule of a cluster, and the deviations from it.
//
// The schedule is fair. It takes the first of these steps that is possible:
//   1. A member completes a write, applies entries, or completes a fetch.
//   2. The oldest message or report arrives.
//   3. The delayed messages return to the network.
// Otherwise the cluster is at rest. It is stable if a leader has committed its whole log, and its
// reachable followers have applied that log.
//   4. The leader of a stable cluster gets a proposal, once after each deviation or healing.
//   5. The lasting faults heal if the cluster is stable. If they may have cost the quorum, they
//      also heal after two election timeouts.
//   6. A stable cluster without faults ends the run. In any other, all members tick.
//
// As the transport does, a member drops what a member sends after its removal.
//
// A stable leader without faults may begin a handover: it transfers the leadership, removes itself,
// or is isolated. The next leader must then be elected without a random election timeout, and in
// the first two cases before the shortest one. keeps_handover() names the further deviations that
// do not excuse a timeout.
#pragma once

#include <array>
#include <cstdint>
#include <iosfwd>
#include <string>
#include <string_view>
#include <vector>

#include "tests/sim/explorer/memo.h"

namespace quorate::sim::explorer {

inline constexpr std::array<std::string_view, 5> kStarts{"voters", "learner", "founding", "plain",
                                                         "restored"};
inline constexpr unsigned kMembers = 4;  // the last one runs only once a change names it

// An input on its way to a member.
struct Task {
  Number input : 28 = 0;
  Number member : 3 = 0;
  Number is_held : 1 = 0;  // it waits for the healing
};

struct Handover {
  enum class Kind : std::uint8_t { none, transfer, removal, silence };

  Kind kind = Kind::none;
  std::uint8_t leader = 0;  // the old one
  std::uint8_t term = 0;    // its term
  std::uint8_t ticks = 0;
};

// A state of the cluster. It has no padding, so its bytes can be hashed.
struct World {
  [[nodiscard]] std::uint64_t fingerprint() const;

  std::array<Number, kMembers + 1> machines{};  // by member
  Number history = 0;
  std::array<Task, 3> late{};                 // the delayed and the held messages
  std::array<std::uint8_t, 2> read_floors{};  // the commit index when each read began
  std::uint8_t reads = 0;
  std::uint8_t changes = 0;
  std::uint8_t outage_ticks = 0;
  bool needs_proposal = true;
  Members running = 0;
  Members isolated = 0, stopped = 0, slow_disks = 0, slow_applies = 0;  // the lasting faults
  Members hesitant = 0;  // these may not campaign in their next tick
  std::array<std::uint8_t, 3> unused{};
  Handover handover{};
  std::uint8_t size = 0;
  std::array<Task, 50> queue{};
};

// Steps of different members commute. So a deviation concerns the member that has just taken a
// step, or a message of that step. At rest, it concerns any member.
struct Focus {
  Members members = 0;
  std::uint8_t messages = 0;  // so many at the end of the queue
  bool is_milestone = false;  // at rest, or after a change of a role, a term or a commit index
};

struct Deviation {
  enum class Kind : std::uint8_t {
    input,  // `member` gets `input`
    isolate,
    stop,  // the member crashes, its peers notice, and it stays down
    slow_disk,
    slow_apply,
    hesitate,
    heal,
    // `member` is the message's place in the queue.
    lose,
    bounce,  // the sender hears of the loss
    delay,
    hold,
    duplicate,
  };

  Kind kind = Kind::input;
  std::uint8_t member = 0;
  Number input = 0;
};

// All functions throw Failure if a check fails.
class Schedule {
 public:
  // Requires: `start` is one of kStarts. With `trace`, each step prints a line.
  explicit Schedule(std::string_view start, std::ostream* trace = nullptr);

  [[nodiscard]] const World& first() const { return first_; }
  [[nodiscard]] bool is_at_rest(const World& world) const;
  // Takes the default step. Returns false at the end of the run.
  [[nodiscard]] bool advance(World& world, Focus& focus);
  void list_deviations(const World& world, Focus focus, std::vector<Deviation>& list) const;
  void deviate(World& world, Focus& focus, const Deviation& deviation);

  [[nodiscard]] std::string_view name_of(const Deviation& deviation) const;
  [[nodiscard]] std::string to_text(const Deviation& deviation) const;  // one word: "transfer:1:2"
  void dump(const World& world, std::ostream& out);
  [[nodiscard]] std::size_t machine_count() const { return memo_.machine_count(); }

 private:
  [[nodiscard]] const Summary& summary(const World& world, unsigned member) const {
    return memo_.summary(world.machines[member]);
  }
  [[nodiscard]] Task next_chore(const World& world) const;
  [[nodiscard]] unsigned stable_leader(const World& world) const;
  [[nodiscard]] bool may_lack_quorum(const World& world) const;
  [[nodiscard]] bool leave_rest(World& world, Focus& focus);
  void tick_all(World& world);
  [[nodiscard]] Handover handover_begun_by(const World& world, const Deviation& deviation) const;
  [[nodiscard]] bool keeps_handover(const World& world, const Deviation& deviation) const;
  void check_handover(World& world, unsigned member) const;
  void list_for_member(const World& world, std::uint8_t member, std::vector<Deviation>& list) const;
  void deviate_message(World& world, Focus& focus, const Deviation& deviation);
  void run(World& world, Focus& focus, Task task);
  void post(World& world, Task task);
  void report_loss(World& world, Task task, bool is_noticed);
  void post_again(World& world);
  void heal(World& world);

  Memo memo_;
  World first_;
  bool has_failover_;
  Term first_term_;  // no member leads in an earlier one
  std::ostream* trace_;
};

}  // namespace quorate::sim::explorer
