#include "ctl/shell/tree_commands.h"

#include <ostream>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "ctl/shell/completion.h"
#include "ctl/shell/help.h"
#include "ctl/shell/invocation.h"

namespace quorate::ctl {
namespace {

class Completion final : public Command {
 public:
  Completion()
      : Command{
            {.use = "completion [bash|zsh|fish|powershell]",
             .summary = "Print a shell completion script",
             .description =
                 "Prints a script that makes a shell complete commands and flags. bash, zsh and\n"
                 "fish also complete keys, members and contexts.",
             .examples =
                 "  source <(quoratectl completion bash)\n"
                 "  quoratectl completion bash > /etc/bash_completion.d/quoratectl\n"
                 "  source <(quoratectl completion zsh)\n"
                 "  quoratectl completion fish > ~/.config/fish/completions/quoratectl.fish\n"
                 "  quoratectl completion powershell | Out-String | Invoke-Expression",
             .group = Group::utility}} {}

  [[nodiscard]] std::string check_args(const std::vector<std::string>& args) const override {
    for (const char* shell : {"bash", "zsh", "fish", "powershell"}) {
      if (args.size() == 1 && args[0] == shell) return {};
    }
    return "name one shell: bash, zsh, fish or powershell";
  }

  Outcome<> run(Invocation& invocation, const std::vector<std::string>& args) override {
    const std::string& shell = args[0];
    if (shell == "bash") invocation.out << bash_completion(root());
    if (shell == "zsh") invocation.out << zsh_completion(root());
    if (shell == "fish") invocation.out << fish_completion(root());
    if (shell == "powershell") invocation.out << powershell_completion(root());
    return {};
  }
};

class Help final : public Command {
 public:
  Help()
      : Command{{.use = "help [command]",
                 .summary = "Explain a command",
                 .description = "",
                 .examples = "  quoratectl help member add",
                 .group = Group::utility}} {}

  Outcome<> run(Invocation& invocation, const std::vector<std::string>& args) override {
    const auto found = find_command(root(), args);
    if (!found) {
      invocation.err << fmt::format("Unknown help topic [`{}`]\n", fmt::join(args, "` `"))
                     << usage(root());
      return {};
    }
    invocation.out << help_page(*found->command);
    return {};
  }
};

// A command that only prints a text.
class TextCommand final : public Command {
 public:
  using Text = std::function<std::string(const cli::Command& root)>;
  TextCommand(About about, Text text) : Command{std::move(about)}, text_{std::move(text)} {}

  Outcome<> run(Invocation& invocation, const std::vector<std::string>&) override {
    invocation.out << text_(root());
    return {};
  }

 private:
  Text text_;
};

}  // namespace

std::unique_ptr<Command> make_completion() {
  return std::make_unique<Completion>();
}

std::unique_ptr<Command> make_help() {
  return std::make_unique<Help>();
}

std::unique_ptr<Command> make_options() {
  const About about{.use = "options",
                    .summary = "Show the flags every command takes",
                    .description =
                        "Shows the flags that every command takes. Except in etcdutl, each has an "
                        "environment variable\n"
                        "too, such as ETCDCTL_ENDPOINTS for --endpoints.",
                    .group = Group::utility};
  return std::make_unique<TextCommand>(about, [](const cli::Command& root) {
    return "Every command takes these flags:\n\n" + flag_table(root.own_flags());
  });
}

std::unique_ptr<Command> make_version(std::string text) {
  const About about{.use = "version",
                    .summary = "Print the version and the matching etcd release",
                    .group = Group::utility};
  return std::make_unique<TextCommand>(about, [text = std::move(text)](auto&) { return text; });
}

}  // namespace quorate::ctl
