// Flags that write into variables, with etcdctl's types and error texts. If a flag is repeated, the
// last value wins, but a list grows.
#pragma once

#include <chrono>
#include <optional>

#include "common/cli/command.h"
#include "common/cli/similar_flags.h"

namespace quorate::ctl {

using cli::Flag;

// The variables must outlive the set. A variable's value at the time of add() is the flag's
// default.
class FlagSet {
 public:
  explicit FlagSet(cli::Command& command) : command_{command} {}
  // For a line that has no command of its own, such as an operation of `txn`.
  FlagSet() : owned_{std::make_unique<cli::Command>()}, command_{*owned_} {}

  // `name` may carry a letter: "interactive,i".
  void add(const char* name, bool& target, std::string help);
  void add(const char* name, std::string& target, std::string help);
  void add(const char* name, std::int64_t& target, std::string help);
  void add(const char* name, std::uint64_t& target, std::string help);
  void add(const char* name, std::chrono::nanoseconds& target, std::string help);
  // A time to wait, where a plain number means seconds. The target is empty without the flag.
  void add(const char* name, std::optional<std::chrono::nanoseconds>& target, std::string help);
  void add(const char* name, std::vector<std::string>& target, std::string help);

  Result<cli::ParsedWords> parse(const cli::Words& words) { return command_.parse(words); }
  // After parse() has refused an unknown flag, a line that names the similar ones, if any.
  [[nodiscard]] std::string similar_flags() const {
    return cli::suggest_flags(command_.unknown_flag(), all());
  }
  [[nodiscard]] std::vector<Flag> all() const { return command_.all_flags(); }
  [[nodiscard]] std::optional<Flag> find(const std::string& name) const {
    return command_.find_flag("--" + name);
  }

 private:
  std::unique_ptr<cli::Command> owned_;
  cli::Command& command_;
};

}  // namespace quorate::ctl
