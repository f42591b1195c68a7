// The configuration file: YAML, and with it JSON.
#pragma once

#include <string>
#include <vector>

#include "server/config/flags/flag_set.h"

namespace quorate::config {

// A part of the file that has no effect.
struct IgnoredKey {
  std::string key;  // "map/key"
  std::string reason;
  bool is_unknown = false;  // no setting has this name in this place
  std::string value{};      // of an unknown or repeated key; see YamlNode::flattened()
  bool is_null = false;     // a known key without a value
};

// Applies the file's settings to `flags`. Keys are flag names in any letter case; some lie in maps
// (client-transport-security, ..). Durations are numbers of nanoseconds or texts ("10s"). Null
// values are skipped. Throws ConfigError: the file cannot be read, is not valid YAML, or has a
// value of the wrong kind.
[[nodiscard]] std::vector<IgnoredKey> apply_file(FlagSet& flags, const std::string& path);

}  // namespace quorate::config
