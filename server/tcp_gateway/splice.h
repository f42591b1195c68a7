// Copies bytes between two connections, in both directions.
#pragma once

#include "common/dial/dialer.h"
#include "common/sys/event_loop.h"

namespace quorate::tcp_gateway {

// Takes both sockets, and closes them when both directions have ended.
//  - A direction reads only after its last write is done, so a slow reader slows down the sender.
//  - The end of one direction is passed on as a half close. The other direction goes on.
//  - A reset is passed on as a reset, so that a cut response does not look complete.
void splice(EventLoop& loop, dial::Dialer::Connected client, dial::Dialer::Connected endpoint);

}  // namespace quorate::tcp_gateway
