#include "ctl/shell/completion.h"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace quorate::ctl {
namespace {

// The words that may follow a command: its subcommands and its flags.
struct Choice {
  std::string path;  // "member add"; empty for the root
  std::vector<std::string> commands;
  std::vector<std::string> flags;
};

std::string path_below_root(cli::Command& command) {
  return command.parent() == nullptr ? "" : command.path().substr(command.root().name().size() + 1);
}

// For the command and all commands below it.
std::vector<Choice> choices_of(cli::Command& command) {
  std::vector<Choice> choices{{path_below_root(command), {}, {"--help"}}};
  for (const Flag& flag : command.all_flags()) choices[0].flags.push_back("--" + flag.name);
  std::ranges::sort(choices[0].flags);
  for (cli::Command* child : command.children()) {
    choices[0].commands.push_back(child->name());
    for (Choice& choice : choices_of(*child)) choices.push_back(std::move(choice));
  }
  return choices;
}

// A text in single quotes, for a POSIX shell or fish.
std::string single_quoted(const std::string& text) {
  std::string out{'\''};
  for (const char c : text) {
    if (c == '\'') {
      out += R"('\'')";
    } else {
      out += c;
    }
  }
  return out + '\'';
}

}  // namespace

// zsh runs this script too, where `path` and `commands` are special variables.
std::string bash_completion(cli::Command& root) {
  const std::string program{root.name()};
  std::string known;
  std::string cases;
  for (const Choice& choice : choices_of(root)) {
    if (!choice.path.empty())
      known += fmt::format("{}\"{}\"", known.empty() ? "" : " | ", choice.path);
    cases +=
        fmt::format("    \"{}\")\n      names=\"{}\"\n      flags=\"{}\"\n      ;;\n", choice.path,
                    fmt::join(choice.commands, " "), fmt::join(choice.flags, " "));
  }
  return fmt::format(
      R"(# bash completion for {0}

_{0}_complete() {{
  local current=${{COMP_WORDS[COMP_CWORD]}} typed="" word names="" flags=""
  for word in "${{COMP_WORDS[@]:1:$((COMP_CWORD - 1))}}"; do
    word="${{typed:+$typed }}$word"
    case "$word" in
      {1}) typed=$word ;;
    esac
  done
  case "$typed" in
{2}  esac
  case "$current" in
    -*) COMPREPLY=($(compgen -W "$flags" -- "$current")) ;;
    *) COMPREPLY=($(compgen -W "$names" -- "$current")) ;;
  esac
}}

# Keys and members. The program has quoted them; they must never go through compgen or eval.
_{0}_complete_all() {{
  local found rest
  if ! found=$(printf %s "${{COMP_LINE:0:COMP_POINT}}" |
      "${{1/#\~/$HOME}}" {3} bash 2>/dev/null && echo .); then
    _{0}_complete
    return
  fi
  COMPREPLY=()
  while IFS= read -r rest; do COMPREPLY+=("$2$rest"); done < <(printf %s "${{found%.}}")
  compopt +o default 2>/dev/null
  if [[ ${{COMPREPLY[0]-}} == */ ]]; then compopt -o nospace 2>/dev/null; fi
}}
complete -o default -F _{0}_complete_all {0}
)",
      program, known, cases, kCompleteCommand);
}

std::string zsh_completion(cli::Command& root) {
  return fmt::format(
      R"(#compdef {0}
autoload -U +X bashcompinit && bashcompinit

{1}
# zsh quotes keys and members itself.
_{0}_complete_zsh() {{
  local found
  local -a candidates
  if ! found=$(print -rn -- "${{words[1,CURRENT-1]}} $QIPREFIX$PREFIX" |
      ${{~words[1]}} {2} zsh 2>/dev/null); then
    _bash_complete -o default -F _{0}_complete
    return
  fi
  candidates=(${{(f)found}})
  compadd -S '' -- ${{(M)candidates:#*/}}
  compadd -- ${{candidates:#*/}}
}}
compdef _{0}_complete_zsh {0}

# In fpath, this file is the function that zsh calls for the first completion.
if [[ ${{zsh_eval_context[-1]}} == loadautofunc ]]; then _{0}_complete_zsh "$@"; fi
)",
      root.name(), bash_completion(root), kCompleteCommand);
}

namespace {

void add_fish_lines(cli::Command& command, std::string& out) {
  const std::string program{command.root().name()};
  const std::string path = path_below_root(command);
  const std::string condition =
      path.empty() ? "__fish_use_subcommand"
                   : "string match -q -- '* " + path + " *' (commandline -pc | string collect)";
  const auto add = [&](const std::string& what, const std::string& text) {
    out += fmt::format("complete -c {} -n {} {} -d {}\n", program, single_quoted(condition), what,
                       single_quoted(text));
  };
  for (const auto& child : command.children()) {
    add(fmt::format("-f -a {}", child->name()), child->about().summary);
  }
  for (const Flag& flag : command.own_flags()) {
    add(fmt::format("{}-l {}", flag.is_bool() ? "" : "-r ", flag.name), flag.help);
    if (flag.name != "context") continue;
    out +=
        fmt::format("complete -c {0} -x -l context -a '(printf \"x --context \" | {0} {1} fish)'\n",
                    program, kCompleteCommand);
  }
  for (const auto& child : command.children()) add_fish_lines(*child, out);
}

}  // namespace

std::string fish_completion(cli::Command& root) {
  std::string out = fmt::format("# fish completion for {}\n\n", root.name());
  add_fish_lines(root, out);
  return out + fmt::format(R"fish(
# Keys and members. fish quotes them itself.
function __{0}_ask
  set -g __{0}_found (printf %s (commandline -pc) | {0} {1} fish 2>/dev/null)
end
complete -c {0} -f -n __{0}_ask -a '$__{0}_found'
)fish",
                           root.name(), kCompleteCommand);
}

std::string powershell_completion(cli::Command& root) {
  std::string table;
  for (const Choice& choice : choices_of(root)) {
    std::vector<std::string> words = choice.commands;
    words.insert(words.end(), choice.flags.begin(), choice.flags.end());
    for (std::string& word : words) word = single_quoted(word);
    table += fmt::format("    '{}' = @({})\n", choice.path, fmt::join(words, ", "));
  }
  return fmt::format(
      R"(# PowerShell completion for {0}

Register-ArgumentCompleter -Native -CommandName '{0}' -ScriptBlock {{
  param($wordToComplete, $commandAst, $cursorPosition)
  $choices = @{{
{1}  }}
  $path = ''
  foreach ($element in $commandAst.CommandElements | Select-Object -Skip 1) {{
    $next = "$path $element".Trim()
    if ($choices.ContainsKey($next) -and "$element" -ne $wordToComplete) {{ $path = $next }}
  }}
  $choices[$path] | Where-Object {{ $_ -like "$wordToComplete*" }} | ForEach-Object {{
    [System.Management.Automation.CompletionResult]::new($_, $_, 'ParameterValue', $_)
  }}
}}
)",
      root.name(), table);
}

}  // namespace quorate::ctl
