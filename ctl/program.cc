#include "ctl/program.h"

#include <algorithm>
#include <ostream>

#include "ctl/shell/help.h"
#include "ctl/shell/invocation.h"
#include "ctl/shell/io/paths.h"
#include "ctl/tree.h"
#include "ctl/v2/program.h"

namespace quorate::ctl {
namespace {

int report(const Failure& failure, std::ostream& err) {
  if (!failure.text.empty()) err << "Error: " << failure.text << '\n';
  err << failure.after;
  return failure.status;
}

Failure usage_failure(Command& command, std::string text) {
  return {kExitError, std::move(text), usage(command) + '\n'};
}

// True if --v2 or ETCDCTL_API=2 selects version 2 of the API. Removes --v2 from the words.
bool is_for_v2(std::vector<std::string>& words, const Invocation& invocation) {
  const auto end = std::find(words.begin(), words.end(), "--");
  const auto flag = std::find(words.begin(), end, "--v2");
  if (flag == end) return invocation.variable("ETCDCTL_API") == "2";
  words.erase(flag);
  return true;
}

}  // namespace

int run_program(const std::string& program, std::vector<std::string> words,
                const std::vector<std::string>& variables, std::ostream& out, std::ostream& err) {
  Invocation invocation{out, err, variables, {}, {}};
  if (program != kUtilityName && is_for_v2(words, invocation)) {
    const auto done = v2::run_program(program, words, invocation);
    out.flush();
    return done ? 0 : report(done.error(), err);
  }
  const auto root = make_tree(program);
  const auto found = find_command(*root, words);
  if (!found) return report(found.error(), err);
  Command& command = *found->command;
  auto parsed = command.parse(found->rest);
  if (!parsed) return report(usage_failure(command, parsed.error().message), err);
  if (parsed->wants_help) {
    out << help_page(command);
    return 0;
  }
  if (std::string wrong = command.check_args(parsed->positionals); !wrong.empty()) {
    return report(usage_failure(command, std::move(wrong)), err);
  }
  if (const auto settled = settle_paths(command, parsed->positionals, invocation); !settled) {
    return report(settled.error(), err);
  }
  invocation.separator = parsed->separator;
  const auto done = command.run(invocation, parsed->positionals);
  out.flush();
  return done ? 0 : report(done.error(), err);
}

}  // namespace quorate::ctl
