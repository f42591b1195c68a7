// How the commands of this folder print: as text or as JSON, and for which terminal.
#pragma once

#include <cstddef>

#include "ctl/overview/screen.h"
#include "ctl/shell/failure.h"

namespace quorate::ctl::v3 {
class Context;
}

namespace quorate::ctl::overview {

struct Output {
  bool is_json = false;
  Style style{};
};

// Settles the context's flags. Fails for a --write-out other than simple, table and json.
Outcome<Output> output_of(v3::Context& context);

// The lines of the terminal on standard output; 24 if it does not tell them.
[[nodiscard]] std::size_t terminal_lines();

}  // namespace quorate::ctl::overview
