#include "ctl/completion/candidates.h"

#include <algorithm>
#include <optional>
#include <ostream>

#include <fmt/format.h>

#include "common/text/printable.h"
#include "common/text/utf8.h"
#include "ctl/browse/read/cursor.h"
#include "ctl/browse/read/store.h"
#include "ctl/completion/typed_line.h"
#include "ctl/contexts/context_file.h"
#include "ctl/shell/io/input_file.h"
#include "ctl/shell/paths.h"
#include "ctl/v3/client/key_range.h"
#include "ctl/v3/client_command.h"
#include "ctl/v3/context.h"

namespace quorate::ctl::completion {
namespace {

using Words = std::vector<std::string>;
using Steady = std::chrono::steady_clock;

constexpr std::chrono::seconds kTimeout{1};
constexpr std::size_t kCandidatesMax = 500;
constexpr const char* kContextFlag = "--context=";

bool is_all_printable(std::string_view text) {
  for (; !text.empty(); text.remove_prefix(utf8_length(text))) {
    if (utf8_length(text) == 0 || !is_printable(utf8_character(text))) return false;
  }
  return true;
}

// The keys and folders that begin with `typed`, up to the next slash. If there are more, `typed`
// itself is among them. Otherwise the shell would insert what only the first ones have in common.
Words keys_after(const std::string& typed, v3::Client& client) {
  const auto deadline = Steady::now() + kTimeout;
  browse::Store store{client, kTimeout};
  browse::View view{store};
  browse::Cursor cursor{view, typed, browse::Content::names, browse::Folding::allowed};
  Words found;
  while (found.size() < kCandidatesMax && Steady::now() < deadline) {
    const auto entry = cursor.peek();
    if (!entry) break;
    if (*entry == nullptr) return found;
    const std::string key = (*entry)->key;
    const auto slash = key.find('/', typed.size());
    if (slash == std::string::npos) {
      found.push_back(key);
      cursor.pop();
    } else {
      found.push_back(key.substr(0, slash + 1));
      cursor.skip_to(v3::prefix_end(found.back()));
    }
  }
  if (!found.empty()) found.push_back(typed);
  return found;
}

// Names, and the ids of members without a name or if the word begins like one.
Words members_after(const std::string& typed, v3::Client& client) {
  const auto list = client.call(rpc::kMemberList, {}, Steady::now() + kTimeout);
  Words found;
  if (!list) return found;
  for (const etcdserverpb::Member& member : list->members()) {
    const bool has_name = !member.name().empty() && member.name().starts_with(typed);
    found.push_back(has_name ? member.name() : fmt::format("{:x}", member.id()));
  }
  return found;
}

Words ask_server(Command& command, const Invocation& invocation, const std::string& typed,
                 Words (*ask)(const std::string&, v3::Client&)) {
  std::ostream nowhere{nullptr};
  Invocation silent{nowhere, nowhere, invocation.variables, {}, {}};
  Words no_args;
  if (!settle_paths(command, no_args, silent)) return {};
  v3::GlobalFlags& flags = dynamic_cast<v3::Root&>(command.root()).global_flags();
  flags.command_timeout = kTimeout;  // of the lookup in DNS
  v3::Context context{silent, flags, command};
  auto config = context.client_config();
  if (!config) return {};
  config->dial_timeout = kTimeout;
  // --endpoints may stand to the right of the cursor, and then the login is for another server.
  const bool are_named =
      context.is_set("endpoints") || config->endpoints != flags.endpoints;  // by --discovery-srv
  if (!are_named) config->login = {};
  const auto client = v3::Client::make_quiet(context.loop(), *config);
  return client ? ask(typed, **client) : Words{};
}

Words context_names(const std::string& prefix, const Invocation& invocation) {
  const auto file = contexts::ContextFile::read(invocation);
  Words names = file ? file->names() : Words{};
  for (std::string& name : names) name.insert(0, prefix);
  return names;
}

// Returns nothing if the word at the cursor is not a key, a member or a context.
std::optional<Words> candidates_for(Command& root, const TypedLine& line,
                                    const Invocation& invocation) {
  if (line.words.empty()) return {};
  if (root.find_flag("--context") && std::ranges::count(line.words, "--") == 0) {
    if (line.words.back() == "--context") return context_names("", invocation);
    if (line.current.starts_with(kContextFlag)) return context_names(kContextFlag, invocation);
  }
  if (line.current.starts_with('-')) return {};
  const auto found = find_command(root, {line.words.begin() + 1, line.words.end()});
  if (!found) return {};
  const auto parsed = found->command->parse(found->rest);  // fails before a flag's value
  if (!parsed) return {};
  const cli::Argument kind = found->command->about().argument(parsed->positionals.size());
  if (kind == cli::Argument::context) return context_names("", invocation);
  const bool is_member = kind == cli::Argument::member;
  const bool is_key = kind == cli::Argument::key;
  const bool is_v3 = dynamic_cast<v3::ClientCommand*>(found->command) != nullptr &&
                     invocation.variable("ETCDCTL_API") != "2";
  if (!is_v3 || (!is_member && !is_key)) return {};
  if (line.has_expansion) return Words{};
  return ask_server(*found->command, invocation, line.current,
                    is_member ? members_after : keys_after);
}

}  // namespace

bool print_candidates(Command& root, const std::string& shell, Invocation& invocation) {
  const auto input = read_standard_input(kInputBytesMax);
  if (!input) return false;
  const TypedLine line = read_typed_line(*input);
  const auto words = candidates_for(root, line, invocation);
  if (!words) return false;
  if (line.has_expansion) return true;
  for (const std::string& word : *words) {
    // The shell shows candidates as they are, and the command would take "--prefix" for a flag.
    const bool is_new_flag = word.starts_with('-') && line.current.empty();
    if (!word.starts_with(line.current) || !is_all_printable(word) || is_new_flag) continue;
    const auto text = shell == "bash" ? continuation(line, word.substr(line.current.size())) : word;
    if (text) invocation.out << *text << '\n';
  }
  return true;
}

}  // namespace quorate::ctl::completion
