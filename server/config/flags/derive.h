// Values that follow from others when they were not given.
#pragma once

#include <functional>

#include "common/log/log.h"
#include "common/result.h"
#include "server/config/config.h"
#include "server/config/flags/flag_set.h"

namespace quorate::config {

// Sets the default URLs, and the initial cluster of one member that follows from them.
void set_default_urls(Config& config);

enum class Source : std::uint8_t { command_line, file };

// Clears the defaults that a given setting makes wrong. --listen-client-urls clears the advertised
// client URLs (but not in a file), and discovery clears the initial cluster. Also turns the v2 API
// off if --v2-deprecation asks for that, and chooses the default compaction mode.
void drop_defaults(Config& config, const FlagSet& flags, Source source);

// Derives the memory budgets. A flag that was given keeps its value.
void fit_to(const Resources& resources, Config& config, const FlagSet& flags);

// Call after check(). Advertises the machine's address instead of localhost if the server listens
// on 0.0.0.0. Derives the initial cluster and the data directory from the member's name, and
// replaces each 0 that stands for a default.
void fill_defaults(Config& config, const std::function<Result<std::string>()>& default_host,
                   const Log& log);

}  // namespace quorate::config
