// The interfaces between a simulation and its members. A member is either a bare raft node with a
// tiny state machine, or a whole replica.
#pragma once

#include <functional>

#include "server/raft/node.h"
#include "tests/sim/network.h"
#include "tests/sim/storage/disk.h"

namespace quorate::sim {

class Member;

// The world as a member sees it.
class Host {
 public:
  virtual ~Host() = default;
  // `arrive` runs at the other member, once for each copy that gets there while that member is up.
  // Returns false if the message was lost at once.
  virtual bool send(MemberId from, MemberId to, Network::Copies copies,
                    std::function<void(Member&)> arrive) = 0;
};

// A machine with its disks. They survive a crash, the process does not.
class Member {
 public:
  virtual ~Member() = default;

  [[nodiscard]] virtual MemberId id() const = 0;
  virtual void start() = 0;
  virtual void crash() = 0;
  [[nodiscard]] bool is_up() const { return node() != nullptr; }
  virtual void tick() = 0;                      // requires: is_up()
  virtual void hear_gone(MemberId peer) = 0;    // likewise; see raft::PeerGone
  virtual void transfer_to(MemberId heir) = 0;  // likewise
  virtual void set_disk_speed(const DiskSpeed& speed) = 0;

  // For the checkers.
  [[nodiscard]] virtual const raft::Node* node() const = 0;  // null = down
  [[nodiscard]] virtual Index applied_index() const = 0;     // of the state machine; 0 when down
  [[nodiscard]] virtual raft::HardState durable_hard_state() const = 0;
  // True if the entry, or a snapshot that includes it, is on the disk.
  [[nodiscard]] virtual bool holds_durably(Index index, Term term) const = 0;
};

}  // namespace quorate::sim
