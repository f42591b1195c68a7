// Channel options with a short backoff, because a killed server is back soon.
#pragma once

#include <chrono>
#include <string>

#include "common/grpc/channel.h"

namespace quorate::test {

inline grpc::ChannelOptions impatient_channel(const std::string& endpoint) {
  grpc::ChannelOptions out;
  out.endpoints = {endpoint};
  out.backoff_first = std::chrono::milliseconds{2};
  out.backoff_max = std::chrono::milliseconds{20};
  return out;
}

}  // namespace quorate::test
