#include "ctl/shell/command.h"

#include <cctype>
#include <ostream>

#include "common/cli/respell.h"
#include "common/text/go_text.h"
#include "ctl/shell/help.h"
#include "ctl/shell/invocation.h"

namespace quorate::ctl {
namespace {

std::string suggestions(const cli::Command& above, std::string typed) {
  static constexpr std::size_t kDistanceMax = 2;
  for (char& c : typed) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  std::string out;
  for (const cli::Command* child : above.children()) {
    const std::string& name = child->name();
    const bool is_near = cli::edit_distance(typed, name) <= kDistanceMax || name.starts_with(typed);
    if (is_near && name != "help") out += '\t' + name + '\n';
  }
  return out.empty() ? out : "\n\nDid you mean this?\n" + out;
}

}  // namespace

Outcome<> CommandGroup::run(Invocation& invocation, const std::vector<std::string>&) {
  invocation.out << help_page(*this);
  return {};
}

Outcome<Found> find_command(cli::Command& root, const std::vector<std::string>& words) {
  const auto [command, rest, unknown] = cli::match_command(root, words);
  if (unknown.empty()) return Found{&dynamic_cast<Command&>(*command), rest};
  return Failure{kExitError,
                 "unknown command " + go_quoted(unknown) + " for " + go_quoted(command->path()) +
                     suggestions(*command, unknown),
                 "Run '" + command->path() + " --help' for usage.\n"};
}

}  // namespace quorate::ctl
