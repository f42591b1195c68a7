// The lines that differ between two texts.
#pragma once

#include <iosfwd>
#include <string_view>

namespace quorate::ctl::browse {

// Prints removed lines after "- " and added lines after "+ ", with a few unchanged lines around
// them. If lines are left out, "@ line N" gives the place in `after`.
void print_line_diff(std::string_view before, std::string_view after, std::ostream& out);

}  // namespace quorate::ctl::browse
