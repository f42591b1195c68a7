#include <ostream>
#include <utility>

#include "ctl/v2/commands/commands.h"
#include "ctl/v2/keys.h"
#include "ctl/v2/printing.h"

namespace quorate::ctl::v2 {
namespace {

const FlagSpec kSortFlag{"sort", FlagSpec::Kind::boolean, "sort by key", {}};
const FlagSpec kQuorumFlag{"quorum, q",
                           FlagSpec::Kind::boolean,
                           "read through the Raft log; --quorum=false allows a stale result",
                           {}};

constexpr const char* kStaleReadAdvice =
    "A read needs a quorum. With --quorum=false, it returns a member's own data, which may be "
    "stale.\n";

std::string truth(bool value) {
  return value ? "true" : "false";
}

Outcome<KeyResponse> read_key(const Request& request, const std::string& key) {
  const auto session = Session::open(request);
  if (!session) return session.error();
  const Options& options = request.options;
  FormFields query{{"recursive", truth(options.boolean("recursive"))},
                   {"sorted", truth(options.boolean("sort"))}};
  // etcdctl always sends the parameter, but quorum=false asks for a read that may be stale.
  if (options.is_given("quorum")) query.emplace_back("quorum", truth(options.boolean("quorum")));
  return ask((*session)->cluster(),
             {.method = "GET",
              .key = key,
              .query = std::move(query),
              .form = std::nullopt,
              .advice = options.is_given("quorum") ? "" : kStaleReadAdvice},
             (*session)->until());
}

Outcome<> run_get(const Request& request) {
  if (request.words().empty()) return marked_failure(kExitError, "key required");
  const auto response = read_key(request, request.words()[0]);
  if (!response) return response.error();
  if (response->node.is_directory) {
    return plain_failure(kExitError, response->node.key + ": is a directory");
  }
  print(*response, output_form(request), request.out(), request.err());
  return {};
}

void list(const Node& node, bool marks_directories, std::ostream& out) {
  out << node.key << (node.is_directory && marks_directories ? "/\n" : "\n");
  if (!node.children) return;
  for (const Node& child : *node.children) list(child, marks_directories, out);
}

Outcome<> run_ls(const Request& request) {
  const auto response = read_key(request, request.words().empty() ? "/" : request.words()[0]);
  if (!response) return response.error();
  const std::string form = output_form(request);
  if (form != "simple") {
    print(*response, form, request.out(), request.err());
    return {};
  }
  const Node& node = response->node;
  if (!node.is_directory) request.out() << node.key << '\n';
  if (!node.children) return {};
  for (const Node& child : *node.children) {
    list(child, request.options.boolean("p"), request.out());
  }
  return {};
}

}  // namespace

Command make_get() {
  return {"get", "print the value of a key", "<key>", {kSortFlag, kQuorumFlag}, run_get, {}, {}};
}

Command make_ls() {
  return {
      "ls",
      "list the keys in a directory",
      "[key]",
      {kSortFlag,
       {"recursive, r", FlagSpec::Kind::boolean, "also list the contents of subdirectories", {}},
       {"p", FlagSpec::Kind::boolean, "end the names of directories with a slash", {}},
       kQuorumFlag},
      run_ls,
      {},
      {}};
}

}  // namespace quorate::ctl::v2
