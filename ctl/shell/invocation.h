// What every command runs with, whatever it is about.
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
  std::optional<std::size_t> separator;  // so many arguments stood before "--"; none: it was absent
  Input input;

  // Empty when it is not set.
  [[nodiscard]] std::string variable(std::string_view name) const;
};

}  // namespace quorate::ctl
