// Turns away what the store has no room for: over the quota, or on a disk that is nearly full.
#pragma once

#include <cstdint>
#include <limits>
#include <vector>

#include "server/replica/core.h"
#include "server/replica/storage/backend_flusher.h"

namespace quorate::replica {

// Thread: main.
class Quota {
 public:
  Quota(const Core& core, const BackendFlusher& flusher) : core_{core}, flusher_{flusher} {}

  // For a request of version 3. `cost`: as space_cost() says.
  [[nodiscard]] bool has_space_for(std::uint64_t cost) const;
  // Checks a request of version 2 against the quota and the disk, and takes its part of the disk's
  // room. A refusal raises no alarm.
  [[nodiscard]] Status admit(const v2store::Command& request);
  // Answers it, after an alarm has told all members why.
  void refuse(Request refused, CommandDone done);
  // An alarm of any member keeps such a request out.
  [[nodiscard]] bool is_held_back(const Request& request) const;

  // What may still be added to the disk; told about once a second. When it is used up, deletes and
  // compactions go on.
  void set_disk_space(std::uint64_t bytes) { disk_space_ = bytes; }
  // Takes its part of the room. False: there is too little, and nothing is taken.
  [[nodiscard]] bool take_disk_space(std::uint64_t cost);

 private:
  [[nodiscard]] bool is_below_quota(std::int64_t stored_bytes, std::uint64_t more_bytes) const;
  [[nodiscard]] bool leaves_disk_to_version_3(std::uint64_t cost) const;

  Core core_;
  const BackendFlusher& flusher_;
  std::vector<PendingCommands::Entry> refused_;  // until the alarm is there
  std::uint64_t disk_space_ = std::numeric_limits<std::uint64_t>::max();
};

}  // namespace quorate::replica
