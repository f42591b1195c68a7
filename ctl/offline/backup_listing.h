// `snapshot ls` of a backup directory: its histories, and the spans that can be restored.
#pragma once

#include <cstdint>
#include <iosfwd>
#include <string>

#include "common/result.h"

namespace quorate::ctl::offline {

enum class ListingFormat : std::uint8_t { text, json };

// Reads and checks all archives. Of the snapshots, it reads only the labels.
[[nodiscard]] Status list_backups(const std::string& folder, ListingFormat format,
                                  std::ostream& out);

}  // namespace quorate::ctl::offline
