#include "ctl/shell/newcomer.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <ostream>
#include <string_view>
#include <unistd.h>

#include <fmt/format.h>

#include "common/text/go_text.h"
#include "ctl/shell/io/terminal.h"

namespace quorate::ctl {
namespace {

// The first words that may be shortened. Scripts rely on `t` for txn and on `s` for snapshot, so
// this list never grows: a command that is added later matches only its whole name.
constexpr auto kShortenable = std::to_array<std::string_view>(
    {"alarm",     "auth",        "check",    "compaction", "completion",  "defrag",  "del",
     "downgrade", "elect",       "endpoint", "get",        "hashkv",      "help",    "lease",
     "lock",      "make-mirror", "member",   "migrate",    "move-leader", "options", "put",
     "role",      "snapshot",    "txn",      "user",       "version",     "watch"});

// What becomes of the arguments beyond a command's limit. etcdctl drops them all.
enum class Surplus : std::uint8_t {
  ignored,
  refused,
  numbers_ignored,  // and other words refused: a number cannot be meant as a member or a directory
};
struct ArgumentLimit {
  std::string_view commands;  // each between bars
  std::size_t count;
  Surplus surplus;
  std::string_view advice;
};
constexpr std::string_view kQuoteAdvice = "Put a key or a value with spaces in quotes.";
constexpr std::string_view kRangeAdvice = "It takes one key, or the range between two.";
constexpr std::string_view kMembersAdvice = "--endpoints chooses the members.";
constexpr auto kV3Limits = std::to_array<ArgumentLimit>({
    {"|put|", 2, Surplus::refused, kQuoteAdvice},
    {"|role grant-permission|", 4, Surplus::refused, kRangeAdvice},
    {"|role revoke-permission|", 3, Surplus::refused, kRangeAdvice},
    {"|defrag|", 0, Surplus::numbers_ignored,
     "--endpoints or --cluster chooses the members, and --data-dir a directory."},
    {"|check perf|check datascale|", 0, Surplus::refused, "--load chooses the workload."},
    {"|downgrade cancel|", 0, Surplus::refused, "It cancels the downgrade to any version."},
    {"|get|", 2, Surplus::ignored, "It reads one key, or the range between two."},
    {"|endpoint health|endpoint status|endpoint hashkv|", 0, Surplus::ignored, kMembersAdvice},
    {"|member list|lease list|", 0, Surplus::ignored, "It takes no arguments."},
});
constexpr auto kV2Limits = std::to_array<ArgumentLimit>({
    {"|set|mk|update|", 2, Surplus::refused, kQuoteAdvice},
    {"|rm|rmdir|mkdir|setdir|updatedir|", 1, Surplus::refused, "Run it once for each key."},
    {"|member add|member update|", 2, Surplus::refused, "Separate URLs with commas."},
    {"|backup|", 0, Surplus::refused, "Flags name the directories."},
    {"|get|ls|watch|", 1, Surplus::ignored, "It takes one key."},
});

struct Synonym {
  std::string_view words;  // each between bars
  std::string_view command;
};
constexpr std::string_view kRemovalWords = "|rm|del|delete|remove|unset|";
constexpr auto kSynonyms = std::to_array<Synonym>({
    {kRemovalWords, "del"},
    {kRemovalWords, "delete"},
    {kRemovalWords, "remove"},
    {kRemovalWords, "revoke"},
    {kRemovalWords, "rm"},
    {"|backup|save|", "snapshot save"},
    {"|backup|create|", "save"},
    {"|restore|", "snapshot restore"},
    {"|restore|revert|rollback|", "undo"},
    {"|write|create|add|update|set|mk|", "put"},
    {"|read|show|", "get"},
    {"|list|dir|keys|", "ls"},
    {"|ls|", "list"},
    {"|create|new|", "add"},
    {"|create|new|add|", "grant"},
    {"|copy|", "cp"},
    {"|rename|", "mv"},
    {"|dump|", "export"},
    {"|load|", "import"},
    {"|health|info|cluster-health|", "status"},
});

constexpr std::string_view kOnlyInV2 =
    "|set|mk|mkdir|setdir|update|updatedir|rm|rmdir|exec-watch|cluster-health|backup|";

bool is_between_bars(std::string_view list, const std::string& word) {
  return list.find('|' + word + '|') != std::string_view::npos;
}

bool has_command(const cli::Command& above, std::string_view path) {
  const std::string_view name = path.substr(0, path.find(' '));
  return std::ranges::any_of(above.children(), [&](const cli::Command* child) {
    return child->name() == name &&
           (name == path || has_command(*child, path.substr(name.size() + 1)));
  });
}

// "member list"
std::string name_below_root(const cli::Command& command) {
  const cli::Command* above = command.parent();
  if (above == nullptr) return {};
  return above->parent() == nullptr ? command.name()
                                    : name_below_root(*above) + ' ' + command.name();
}

const ArgumentLimit* exceeded_limit(const cli::Command& command, std::size_t count) {
  const std::string name = name_below_root(command);
  const auto find = [&](const auto& limits) -> const ArgumentLimit* {
    for (const ArgumentLimit& limit : limits) {
      if (is_between_bars(limit.commands, name) && count > limit.count) return &limit;
    }
    return nullptr;
  };
  return command.syntax() == cli::Syntax::flag ? find(kV2Limits) : find(kV3Limits);
}

}  // namespace

Status check_surplus_words(const cli::Command& command, const std::vector<std::string>& args,
                           std::ostream& err) {
  const ArgumentLimit* limit = exceeded_limit(command, args.size());
  if (limit == nullptr) return {};
  const auto is_number = [](const std::string& word) {
    return word.find_first_not_of("0123456789") == std::string::npos;
  };
  const bool is_ignored =
      limit->surplus == Surplus::ignored ||
      (limit->surplus == Surplus::numbers_ignored && std::ranges::all_of(args, is_number));
  if (!is_ignored) {  // the words may be parts of a secret, so none is shown
    const auto is_truth = [](const std::string& word) { return word == "true" || word == "false"; };
    const char* const flag_advice = std::ranges::any_of(args, is_truth)
                                        ? " A switch takes its value only after =, without a space."
                                        : "";
    return Error{
        Code::invalid_argument,
        fmt::format("too many arguments: {} takes {}, and got {}. {}{}", name_below_root(command),
                    limit->count == 0 ? "none" : std::to_string(limit->count), args.size(),
                    limit->advice, flag_advice)};
  }
  if (limit->surplus == Surplus::ignored && !is_terminal(STDERR_FILENO)) return {};
  err << "Warning: " << name_below_root(command) << " ignores";
  for (std::size_t i = limit->count; i < args.size(); ++i) err << ' ' << go_quoted(args[i]);
  err << ". " << limit->advice << '\n' << std::flush;
  return {};
}

bool has_surplus_words(const cli::Command& command, const std::vector<std::string>& args) {
  return exceeded_limit(command, args.size()) != nullptr;
}

bool is_only_in_v2(const std::string& word) {
  return is_between_bars(kOnlyInV2, word);
}

std::vector<std::string> commands_meant_by(const cli::Command& above, const std::string& word) {
  std::vector<std::string> commands;
  for (const auto& [words, command] : kSynonyms) {
    if (is_between_bars(words, word) && has_command(above, command)) commands.emplace_back(command);
  }
  return commands;
}

bool is_own_command(const cli::Command& command) {
  return command.parent()->parent() == nullptr &&
         std::ranges::count(kShortenable, command.name()) == 0;
}

}  // namespace quorate::ctl
