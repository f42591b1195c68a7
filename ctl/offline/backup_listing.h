// `snapshot ls` and `status` of a backup directory: its histories, and the spans that they restore.
#pragma once

#include <cstdint>
#include <iosfwd>
#include <string>

#include "ctl/shell/failure.h"
#include "ctl/v3/output/printer.h"

namespace quorate::ctl::offline {

// Damage is a file that cannot be read, or a gap that no snapshot follows.
enum class OnDamage : std::uint8_t { list, fail };

// Reads and checks all snapshots and archives.
[[nodiscard]] Outcome<> list_backups(const std::string& folder, v3::OutputFormat format,
                                     OnDamage on_damage, std::ostream& out);

}  // namespace quorate::ctl::offline
