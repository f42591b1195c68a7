// The alarms in a member's status. Unlike the call Alarm, the call Status needs no quorum.
#pragma once

#include <string>
#include <vector>

#include "proto/rpc.pb.h"

namespace quorate::ctl::v3 {

// "NOSPACE" or "CORRUPT", once for each member that has the alarm.
[[nodiscard]] inline std::vector<std::string> alarms_in(
    const etcdserverpb::StatusResponse& status) {
  std::vector<std::string> alarms;
  for (const std::string& error : status.errors()) {
    for (const char* alarm : {"NOSPACE", "CORRUPT"}) {
      if (error.find(alarm) != std::string::npos) alarms.emplace_back(alarm);
    }
  }
  return alarms;
}

}  // namespace quorate::ctl::v3
