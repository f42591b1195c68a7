// The streams and the environment that every command runs with.
#pragma once

#include <cstddef>
#include <iosfwd>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "ctl/shell/io/terminal.h"

namespace quorate::ctl {

struct Invocation {
  std::ostream& out;
  std::ostream& err;
  std::vector<std::string> variables;    // the environment, "NAME=value"
  std::optional<std::size_t> separator;  // the number of arguments before "--", if present
  Input input;

  // Empty if the variable is not set.
  [[nodiscard]] std::string variable(std::string_view name) const;
};

}  // namespace quorate::ctl
