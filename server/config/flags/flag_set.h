// Fills a Config from flags and knows which were given.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "common/cli/command.h"
#include "server/config/flags/flag.h"

namespace quorate::config {

class FlagSet {
 public:
  // Requires: `config` outlives this.
  explicit FlagSet(Config& config, const std::string& program = "quorate");
  FlagSet(const FlagSet&) = delete;  // the table points into it
  FlagSet& operator=(const FlagSet&) = delete;

  // Reads a command line as Go's flag package does.
  // Throws ConfigError: for help, for a flag that is unknown, incomplete or has a bad value, and
  // for a word that is not a flag.
  void parse(const cli::Words& words);

  // Sets a flag by its name, wherever the value came from. Requires: a flag of that name.
  Status set(std::string_view name, std::string_view text);

  // True for the spelling used: --experimental-x does not set --x.
  [[nodiscard]] bool is_set(std::string_view name) const { return given_.contains(name); }

  // The names that were given, each with its last text.
  [[nodiscard]] const std::map<std::string, std::string, std::less<>>& given() const {
    return given_;
  }

  // Throws ConfigError when two spellings of one setting were given.
  void check_spellings() const;

  // Every name that can be given, old spellings included, sorted.
  [[nodiscard]] const std::map<std::string, const ServerFlag*, std::less<>>& names() const {
    return names_;
  }
  [[nodiscard]] const std::vector<ServerFlag>& table() const { return table_; }
  [[nodiscard]] const cli::Command& command() const { return command_; }

  [[nodiscard]] const std::string& config_file() const { return config_file_; }
  [[nodiscard]] bool wants_version() const { return wants_version_; }

 private:
  void declare(const std::string& name, const ServerFlag& flag);
  void check_gate(const ServerFlag& flag, const Gate& gate) const;

  cli::Command command_;
  std::string config_file_;
  bool wants_version_ = false;
  std::vector<ServerFlag> table_;
  std::map<std::string, const ServerFlag*, std::less<>> names_;
  std::map<std::string, std::string, std::less<>> given_;  // name to its last text
};

}  // namespace quorate::config
