// Finds values that are valid, but probably do not mean what the user intended.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "server/config/flags/flag_set.h"

namespace quorate::config {

enum class Gravity : std::uint8_t {
  warning,
  refuses_new_member,  // a member with data only warns: it has run with this value
  refuses_any_member,
};

struct ValueWarning {
  std::string setting;
  std::string value;
  std::string reason;  // says what to do
  Gravity gravity = Gravity::warning;
};

// Mends the values whose meaning is certain (Windows line ends, "~/"), and returns the warnings
// about the others. `flags` must point into `config`.
[[nodiscard]] std::vector<ValueWarning> review_values(const FlagSet& flags, Config& config,
                                                      std::string_view home_dir);

// systemd and `docker --env-file` keep a comment that follows a value. Returns the value before
// each place at which a comment may begin, without its quotes: "a" for `"a" # the fast disk`.
[[nodiscard]] std::vector<std::string> values_before_comment(std::string_view text);

}  // namespace quorate::config
