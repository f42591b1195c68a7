#include "ctl/v2/program.h"

#include <algorithm>
#include <ostream>

#include "ctl/shell/io/paths.h"
#include "ctl/v2/commands/commands.h"
#include "ctl/v2/help.h"
#include "ctl/v2/session.h"
#include "ctl/v2/version.h"

namespace quorate::ctl::v2 {
namespace {

const Flag kHelp{"help, h", Flag::Kind::boolean, "show this help", {}};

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

const Command* find_command(const std::vector<Command>& commands, const std::string& name) {
  const auto found = std::find_if(commands.begin(), commands.end(),
                                  [&](const Command& command) { return command.name == name; });
  return found == commands.end() ? nullptr : &*found;
}

bool is_help(const std::string& word) {
  return word == "help" || word == "h";
}

// Prints the error and the help on `out`. The failure repeats the error on standard error, where
// scripts look for it.
Failure usage_failure(std::ostream& out, const char* begin, const Error& error,
                      const std::string& help) {
  out << begin << error.message << "\n\n" << help;
  return plain_failure(kExitError, error.message);
}

Failure unknown_command(const std::string& name) {
  return plain_failure(kExitUnknownCommand, "No help topic for '" + name + "'");
}

// `words` are the words after the command's name.
Outcome<> run_command(const Command& command, const std::string& path, const Options& global,
                      const std::vector<std::string>& words, Invocation& invocation) {
  const bool is_group = command.run == nullptr;
  Flags flags = command.flags;
  flags.push_back(kHelp);
  auto options = parse_options(flags, is_group ? words : flags_first(flags, words));
  if (!options) {
    return usage_failure(invocation.out,
                         is_group ? "Incorrect Usage. " : "Incorrect Usage: ", options.error(),
                         command_help(path, command));
  }
  const bool wants_help = options->boolean("help") ||
                          (is_group && (options->words.empty() || is_help(options->words[0])));
  if (wants_help) {
    invocation.out << command_help(path, command);
    return {};
  }
  for (const Flag& flag : flags) {
    if (!takes_path(flag.names) || !options->is_given(flag.names)) continue;
    options->replace(flag.names, settle_path(options->text(flag.names), invocation));
  }
  if (!is_group) return command.run({invocation, global, *options, words});
  const std::string& name = options->words[0];
  const Command* child = find_command(command.children, name);
  if (child == nullptr) return unknown_command(name);
  return run_command(*child, path + ' ' + name, global,
                     {options->words.begin() + 1, options->words.end()}, invocation);
}

}  // namespace

Outcome<> run_program(const std::string& program, const std::vector<std::string>& words,
                      Invocation& invocation) {
  const std::vector<Command> commands = all_commands();
  const auto global = parse_options(global_flags(), words);
  const auto help = [&] { return program_help(program, commands, global_flags()); };
  if (!global) return usage_failure(invocation.out, "Incorrect Usage. ", global.error(), help());
  if (global->boolean("version") && !global->boolean("help")) {
    invocation.out << "etcdctl version: " << kEtcdctlVersion << "\nAPI version: 2\n";
    return {};
  }
  std::vector<std::string> rest = global->words;
  const bool asks_for_help = !rest.empty() && is_help(rest[0]);
  if (asks_for_help) rest.erase(rest.begin());
  if (rest.empty() || global->boolean("help")) {
    invocation.out << help();
    return {};
  }
  const Command* command = find_command(commands, rest[0]);
  if (command == nullptr) return unknown_command(rest[0]);
  const std::string path = program + ' ' + command->name;
  if (asks_for_help) {
    invocation.out << command_help(path, *command);
    return {};
  }
  return run_command(*command, path, *global, {rest.begin() + 1, rest.end()}, invocation);
}

}  // namespace quorate::ctl::v2
