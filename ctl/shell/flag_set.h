// Flags as etcdctl's users write them: anywhere among the words, as --name=value, --name value, -n
// value or -nvalue. `--` ends the flags. If a flag is repeated, the last value wins, but a list
// grows. We use no library here, because the error texts must match those of etcdctl's library.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/result.h"

namespace quorate::ctl {

struct Flag {
  std::string name;
  char letter = 0;  // of the short form; 0 = none
  std::string help;
  std::string type;          // shown in help: "string", "int", ...; empty for a bool
  std::string default_text;  // shown in help; empty = nothing to show
  std::function<Status(std::string_view)> set;
  std::function<std::string()> text;  // the current value
  bool was_given = false;             // on the command line

  [[nodiscard]] bool is_bool() const { return type.empty(); }
  [[nodiscard]] std::string usage() const;        // "-w, --write-out string"
  [[nodiscard]] std::string explanation() const;  // the help with the default
};

// Flags that write into their owner's variables, which must outlive the set. A variable's value at
// the time of add() is the flag's default.
class FlagSet {
 public:
  using Duration = std::chrono::nanoseconds;

  // `name` may carry a letter: "interactive,i".
  void add(std::string_view name, bool& target, std::string help);
  void add(std::string_view name, std::string& target, std::string help);
  void add(std::string_view name, std::int64_t& target, std::string help);
  void add(std::string_view name, std::uint64_t& target, std::string help);
  void add(std::string_view name, Duration& target, std::string help);
  void add(std::string_view name, std::vector<std::string>& target, std::string help);

  [[nodiscard]] Flag* find(std::string_view name);
  [[nodiscard]] Flag* find(char letter);
  [[nodiscard]] std::map<std::string, Flag>& all() { return flags_; }  // by name
  [[nodiscard]] bool empty() const { return flags_.empty(); }

  // The flags as a help page lists them, sorted and aligned, one per line:
  // "  -w, --write-out string   text (default "simple")"
  [[nodiscard]] std::string help() const;

 private:
  Flag& add_flag(std::string_view name, std::string help, std::string type);

  std::map<std::string, Flag> flags_;
};

// Several sets seen as one; the first that has a flag wins.
using FlagSets = std::vector<FlagSet*>;
[[nodiscard]] Flag* find(const FlagSets& sets, std::string_view name);
[[nodiscard]] Flag* find(const FlagSets& sets, char letter);

struct ParsedWords {
  std::vector<std::string> positionals;
  std::optional<std::size_t> separator;  // the number of positionals before "--", if present
  bool wants_help = false;               // -h or --help
};
// Sets the flags among `words`. Errors: "unknown flag: --x", "flag needs an argument: 'w' in -w",
// `invalid argument "x" for "--prefix" flag: strconv.ParseBool: parsing "x": invalid syntax`, ...
Result<ParsedWords> parse_words(const FlagSets& sets, const std::vector<std::string>& words);

}  // namespace quorate::ctl
