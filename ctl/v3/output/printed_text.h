// What a printer would print, as text that the caller writes to standard output.
#pragma once

#include <functional>
#include <iosfwd>
#include <string>

#include "ctl/v3/output/output_flags.h"

namespace quorate::ctl::v3 {

// Calls `print` with a printer of the format in `flags`. The text is escaped for a terminal.
Outcome<std::string> printed_text(const OutputFlags& flags, std::ostream& err,
                                  const std::function<Outcome<>(Printer&)>& print);

}  // namespace quorate::ctl::v3
