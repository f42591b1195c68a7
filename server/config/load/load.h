// From a command line to a checked Config and an open log.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "common/clock.h"
#include "common/log/log.h"
#include "common/log/log_sink.h"
#include "common/result.h"
#include "server/config/config.h"
#include "server/config/config_error.h"
#include "server/config/image.h"
#include "server/config/initial_cluster.h"
#include "server/config/srv_records.h"

namespace quorate::config {

// The inputs that come from the process and the machine. Tests supply their own.
struct Surroundings {
  std::vector<std::string> args;         // args[0] is the program
  std::vector<std::string> environment;  // "NAME=value"
  bool has_program_word = false;         // args[0] was the second word, as in `quorate etcd`
  std::uint64_t file_descriptors_max = 0;
  Resources resources;
  std::string host_name;
  // The machine's address on its default route (machine.h).
  std::function<Result<std::string>()> default_host;
  // True if this member ran before: its data directory then defines the cluster's members.
  std::function<bool(const MemberConfig&)> has_data;
  Container container;  // used only in the image
  // Each of these makes one DNS query, without retries.
  ResolveUrl resolve;
  LookUpService look_up_service;
};

struct Loaded {
  Config config;
  std::shared_ptr<OutputSink> sink;  // shared with every copy of the log
  Log log;                           // with the level, form and outputs that were asked for
  bool allows_plain_lines = false;   // on a terminal, beside the log
};

// Works in etcd's order: reads the flags, then the configuration file or else the environment,
// opens the log, runs the checks, and derives the defaults. Logs the settings and any warnings.
// Throws ConfigError, whose reason is either logged already or left in the error for main to print.
// Requires: `clock` outlives the log.
[[nodiscard]] Loaded load(const Surroundings& surroundings, const Clock& clock);

}  // namespace quorate::config
