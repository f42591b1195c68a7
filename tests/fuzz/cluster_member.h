// One real replica of three, with its peer port. It has no disk, and it opens no socket.
#pragma once

#include <cstdint>
#include <memory>
#include <string_view>

#include "common/function_ref.h"
#include "server/raft/types.h"
#include "server/replica/apply/restored.h"
#include "tests/fuzz/lone_member.h"

namespace quorate::fuzz {

inline constexpr MemberId kFuzzedMember{1};  // the others are 2 and 3
inline constexpr ClusterId kFuzzedCluster{0xc1};

// In each scene the log has the entries 1 to 3 of term 2, of which two are committed.
enum class Scene : std::uint8_t {
  follower,   // of member 2, in term 2
  candidate,  // in term 3
  leader,     // in term 3, with entry 4 committed
};
inline constexpr unsigned kScenes = 3;

class ClusterMember {
 public:
  explicit ClusterMember(Scene scene);
  ~ClusterMember();

  // Delivers a message as a stream would, and runs the member until it is idle.
  void receive(raft::Message message);
  // Sends these bytes in chunks over one connection to the peer port, and then closes it.
  void serve(Protocol protocol, Reading reading, std::string_view bytes, std::size_t chunk_bytes);
  // Restores a snapshot, unless the replica refuses it.
  void restore_state(const replica::Restored& state);
  // Lets heartbeats and elections happen.
  void pass_time();

 private:
  struct Parts;
  std::unique_ptr<Parts> parts_;
};

// False if `work` breaks an invariant. Other fatal errors are allowed, such as that of a member
// whose leader contradicts its log. Here they only end `work`, not the process.
[[nodiscard]] bool keeps_invariants(FunctionRef<void()> work);

}  // namespace quorate::fuzz
