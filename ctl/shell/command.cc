#include "ctl/shell/command.h"

#include <algorithm>
#include <cctype>
#include <ostream>

#include "common/cli/respell.h"
#include "common/text/go_text.h"
#include "common/text/spelling.h"
#include "ctl/shell/help.h"
#include "ctl/shell/invocation.h"
#include "ctl/shell/newcomer.h"

namespace quorate::ctl {
namespace {

bool needs_full_name(const cli::Command& command) {
  if (command.name() == "replace") return true;  // `member re` stays `member remove`
  return is_own_command(command);
}

// Suggests the commands for which the word is a synonym, or else what etcdctl would. Only if that
// is nothing, suggests the commands that were added later, and only close ones: `ls` and `du` are
// two edits away from every short word.
std::string suggestions(const cli::Command& above, std::string typed) {
  static constexpr std::size_t kDistanceMax = 2;
  static constexpr const char* kQuestion = "\n\nDid you mean this?\n";
  for (char& c : typed) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  std::string out;
  for (const std::string& name : commands_meant_by(above, typed)) out += '\t' + name + '\n';
  if (!out.empty()) return kQuestion + out;
  if (above.parent() == nullptr && is_only_in_v2(typed)) return {};  // not a typo
  std::string later;
  for (const cli::Command* child : above.children()) {
    const std::string& name = child->name();
    const bool is_later = needs_full_name(*child);
    const bool is_near = name.starts_with(typed) || count_typos(typed, name) ||
                         (!is_later && edit_distance(typed, name) <= kDistanceMax);
    if (is_near && name != "help") (is_later ? later : out) += '\t' + name + '\n';
  }
  if (out.empty()) out = later;
  return out.empty() ? out : kQuestion + out;
}

Failure unknown_command(const cli::Command& above, const std::string& word,
                        const std::string& advice) {
  return {kExitError,
          "unknown command " + go_quoted(word) + " for " + go_quoted(above.path()) + advice,
          "Run '" + above.path() + " --help' for usage.\n"};
}

}  // namespace

// A group gets arguments only if they are empty or follow "--".
Failure Command::wrong_args() const {
  return bad_args("wrong number of arguments; write: " + parent()->path() + ' ' + about().use);
}

Outcome<> CommandGroup::run(Invocation& invocation, const std::vector<std::string>& args) {
  if (!args.empty()) {
    return unknown_command(*this, args[0], args[0].empty() ? "" : "; put -- after the command");
  }
  invocation.out << help_page(*this);
  return {};
}

Outcome<Found> find_command(cli::Command& root, const std::vector<std::string>& words) {
  const auto [command, rest, unknown] = cli::match_command(root, words, needs_full_name);
  if (unknown.empty()) return Found{&dynamic_cast<Command&>(*command), rest};
  Failure failure = unknown_command(*command, unknown, suggestions(*command, unknown));
  if (command == &root && is_only_in_v2(unknown)) {
    failure.after += root.name() == "etcdutl"
                         ? "`quoratectl --v2` has this command.\n"
                         : "The v2 API has this command. Add --v2, or set ETCDCTL_API=2.\n";
  }
  return failure;
}

}  // namespace quorate::ctl
