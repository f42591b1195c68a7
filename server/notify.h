// Telling systemd how the start goes (sd_notify(3)). Nothing is sent without $NOTIFY_SOCKET.
#pragma once

#include <thread>

namespace quorate {

// Sends "READY=1". Does not wait for systemd.
void notify_ready();

// Asks systemd again and again for more time to start, until the result is destroyed.
[[nodiscard]] std::jthread extend_start_timeout();

}  // namespace quorate
