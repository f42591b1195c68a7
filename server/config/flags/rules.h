// The ranges of the settings in flags.cc, and the conflicts between them.
#pragma once

#include "common/log/log.h"
#include "server/config/config.h"

namespace quorate::config {

// Throws ConfigError for the first rule that the settings break. Also parses --join, the cluster
// state and the TLS versions into their typed fields, and warns of the default name.
void check(Config& config, const Log& log);

}  // namespace quorate::config
