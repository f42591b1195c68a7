#include <csignal>
#include <ostream>
#include <unistd.h>

#include "ctl/shell/io/child.h"
#include "ctl/v2/commands/commands.h"
#include "ctl/v2/commands/exec_words.h"
#include "ctl/v2/keys.h"
#include "ctl/v2/printing.h"

namespace quorate::ctl::v2 {
namespace {

const FlagSpec kAfterFlag{"after-index", FlagSpec::Kind::number,
                          "start with the first change after this index", "0"};
const FlagSpec kRecursiveFlag{
    "recursive, r", FlagSpec::Kind::boolean, "also watch all keys below <key>", {}};

// Watches are ended with Ctrl-C, which is not a failure.
void end_well_when_interrupted() {
  std::signal(SIGINT, [](int) { ::_exit(0); });
}

Outcome<> run_watch(const Request& request) {
  if (request.words().empty()) return marked_failure(kExitError, "key required");
  const auto session = Session::open(request);
  if (!session) return session.error();
  const bool is_recursive = request.options.boolean("recursive");
  WatchPosition position{static_cast<std::uint64_t>(request.options.number("after-index"))};
  end_well_when_interrupted();
  for (;;) {
    const auto change = wait_for_change(**session, request.words()[0], is_recursive, position);
    if (!change) return change.error();
    if (change->node.is_directory) continue;
    if (is_recursive) request.out() << '[' << change->action << "] " << change->node.key << '\n';
    print(*change, output_form(request), request.out(), request.err());
    request.out().flush();
    if (!request.options.boolean("forever")) return {};
  }
}

std::vector<std::string> with_change(std::vector<std::string> variables,
                                     const KeyResponse& change) {
  set_variable(variables, "ETCD_WATCH_ACTION", change.action);
  set_variable(variables, "ETCD_WATCH_MODIFIED_INDEX", std::to_string(change.node.modified));
  set_variable(variables, "ETCD_WATCH_KEY", change.node.key);
  set_variable(variables, "ETCD_WATCH_VALUE", change.node.value);
  return variables;
}

Outcome<> run_exec_watch(const Request& request) {
  const ExecWords words = split_exec_words(request.given, request.words());
  if (words.command.empty()) return marked_failure(kExitError, "key and command to exec required");
  const auto session = Session::open(request);
  if (!session) return session.error();
  WatchPosition position{static_cast<std::uint64_t>(request.options.number("after-index"))};
  end_well_when_interrupted();
  std::vector<std::unique_ptr<Child>> children;  // they run side by side
  for (;;) {
    const auto change =
        wait_for_change(**session, words.key, request.options.boolean("recursive"), position);
    if (!change) return change.error();
    if (change->node.is_directory) {
      request.err() << "Ignored dir " << change->node.key << " change\n";
      continue;
    }
    std::erase_if(children, [](const auto& child) { return child->end().has_value(); });
    children.push_back(std::make_unique<Child>((*session)->loop(), words.command,
                                               with_change(request.invocation.variables, *change)));
    const auto& end = children.back()->end();
    if (end) return plain_failure(kExitError, end->error);  // it did not start
  }
}

}  // namespace

Command make_watch() {
  return {"watch",
          "wait for a change of a key and print it",
          "<key>",
          {{"forever, f", FlagSpec::Kind::boolean, "keep watching until interrupted", {}},
           kAfterFlag,
           kRecursiveFlag},
          run_watch,
          {},
          {}};
}

Command make_exec_watch() {
  return {"exec-watch",
          "run a program at each change of a key",
          "<key> -- <program> [args...]",
          {kAfterFlag, kRecursiveFlag},
          run_exec_watch,
          {},
          {}};
}

}  // namespace quorate::ctl::v2
