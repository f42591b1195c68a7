// The tree of commands. Each command has a name, flags, a help text and an action.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "ctl/shell/failure.h"
#include "ctl/shell/flag_set.h"

namespace quorate::ctl {

struct Invocation;

// The heading under which the main help page lists a command.
enum class Group : std::uint8_t { none, key_value, maintenance, concurrency, auth, utility };

// A command's help texts. `use` begins with its name: "get [options] <key> [range_end]".
struct About {
  std::string use;
  std::string summary;      // one line
  std::string description;  // replaces the summary on the command's own page; may be empty
  std::string examples;     // indented by two blanks; may be empty
  Group group = Group::none;
};

class Command {
 public:
  explicit Command(About about) : about_{std::move(about)} {}
  virtual ~Command() = default;
  Command(const Command&) = delete;
  Command& operator=(const Command&) = delete;

  // `args` are the words that are neither the command's name nor flags.
  virtual Outcome<> run(Invocation& invocation, const std::vector<std::string>& args) = 0;
  [[nodiscard]] virtual bool is_runnable() const { return true; }
  // Returns the usage error if the number or kind of `args` is wrong, else an empty string.
  [[nodiscard]] virtual std::string check_args(const std::vector<std::string>&) const { return {}; }

  [[nodiscard]] const About& about() const { return about_; }
  [[nodiscard]] std::string_view name() const;
  [[nodiscard]] std::string path() const;  // "etcdctl member list"
  [[nodiscard]] Command* parent() const { return parent_; }
  [[nodiscard]] Command& root();
  [[nodiscard]] const std::vector<std::unique_ptr<Command>>& children() const { return children_; }
  void add(std::unique_ptr<Command> child);

  FlagSet& flags() { return flags_; }          // of this command alone
  FlagSet& shared_flags() { return shared_; }  // of this command and all below it
  [[nodiscard]] FlagSets inherited_flags();    // the shared flags of the commands above
  [[nodiscard]] FlagSets all_flags();          // every flag that this command accepts

 private:
  About about_;
  Command* parent_ = nullptr;
  std::vector<std::unique_ptr<Command>> children_;
  FlagSet flags_;
  FlagSet shared_;
};

// A command that only has subcommands. Called by itself, it shows its help.
class CommandGroup final : public Command {
 public:
  using Command::Command;
  Outcome<> run(Invocation&, const std::vector<std::string>&) override {
    return boost::system::in_place_value;
  }
  [[nodiscard]] bool is_runnable() const override { return false; }
};

// The command that `words` name, and the remaining words. A name may be shortened as long as it
// fits only one command, and flags may stand between names. An unknown command is a failure that
// suggests similar names. etcdctl shows a help page and exits with 0 instead, which a backup script
// would mistake for a successful backup.
struct Found {
  Command* command = nullptr;
  std::vector<std::string> rest;
};
Outcome<Found> find_command(Command& root, const std::vector<std::string>& words);

}  // namespace quorate::ctl
