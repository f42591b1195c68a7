// A command that talks to a cluster.
#pragma once

#include "ctl/shell/command.h"
#include "ctl/v3/global_flags.h"

namespace quorate::ctl::v3 {

class Context;

class ClientCommand : public Command {
 public:
  using Command::Command;

  // Runs the command. `context` connects to the cluster.
  virtual Outcome<> run(Context& context, const std::vector<std::string>& args) = 0;
  // Requires: the root of this command's tree is a Root.
  Outcome<> run(Invocation& invocation, const std::vector<std::string>& args) final;
};

// The root of a tree of client commands. It owns the global flags.
class Root final : public CommandGroup {
 public:
  explicit Root(About about) : CommandGroup{std::move(about)} { global_flags_.declare(flags()); }

  [[nodiscard]] GlobalFlags& global_flags() { return global_flags_; }

 private:
  GlobalFlags global_flags_;
};

}  // namespace quorate::ctl::v3
