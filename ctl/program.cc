#include "ctl/program.h"

#include <algorithm>
#include <array>
#include <iostream>
#include <optional>
#include <span>
#include <unistd.h>

#include "common/cli/similar_flags.h"
#include "common/text/go_text.h"
#include "ctl/completion/candidates.h"
#include "ctl/offline/saved_snapshots.h"
#include "ctl/shell/backup_words.h"
#include "ctl/shell/completion.h"
#include "ctl/shell/help.h"
#include "ctl/shell/invocation.h"
#include "ctl/shell/io/hint.h"
#include "ctl/shell/io/terminal.h"
#include "ctl/shell/newcomer.h"
#include "ctl/shell/paths.h"
#include "ctl/shell/secrets.h"
#include "ctl/shell/text/go_number.h"
#include "ctl/tree.h"
#include "ctl/v2/commands/program.h"
#include "ctl/v3/next_step.h"

namespace quorate::ctl {
namespace {

constexpr const char* kLateFlagText = " follows --, so it is not a flag. Put it before --";

int report(const Failure& failure, std::ostream& err) {
  if (!failure.text.empty()) err << "Error: " << failure.text << '\n';
  err << failure.after;
  // Scripts match etcdctl's errors, so only a person gets advice. A v2 error is all in `after`.
  if (is_terminal(STDERR_FILENO)) {
    if (!failure.advice.empty()) err << failure.advice << '\n';
    err << v3::next_step_after(failure.text.empty() ? failure.after : failure.text);
  }
  return failure.status;
}

Failure usage_failure(Command& command, std::string text) {
  return {kExitError, std::move(text), usage(command) + '\n'};
}

// The usage would push the suggestion off the screen.
Failure flag_failure(Command& command, std::string text) {
  // For `diff --time`, the command's own flags are meant, and not the global --keepalive-time.
  const std::string& name = command.unknown_flag();
  const std::vector<Flag> own = command.own_flags();
  const bool is_own =
      std::ranges::any_of(own, [&](const Flag& flag) { return flag.name.ends_with('-' + name); });
  const std::string similar = name == "time" && !is_own
                                  ? cli::suggest_flags("since", own)
                                  : cli::suggest_flags(name, is_own ? own : command.all_flags());
  if (similar.empty()) return usage_failure(command, std::move(text));
  return {kExitError, std::move(text),
          similar + "Run '" + command.path() + " --help' for usage.\n"};
}

// No flag makes a command read the keys of a folder of `snapshot save`, so this error replaces any
// other, such as the request for a time.
Failure with_newest_snapshot(Failure failure, const Command& command,
                             const std::vector<std::string>& words,
                             const std::vector<std::string>& args) {
  const std::string folder = backup_named_by(command, args);
  const bool lists_files = !command.find_flag("--from-file") && args.size() == 1 &&
                           (command.name() == "ls" || command.name() == "status");
  if (folder.empty() || lists_files) return failure;
  const auto newest = offline::newest_saved_snapshot(folder);
  if (!newest) return failure;
  failure.text = folder + " holds single snapshots, so name one of them. For the newest, run:";
  failure.after = command_for_snapshot(command, words, newest->file);
  if (!newest->warning.empty()) failure.after += "Warning: " + newest->warning + ".\n";
  return failure;
}

// True if the last of `words` is a flag whose value is the next word.
bool ends_before_value(Command& root, const std::vector<std::string>& words, bool is_v2) {
  const std::string last = words.empty() ? "" : words.back();
  if (!last.starts_with('-') || last.find('=') != std::string::npos) return false;
  if (!is_v2) {
    const auto found = find_command(root, words);
    if (const auto flag = (found ? *found->command : root).find_flag(last)) return !flag->is_bool();
  }
  return v2::takes_value(last);
}

// A negative lease ID looks like a flag, so this moves it behind "--". As it is printed, it begins
// with a digit or fills 16 columns, which tells it from -d.
std::vector<std::string> with_lease_id_last(const Command& command,
                                            std::vector<std::string> words) {
  if (command.about().argument(0) != cli::Argument::lease_id) return words;
  std::vector<std::string> ids;
  for (auto word = words.begin(); word != words.end() && *word != "--";) {
    const bool has_dash = word->starts_with('-');
    if (has_dash && parse_int(*word, 16) &&
        (parse_int(word->substr(0, 2), 10) || word->size() == 16)) {
      ids.push_back(std::move(*word));
      word = words.erase(word);
      continue;
    }
    const auto flag = has_dash ? command.find_flag(*word) : std::nullopt;
    if (++word != words.end() && flag && !flag->is_bool()) ++word;  // the flag's value
  }
  if (!ids.empty() && std::ranges::count(words, "--") == 0) words.emplace_back("--");
  words.insert(words.end(), ids.begin(), ids.end());
  return words;
}

// In `--prefix true`, the second word is an argument, which may be why the command has failed.
Failure with_boolean_advice(Failure failure, const Command& command,
                            const std::vector<std::string>& words) {
  if (!is_terminal(STDERR_FILENO)) return failure;
  for (std::size_t i = 1; i < words.size() && words[i - 1] != "--"; ++i) {
    if (words[i] != "true" && words[i] != "false") continue;
    const auto flag =
        words[i - 1].starts_with("--") ? command.find_flag(words[i - 1]) : std::nullopt;
    if (!flag || !flag->is_bool()) continue;
    failure.after +=
        "A boolean flag takes its value after =, as in " + words[i - 1] + '=' + words[i] + ".\n";
  }
  return failure;
}

// Flags may follow the arguments, as in etcdctl. But `lock L az vm start --no-wait` must not run
// the command without its flag, and `lock L df -h` must not print our help and exit with 0.
// Only etcdctl's own flags are taken from there, with a warning if other programs have them too.
Outcome<> check_locked_command(const Command& command, const std::vector<std::string>& words,
                               const std::vector<std::string>& args, std::ostream& err) {
  static constexpr auto kRefused = std::to_array<std::string_view>(
      {"--wait", "--no-wait", "--terminate", "--stdin", "--context", "--password-file", "-h"});
  static constexpr auto kAmbiguous = std::to_array<std::string_view>(
      {"--cacert", "--cert", "--debug", "--hex", "--key", "--password", "--user", "-w"});
  static constexpr const char* kAdvice =
      "If it is for lock, put it before the command. Otherwise put -- before the command";
  if (command.name() != "lock" || args.size() < 2) return {};
  const auto end = std::ranges::find(words, "--");
  const auto lock = std::find(words.begin(), end, args[0]);
  for (auto word = std::find(lock == end ? end : lock + 1, end, args[1]); word != end; ++word) {
    const std::string flag = word->substr(0, word->starts_with("--") ? word->find('=') : 2);
    if (std::ranges::count(kRefused, flag) > 0) {
      return bad_args(flag + " follows the command. " + kAdvice);
    }
    const bool is_client = args[1].ends_with("etcdctl") || args[1].ends_with("quoratectl");
    if (std::ranges::count(kAmbiguous, flag) > 0 || (is_client && flag == "--endpoints")) {
      err << "Warning: the command does not get " << flag << ". " << kAdvice << ".\n";
    }
  }
  return {};
}

// A write must not lose its condition, as in `put k v --user $UNSET --if-absent` and
// `put -- k -5 --if-absent`. A key or a value may look like one.
Outcome<> check_conditions(const Command& command, const std::vector<std::string>& words,
                           const std::vector<std::string>& args) {
  const auto data = std::span{args}.first(
      std::min<std::size_t>(args.size(), command.name() == "put" && args.size() == 2 ? 2 : 1));
  for (const std::string& word : words) {
    const std::string name = word.substr(0, word.find('='));
    if (!name.starts_with("--if-") && name != "--must-succeed") continue;
    const auto flag = command.find_flag(name);
    if (!flag || flag->was_given || std::ranges::count(data, word) > 0) continue;
    return bad_args(name +
                    (std::ranges::count(args, word) > 0
                         ? kLateFlagText
                         : " is taken for the value of the flag before it. Give that value"));
  }
  return {};
}

// After --, a flag is an argument: `put -- k -5 --context prod` would write to the default cluster.
// Scripts for etcdctl may have its flags there, so those fail only as surplus words of a write.
Outcome<> check_late_flags(const Command& command, const cli::ParsedWords& parsed,
                           std::ostream& err) {
  const std::vector<std::string>& args = parsed.positionals;
  const bool runs_command =
      command.name() == "lock" || command.name() == "watch" || command.name() == "edit";
  const bool is_key_and_value = command.name() == "put" && args.size() == 2;
  if (!parsed.separator || runs_command || is_key_and_value) return {};
  // The first argument is a key or a name, whatever it looks like.
  for (std::size_t i = std::max<std::size_t>(*parsed.separator, 1); i < args.size(); ++i) {
    const std::string name = args[i].substr(0, args[i].find('='));
    if (!name.starts_with('-') || !command.find_flag(name)) continue;
    if (name == "--context") return bad_args(name + kLateFlagText);
    err << "Warning: " << name << kLateFlagText << ".\n";
  }
  return {};
}

// With `put --keep-alive`, the words after -- are a command, which the checks must not judge.
// This removes them from `parsed`.
Outcome<> check_own_words(const Command& command, std::vector<std::string> words,
                          cli::ParsedWords& parsed, std::ostream& err) {
  const auto keeps_alive = command.find_flag("--keep-alive");
  if (parsed.separator && keeps_alive && keeps_alive->text() == "true") {
    words.erase(std::ranges::find(words, "--"), words.end());
    parsed.positionals.resize(*parsed.separator);
  }
  if (auto checked = check_conditions(command, words, parsed.positionals); !checked) return checked;
  return check_late_flags(command, parsed, err);
}

// The surplus words of `put` may be a command, which needs both --keep-alive and --.
std::string keep_alive_advice(const Command& command, const cli::ParsedWords& parsed) {
  const auto keeps_alive = command.find_flag("--keep-alive");
  if (!keeps_alive) return "";
  if (keeps_alive->text() == "true")
    return parsed.separator ? "" : " A command needs -- before it.";
  const std::size_t first = parsed.separator.value_or(0);
  const bool is_command =
      first > 0 && first < parsed.positionals.size() && !parsed.positionals[first].starts_with('-');
  return is_command ? " A command after -- needs --keep-alive." : "";
}

// True if --v2, ETCDCTL_API or, without both, the line itself selects v2. Removes --v2.
Outcome<bool> is_for_v2(std::vector<std::string>& words, Command& root, Invocation& invocation) {
  const std::string variable = invocation.variable("ETCDCTL_API");
  std::optional<bool> is_v2;
  if (!variable.empty()) is_v2 = variable == "2";
  const auto is_flag = [](const std::string& word) {
    return word == "--v2" || (word.starts_with("--v2=") && parse_go_bool(word.substr(5)));
  };
  for (auto word = words.begin(); std::any_of(word, words.end(), is_flag) && *word != "--";) {
    if (is_flag(*word)) {
      is_v2 = *word == "--v2" || *parse_go_bool(word->substr(5));
      word = words.erase(word);
    } else if (ends_before_value(root, {words.begin(), ++word}, is_v2.value_or(false))) {
      ++word;
    }
  }
  return is_v2 ? *is_v2 : v2::selects_v2(words, root, invocation.err);
}

// Both APIs share the contexts, so `context save` also works with ETCDCTL_API=2.
bool manages_contexts(const std::vector<std::string>& words) {
  if (std::ranges::count(words, "context") == 0) return false;
  const auto root = make_tree("");
  const auto found = find_command(*root, words);
  return found && found->command->path().starts_with(" context") &&
         found->command->parse(found->rest);  // not `--no-sync get context`
}

}  // namespace

int run_program(const std::string& program, std::vector<std::string> words,
                const std::vector<std::string>& variables, std::ostream& out, std::ostream& err) {
  Invocation invocation{out, err, variables, {}, {}};
  if (words.size() == 2 && words[0] == kCompleteCommand) {
    return completion::print_candidates(*make_tree(program), words[1], invocation) ? 0 : 1;
  }
  const auto root = make_tree(program);
  const auto is_v2 = program == kUtilityName ? false : is_for_v2(words, *root, invocation);
  if (!is_v2) return report(is_v2.error(), err);
  if (*is_v2 && !manages_contexts(words)) {
    const auto done = v2::run_program(program, words, invocation);
    out.flush();
    return done ? 0 : report(done.error(), err);
  }
  if (const auto flag = std::ranges::find(words, "--version"); flag != words.end()) {
    const auto before = find_command(*root, {words.begin(), flag});
    const bool is_value = ends_before_value(*root, {words.begin(), flag}, false);
    if (before && before->command == root.get() && !is_value) *flag = "version";
  }
  const auto found = find_command(*root, words);
  if (!found) return report(with_boolean_advice(found.error(), *root, words), err);
  Command& command = *found->command;
  auto parsed = command.parse(with_lease_id_last(command, found->rest));
  if (!parsed) {
    return report(flag_failure(command, without_secrets_of(words, parsed.error().message)), err);
  }
  if (const auto checked = check_locked_command(command, found->rest, parsed->positionals, err);
      !checked) {
    return report(checked.error(), err);
  }
  if (parsed->wants_help) {
    out << help_page(command);
    return 0;
  }
  if (std::string wrong = command.check_args(parsed->positionals); !wrong.empty()) {
    return report(usage_failure(command, std::move(wrong)), err);
  }
  cli::ParsedWords own = *parsed;
  if (const auto checked = check_own_words(command, found->rest, own, err); !checked) {
    return report(checked.error(), err);
  }
  mute_notes_for_format(command, err);
  if (are_notes_muted(err)) mute_notes(std::cerr);  // a snapshot's download shows its bar there
  if (const auto settled = settle_paths(command, parsed->positionals, invocation); !settled) {
    return report(settled.error(), err);
  }
  if (const Status checked = check_surplus_words(command, without_secrets(own.positionals), err);
      !checked) {
    const std::string text = checked.error().message + keep_alive_advice(command, *parsed);
    return report(with_boolean_advice(bad_args(text), command, words), err);
  }
  warn_of_unread_backup(command, parsed->positionals, err);
  invocation.separator = parsed->separator;
  const auto done = command.run(invocation, parsed->positionals);
  out.flush();
  if (done) return 0;
  const Failure failure =
      with_newest_snapshot(done.error(), command, found->rest, parsed->positionals);
  const bool is_of_args = failure.status == kExitBadArgs;
  return report(is_of_args ? with_boolean_advice(failure, command, words) : failure, err);
}

}  // namespace quorate::ctl
