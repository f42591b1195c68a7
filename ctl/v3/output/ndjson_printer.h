// `watch -w ndjson`: one line of JSON for each event.
#pragma once

#include <iosfwd>
#include <memory>
#include <string_view>

#include "ctl/v3/output/printer.h"

namespace quorate::ctl::v3 {

inline constexpr std::string_view kNdjsonFormat = "ndjson";

// For the responses of a watch. `out` must outlive the printer.
[[nodiscard]] std::unique_ptr<Printer> make_ndjson_printer(std::ostream& out);

}  // namespace quorate::ctl::v3
