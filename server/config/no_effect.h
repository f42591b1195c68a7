// The one table of settings that the server accepts for the sake of etcd's command lines and does
// not use. Every other setting has a test of its effect (tests/config/effects.txt). A setting that
// promises safety must never be listed here.
#pragma once

#include <span>
#include <string_view>

#include "common/log/log.h"
#include "server/config/flags/flag_set.h"

namespace quorate::config {

struct NoEffect {
  // Separated by blanks. Each is a flag without its dashes, a key that only configuration files
  // have ("map/key"), a feature gate, or one value of a gate ("Gate=false").
  std::string_view settings;
  std::string_view reason;
};

[[nodiscard]] std::span<const NoEffect> settings_without_effect();

// True if the table has this setting.
[[nodiscard]] bool is_without_effect(std::string_view setting);

// Warns of each setting of that table that was given, and of each setting that does nothing
// because another one is missing. Requires: `flags` has filled `config`.
void warn_of_no_effect(const FlagSet& flags, const Config& config, const Log& log);

}  // namespace quorate::config
