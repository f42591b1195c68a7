// Logs the configuration at start-up. The lines use etcd's words, because tools look for them and
// their fields.
#pragma once

#include "common/log/log.h"
#include "server/config/config.h"

namespace quorate::config {

enum class DataState : std::uint8_t { none, present };

// Before the configuration is checked against the machine.
void say_what_begins(const Config& config, DataState data, const Log& log);

// All settings in one line. Requires: load() has filled in the defaults.
void say_settings(const Config& config, DataState data, const Log& log);

}  // namespace quorate::config
