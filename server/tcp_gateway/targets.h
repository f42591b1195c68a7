// The gateway's endpoints: those of --discovery-srv, or else those of --endpoints.
#pragma once

#include <string>
#include <vector>

#include "common/log/log.h"
#include "common/sys/event_loop.h"
#include "common/sys/service_lookup.h"
#include "server/config/flags/gateway_command.h"

namespace quorate::tcp_gateway {

// Blocks, and runs the loop meanwhile. Returns at least one endpoint, or throws std::runtime_error.
[[nodiscard]] std::vector<ServiceHost> find_targets(EventLoop& loop,
                                                    const config::GatewayConfig& settings,
                                                    const Log& log);

// "host:port", with brackets around an IPv6 address.
[[nodiscard]] std::string address_of(const ServiceHost& target);

}  // namespace quorate::tcp_gateway
