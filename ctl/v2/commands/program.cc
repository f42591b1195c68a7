#include "ctl/v2/commands/program.h"

#include <algorithm>
#include <ostream>

#include "common/cli/respell.h"
#include "ctl/shell/newcomer.h"
#include "ctl/shell/paths.h"
#include "ctl/v2/commands/commands.h"
#include "ctl/v2/help.h"
#include "ctl/v2/session.h"
#include "ctl/v2/version.h"

namespace quorate::ctl::v2 {
namespace {

std::vector<Command> all_commands() {
  return {make_backup(), make_cluster_health(),
          make_mk(),     make_mkdir(),
          make_rm(),     make_rmdir(),
          make_get(),    make_ls(),
          make_set(),    make_setdir(),
          make_update(), make_updatedir(),
          make_watch(),  make_exec_watch(),
          make_member(), make_user(),
          make_role(),   make_auth()};
}

// A Command in the parser's tree.
struct ParsedCommand : cli::Command {
  explicit ParsedCommand(const v2::Command& command)
      : cli::Command{{command.name + ' ' + command.arguments, command.summary, command.description},
                     cli::Syntax::flag},
        run{command.run} {
    options.declare(*this, command.flags);
    for (const v2::Command& child : command.children) add(std::make_unique<ParsedCommand>(child));
  }

  decltype(v2::Command::run) run;
  Options options;
};

bool is_help(const std::string& word) {
  return word == "help" || word == "h";
}

Outcome<> show_help(const cli::Command& command, Invocation& invocation) {
  invocation.out << command_help(command);
  return {};
}

// `words` are the words after the command's name.
Outcome<> run_command(ParsedCommand& command, const Options& global,
                      const std::vector<std::string>& words, Invocation& invocation) {
  const bool is_group = command.run == nullptr;
  const auto parsed = command.parse(is_group ? words : flags_first(command, words));
  if (!parsed) {  // the error goes to standard error too, where scripts look for it
    invocation.out << (is_group ? "Incorrect Usage. " : "Incorrect Usage: ")
                   << parsed.error().message << "\n\n"
                   << command_help(command);
    return plain_failure(kExitError, parsed.error().message);
  }
  if (parsed->wants_help) return show_help(command, invocation);
  if (global.boolean("version")) {
    invocation.out << "etcdctl version: " << kEtcdctlVersion << "\nAPI version: 2\n";
    return {};
  }
  Options& options = command.options;
  options.words = parsed->positionals;
  if (!is_group) {
    for (const cli::Flag& flag : command.own_flags()) {
      if (!flag.was_given || !takes_path(flag.name)) continue;
      options.replace(flag.name, settle_path(options.text(flag.name), invocation));
    }
    warn_of_ignored_words(command, options.words, invocation.err);
    return command.run({invocation, global, options, words});
  }
  auto name = options.words.begin();
  const auto end = options.words.end();
  const bool asks_for_help = name != end && is_help(*name);
  if (asks_for_help) ++name;
  if (name == end) return show_help(command, invocation);
  for (cli::Command* child : command.children()) {
    if (child->name() != *name) continue;
    if (asks_for_help) return show_help(*child, invocation);
    return run_command(dynamic_cast<ParsedCommand&>(*child), global, {name + 1, end}, invocation);
  }
  return plain_failure(kExitUnknownCommand, "No help topic for '" + *name + "'");
}

bool takes_value_below(const cli::Command& command, const std::string& word) {
  if (const auto flag = cli::find_go_flag(command, word); flag && !flag->is_bool()) return true;
  return std::ranges::any_of(command.children(), [&](const cli::Command* child) {
    return takes_value_below(*child, word);
  });
}

// Stricter than run_command(), which ignores the last word of v3's `get a --prefix` and `get a z`.
bool is_valid_line(ParsedCommand& command, const std::vector<std::string>& words) {
  const bool is_group = command.run == nullptr;
  const auto parsed = command.parse(is_group ? words : flags_first(command, words));
  if (!parsed) return false;
  const cli::Words& args = parsed->positionals;
  if (parsed->wants_help) return true;
  if (command.options.boolean("version")) return args.empty();  // `-v put k v` would do nothing
  if (!is_group) {
    const bool may_have_v3_flag =
        !is_only_in_v2(command.name()) || command.parent() != &command.root();
    const auto is_flag = [](const std::string& word) { return word.starts_with('-'); };
    return !ignores_words(command, args) &&
           !(may_have_v3_flag && std::ranges::any_of(args, is_flag));
  }
  if (args.empty()) return false;
  for (cli::Command* child : command.children()) {
    if (child->name() != args[0]) continue;
    return is_valid_line(dynamic_cast<ParsedCommand&>(*child), {args.begin() + 1, args.end()});
  }
  return is_help(args[0]);
}

Command root_command(const std::string& program) {
  const char* summary = "Read and change keys, members and users through etcd's v2 API.";
  return {program, summary, {}, global_flags(), nullptr, all_commands(), {}};
}

}  // namespace

std::string selecting_word(const std::vector<std::string>& words, const cli::Command& v3_root) {
  ParsedCommand root{root_command("v2")};
  if (!is_valid_line(root, words)) return {};
  for (std::size_t i = 0; i < words.size(); ++i) {
    const std::string& word = words[i];
    const auto flag = cli::find_go_flag(root, word);
    if (!flag) return word == "cluster-health" ? word : "";
    std::string name = word.substr(0, word.find('='));  // the value may be a password
    if (name != "--version" && !cli::find_go_flag(v3_root, name)) return name;
    if (!flag->is_bool() && name == word) ++i;
  }
  return {};
}

bool takes_value(const std::string& word) {
  const ParsedCommand root{root_command("v2")};
  return word.find('=') == std::string::npos && takes_value_below(root, word);
}

Outcome<> run_program(const std::string& program, const std::vector<std::string>& words,
                      Invocation& invocation) {
  ParsedCommand root{root_command(program)};
  return run_command(root, root.options, words, invocation);
}

}  // namespace quorate::ctl::v2
