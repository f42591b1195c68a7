// The settings of --join: their checks, and the values that follow from them.
#pragma once

#include <string>

#include "common/result.h"
#include "server/config/config.h"
#include "server/config/flags/flag_set.h"

namespace quorate::config {

// With --join, one flag for peers and one for clients are enough: the member advertises the URLs
// that it listens on, or listens on those that it advertises.
void derive_join_addresses(Config& config, const FlagSet& flags);

// With --bootstrap-expect, the host name is the default of --name, and is advertised in place of
// 0.0.0.0. A container keeps its host name when it gets another address.
void use_host_name(Config& config, const std::string& host_name);

// Parses the addresses into JoinConfig::urls. Throws ConfigError for settings that contradict
// --join or need it.
void check_join(Config& config);

// Advertises `default_host` in place of 0.0.0.0, and fills in the certificate files.
void fill_join_defaults(Config& config, const Result<std::string>& default_host);

// True if the flags spell out the advertised peer URLs. False of the default, and of URLs that are
// derived from a wildcard: the default route or the host name may not be what the peers dial.
[[nodiscard]] bool has_explicit_peer_urls(const Config& config);

// The checks for a member without data. Throws ConfigError.
void check_first_join(const Config& config);

}  // namespace quorate::config
