// Settings that contradict each other or the machine are refused. flags/rules.h has more checks.
#pragma once

#include "common/log/log.h"
#include "server/config/config.h"

namespace quorate::config {

// Parses LogConfig's texts into its typed fields. Throws ConfigError; an unknown level is a syntax
// error.
void check_logging(LogConfig& log);

// Runs the checks that etcd makes when it opens its ports: TLS addresses without certificates,
// addresses used twice, unknown ciphers, and an invalid retention. Also parses the retention into
// its typed fields. Throws ConfigError.
void check_start(Config& config, const Log& log);

}  // namespace quorate::config
