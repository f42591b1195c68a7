// Most settings may be empty, misspelt or beside a file, and are then ignored with a warning. That
// must not switch the authentication or the encryption off.
#pragma once

#include <string>
#include <vector>

#include "common/log/log.h"
#include "server/config/flags/file.h"
#include "server/config/flags/flag_set.h"
#include "server/config/load/unread_settings.h"

namespace quorate::config {

// Checks the command line and the variables. Throws ConfigError.
void check_protection(const Config& config, const FlagSet& flags,
                      const std::vector<std::string>& environment, const Log& log);

// Checks the configuration file. Throws ConfigError.
void check_protection_in_file(const Config& config, const FlagSet& values,
                              const std::vector<IgnoredKey>& ignored);

// Returns and logs the settings that ask for a login, for certificates or for backups in vain. Only
// the bootstrap knows whether this machine is a new server, so it is the one to stop the start.
// Requires: `config` is complete.
[[nodiscard]] std::vector<IgnoredProtection> find_ignored_protection(const Config& config,
                                                                     const UnreadSettings& unread,
                                                                     const Log& log);

}  // namespace quorate::config
