#include "ctl/v2/commands/program.h"

#include <algorithm>
#include <ostream>

#include "common/cli/respell.h"
#include "common/cli/similar_flags.h"
#include "common/text/go_text.h"
#include "ctl/shell/io/hint.h"
#include "ctl/shell/newcomer.h"
#include "ctl/shell/paths.h"
#include "ctl/shell/secrets.h"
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

Outcome<> show_help(const cli::Command& command, Invocation& invocation) {
  invocation.out << command_help(command);
  return {};
}

// The last command that a line names, and the words after its name.
struct Line {
  ParsedCommand& command;
  cli::Words words;
  Result<cli::ParsedWords> parsed;
};

Line read_line(ParsedCommand& command, const cli::Words& words) {
  auto parsed = command.parse(command.run == nullptr ? words : flags_first(command, words));
  const bool goes_on = parsed && !parsed->wants_help && !command.options.boolean("version");
  const cli::Words args = goes_on && command.run == nullptr ? parsed->positionals : cli::Words{};
  if (args.empty()) return {command, words, std::move(parsed)};
  if (args[0] == "help" || args[0] == "h") {
    return read_line(command, args.size() == 1 ? cli::Words{"-h"} : cli::Words{args[1], "-h"});
  }
  for (cli::Command* child : command.children()) {
    if (child->name() != args[0]) continue;
    return read_line(dynamic_cast<ParsedCommand&>(*child), {args.begin() + 1, args.end()});
  }
  return {command, words, std::move(parsed)};
}

// A condition of v3, of another v2 command, or of the v2 HTTP API. `name` has no leading dashes.
bool is_condition_flag(const std::string& name) {
  return name.starts_with("if-") || name.starts_with("with-") || name.starts_with("swap-with-") ||
         name.starts_with("prev-") || name == "prevExist" || name == "prevValue" ||
         name == "prevIndex";
}

// The flags with which v3 reads a backup or an earlier state. `name` has no leading dashes.
bool is_flag_of_past(const std::string& name) {
  return name == "from-file" || name == "history" || name == "identity" ||
         name == "skip-hash-check" || name == "source-wal-dir" || name == "time" || name == "rev";
}

constexpr const char* kPastAdvice =
    "v2 reads only a server's current keys. For the v2 keys of a backup, run `snapshot restore`, "
    "and start a server on the new directory.\n";

// Revision 0 is the current state.
bool names_current_revision(const cli::Words& args) {
  const cli::Words apart{"--rev", "0"};
  return std::ranges::count(args, "--rev=0") > 0 || !std::ranges::search(args, apart).empty();
}

// v2 takes an unknown flag after the key for an argument. A read drops it, and would show the
// server's keys instead of a backup's. A write is refused anyway, and this names the cause.
Outcome<> check_dropped_flags(const Line& line, std::ostream& err) {
  ParsedCommand& command = line.command;
  const cli::Words& args = command.options.words;
  // In `echo v | set k --if-absent`, the condition would become the value.
  const bool has_flag_as_value =
      args.size() == 2 && (args[1].starts_with("--if-") || args[1].starts_with("--from-file=")) &&
      std::ranges::count(line.words, "--") == 0;
  if (!has_surplus_words(command, args) && !has_flag_as_value) return {};
  for (const std::string& word : args) {
    const std::string flag = word.substr(0, word.find('='));  // never show a password
    const std::size_t dashes = flag.find_first_not_of('-');
    if (dashes != 1 && dashes != 2) continue;
    const std::string name = flag.substr(dashes);
    if (name == "context") return Failure{kExitError, "for v2, put --context before the command"};
    if (name == "dry-run") return Failure{kExitError, "v2 has no --dry-run"};
    if (is_flag_of_past(name) && !(name == "rev" && names_current_revision(args))) {
      return Failure{kExitError, "v2 has no --" + name, kPastAdvice};
    }
    if (is_condition_flag(name)) {
      return Failure{kExitError, "v2's " + command.name() + " would ignore " + go_quoted(flag),
                     "In v2, `mk` writes only a new key, and `update` only an existing one.\n"
                     "`set` takes --swap-with-value and --swap-with-index, and `rm` takes "
                     "--with-value and --with-index, before any --.\n"};
    }
    if (cli::find_go_flag(command.root(), flag)) {
      err << "Warning: " << flag << " has no effect here. For v2, put it before the command.\n";
    } else if (cli::find_go_flag(command, flag)) {
      const bool follows_dashes =
          std::ranges::find(line.words, "--") < std::ranges::find(line.words, word);
      err << "Warning: " << flag << " has no effect here. Put it before "
          << (follows_dashes ? "--" : "the arguments") << ".\n";
    } else if (dashes == 2) {
      err << "Warning: v2's " << command.name() << " does not take " << go_quoted(flag)
          << " for a flag.\n"
          << cli::suggest_flags(name, command.all_flags());
    }
  }
  return {};
}

