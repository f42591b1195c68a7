// Sends log lines to the system journal: one datagram each, in journald's native protocol
// (systemd.io/JOURNAL_NATIVE_PROTOCOL), with the level as priority.
#pragma once

#include <memory>
#include <string>

#include "common/log/log_output.h"
#include "common/result.h"

namespace quorate {

inline constexpr const char* kJournalSocket = "/run/systemd/journal/socket";

// Error: nobody listens at `socket_path`.
Result<std::unique_ptr<LogOutput>> make_journal_sink(const std::string& socket_path);

}  // namespace quorate
