// The flags of the commands for the v2 API. The rules, and the texts of errors, are those
// of Go's package flag and of urfave/cli 1.22, with which etcdctl was made.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "common/cli/command.h"

namespace quorate::ctl::v2 {

struct FlagSpec {
  enum class Kind : std::uint8_t { boolean, text, number, seconds, duration, list };

  std::string names;  // "quorum, q": the first one is the flag's name in Options
  Kind kind = Kind::boolean;
  std::string help;
  std::string default_text;  // as help shows it; empty = nothing to show
};
using Flags = std::vector<FlagSpec>;

// The flags that were given, and the words that are left.
class Options {
 public:
  // Adds the flags to `command`, which stores their values here when it parses a line.
  void declare(cli::Command& command, const Flags& flags);

  [[nodiscard]] bool is_given(std::string_view name) const;
  [[nodiscard]] bool boolean(std::string_view name) const;
  [[nodiscard]] std::string text(std::string_view name) const;  // the last one; empty if none
  [[nodiscard]] std::vector<std::string> list(std::string_view name) const;
  [[nodiscard]] std::int64_t number(std::string_view name) const;  // 0 if none
  [[nodiscard]] std::chrono::nanoseconds duration(std::string_view name,
                                                  std::chrono::nanoseconds otherwise) const;
  void replace(const std::string& name, std::string value);

  std::vector<std::string> words;

 private:
  std::map<std::string, std::vector<std::string>, std::less<>> values_;  // validated; by name
};

// Moves all known flags to the front, where Go's rules find them. The word after a flag moves
// too, even if the flag takes no value: `ls /a --sort /b` lists /b, as in etcdctl. A flag after
// such a switch stays a flag, and brings its own value.
[[nodiscard]] std::vector<std::string> flags_first(const cli::Command& command,
                                                   const std::vector<std::string>& words);

}  // namespace quorate::ctl::v2
