// Warns of settings that have no effect.
#pragma once

#include <span>
#include <string_view>

#include "common/log/log.h"
#include "server/config/flags/flag_set.h"
#include "server/config/no_effect_table.h"

namespace quorate::config {

[[nodiscard]] std::span<const NoEffect> settings_without_effect();

// True if the table has this setting.
[[nodiscard]] bool is_without_effect(std::string_view setting);
// The reason in the table. Empty if the setting has an effect.
[[nodiscard]] std::string_view why_without_effect(std::string_view setting);

// Warns of each setting of kNoEffect that was given, and of each setting that does nothing
// because another one is missing. Requires: `flags` has filled `config`.
void warn_of_no_effect(const FlagSet& flags, const Config& config, const Log& log);

}  // namespace quorate::config