Outcome<> run_line(const Line& line, const Options& global, Invocation& invocation) {
  const auto& [command, words, parsed] = line;
  const bool is_group = command.run == nullptr;
  if (!parsed) {  // the error goes to standard error too, where scripts look for it
    const std::string error = without_secrets_of(words, parsed.error().message);
    invocation.out << (is_group ? "Incorrect Usage. " : "Incorrect Usage: ") << error << "\n\n"
                   << command_help(command);
    Failure failure = plain_failure(kExitError, error);
    const std::string& unknown = command.unknown_flag();
    // Before the command, --time is more likely a shortened --timeout.
    const std::string similar = cli::suggest_flags(unknown, command.all_flags());
    const bool is_of_past = is_flag_of_past(unknown) && (unknown != "time" || similar.empty());
    failure.after += is_of_past ? kPastAdvice : similar;
    return failure;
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
    if (auto checked = check_dropped_flags(line, invocation.err); !checked) return checked;
    if (const Status checked =
            check_surplus_words(command, without_secrets(options.words), invocation.err);
        !checked) {
      return marked_failure(kExitError, checked.error().message);
    }
    return command.run({invocation, global, options, words});
  }
  if (options.words.empty()) return show_help(command, invocation);
  return plain_failure(kExitUnknownCommand, "No help topic for '" + options.words[0] + "'");
}

bool takes_value_below(const cli::Command& command, const std::string& word) {
  if (const auto flag = cli::find_go_flag(command, word); flag && !flag->is_bool()) return true;
  return std::ranges::any_of(command.children(), [&](const cli::Command* child) {
    return takes_value_below(*child, word);
  });
}

// The flags that people type for v3's, by mistake or from habit.
const std::map<std::string, std::string> kMistakenFor{
    {"endpoint", "--endpoints"}, {"timeout", "--command-timeout"}, {"discovery-srv", "-d"},
    {"username", "--user"},      {"output", "--write-out (-w)"},
};

bool changes_access(const cli::Command& command) {
  const std::string group = command.parent() == nullptr ? "" : command.parent()->name();
  return (group == "user" || group == "role" || group == "auth") && command.name() != "get" &&
         command.name() != "list";
}

Command root_command(const std::string& program) {
  const char* summary = "Read and change keys, members and users through etcd's v2 API.";
  return {program, summary, {}, global_flags(), nullptr, all_commands(), {}};
}

}  // namespace

Outcome<bool> selects_v2(const cli::Words& words, const cli::Command& v3_root, std::ostream& err) {
  // Most lines begin with a v3 command, and need not pay for building v2's tree.
  const bool has_global_flag = !words.empty() && words[0].starts_with('-');
  if (!has_global_flag && std::ranges::count(words, "cluster-health") == 0) return false;
  ParsedCommand root{root_command("v2")};
  const auto [command, rest, parsed] = read_line(root, words);
  // v2 would drop words of v3's `get a --prefix`, and of `-v set k v`.
  if (!parsed || has_surplus_words(command, parsed->positionals)) return false;
  const bool is_version = root.options.boolean("version") && parsed->positionals.empty();
  if (command.run == nullptr && !parsed->wants_help && !is_version) return false;
  Outcome<bool> otherwise = command.name() == "cluster-health";
  for (std::size_t i = 0; i < words.size(); ++i) {
    const auto flag = cli::find_go_flag(root, words[i]);
    if (!flag) break;
    const std::string typed = words[i].substr(0, words[i].find('='));  // never show a password
    if (!flag->is_bool() && typed == words[i]) ++i;
    if (typed == "--version" || cli::find_go_flag(v3_root, typed)) continue;
    const auto meant = kMistakenFor.find(flag->name);
    if (meant == kMistakenFor.end() || !changes_access(command) || parsed->wants_help) {
      // After a flag that may be a mistake, the line is a warning. Otherwise it is a note.
      if (root.options.text("output") == "json") mute_notes(err);
      if (meant == kMistakenFor.end() && are_notes_muted(err)) return true;
      err << "Using the v2 API, because only v2 has " << typed
          << ". Its keys and users are separate from v3's.\n";
      return true;
    }
    otherwise = Failure{kExitError, "unknown flag: " + typed,
                        "For v3, write " + meant->second + ". For v2's own users, add --v2.\n"};
  }
  return otherwise;
}

std::unique_ptr<cli::Command> make_tree() {
  return std::make_unique<ParsedCommand>(root_command("v2"));
}

bool takes_value(const std::string& word) {
  return word.find('=') == std::string::npos && takes_value_below(*make_tree(), word);
}

Outcome<> run_program(const std::string& program, const std::vector<std::string>& words,
                      Invocation& invocation) {
  ParsedCommand root{root_command(program)};
  return run_line(read_line(root, words), root.options, invocation);
}

}  // namespace quorate::ctl::v2
