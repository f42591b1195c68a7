// The commands of v3. Each has a name, flags, a help text and an action.
#pragma once

#include "ctl/shell/failure.h"
#include "ctl/shell/flag_set.h"

namespace quorate::ctl {

using cli::About;
struct Invocation;

// The headings under which the main help page lists the commands.
struct Group {
  static constexpr const char* none = "";
  static constexpr const char* key_value = "Key-value commands";
  static constexpr const char* maintenance = "Cluster maintenance commands";
  static constexpr const char* concurrency = "Concurrency commands";
  static constexpr const char* auth = "Authentication commands";
  static constexpr const char* utility = "Utility commands";
};

class Command : public cli::Command {
 public:
  explicit Command(About about) : cli::Command{std::move(about)} {}

  // `args` are the words that are neither the command's name nor flags.
  virtual Outcome<> run(Invocation& invocation, const std::vector<std::string>& args) = 0;
  // Returns the usage error if the number or kind of `args` is wrong, else an empty string.
  [[nodiscard]] virtual std::string check_args(const std::vector<std::string>&) const { return {}; }

  // The error for too few or too many arguments. It shows how to write the command.
  [[nodiscard]] Failure wrong_args() const;

  FlagSet& flags() { return flags_; }  // its subcommands take them too

 private:
  FlagSet flags_{*this};
};

// A command that only has subcommands. Called by itself, it shows its help.
class CommandGroup : public Command {
 public:
  using Command::Command;
  Outcome<> run(Invocation& invocation, const std::vector<std::string>& args) final;
};

// The command that `words` name, and the remaining words. An unknown command is a failure that
// suggests similar names. etcdctl shows a help page and exits with 0 instead, which a backup script
// would mistake for a successful backup. Requires: all commands below `root` are ctl::Commands.
struct Found {
  Command* command = nullptr;
  std::vector<std::string> rest;
};
Outcome<Found> find_command(cli::Command& root, const std::vector<std::string>& words);

}  // namespace quorate::ctl
