// Calls load() with a fake host and captures standard error.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "server/config/load/load.h"
#include "server/config/start_lines.h"

namespace quorate::config {

struct Tried {
  std::optional<Config> config;
  std::optional<ConfigError> error;  // set if `config` is not
  std::vector<std::string> log;      // what went to standard error
};

// A member with data does not look at --initial-cluster any more.
Tried try_load(const std::vector<std::string>& args,
               const std::vector<std::string>& environment = {},
               DataState data = DataState::present, const Resources& resources = {});

// True if a warning of the log has this text.
bool warns(const Tried& tried, const std::string& text);

// Returns the Config of a valid command line. Throws if the command line is refused.
Config loaded(const std::vector<std::string>& args,
              const std::vector<std::string>& environment = {});

}  // namespace quorate::config
