// Translates the configuration into the settings of each part.
#pragma once

#include <cstddef>
#include <functional>

#include "common/log/log.h"
#include "server/config/config.h"
#include "server/datadir/open/data_dir.h"
#include "server/http/policy.h"
#include "server/net/connection_limits.h"
#include "server/replica/base/config.h"
#include "server/wal/contents.h"

namespace quorate {

[[nodiscard]] net::Limits connection_limits(const config::Config& config);
[[nodiscard]] http::Policy http_policy(const config::Config& config, const Log& log);
// The number of threads for client connections, in addition to the main thread.
[[nodiscard]] std::size_t client_threads(const config::Config& config);
[[nodiscard]] std::size_t request_bytes_max(const config::ClientLimits& limits);
[[nodiscard]] replica::Config replica_config(const config::Config& config,
                                             const wal::Identity& identity);
[[nodiscard]] datadir::Layout data_layout(const config::MemberConfig& member);
[[nodiscard]] datadir::Settings data_settings(const config::Config& config);

// Logs the usable memory and CPUs, and the budgets and threads that are in effect.
void say_budgets(const config::Config& config, const Log& log);

}  // namespace quorate
