// Logs the flags that are accepted only for the sake of old command lines.
#pragma once

#include "common/log/log.h"
#include "server/config/flags/flag_set.h"

namespace quorate::config {

void warn_of_old_flags(const FlagSet& flags, const Log& log);

}  // namespace quorate::config
