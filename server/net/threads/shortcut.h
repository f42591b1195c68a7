// Where a connection thread lets an application serve requests without the main thread.
#pragma once

#include "server/net/http.h"
#include "server/net/loop/loop.h"

namespace quorate::net {

struct Shortcut {
  Loop& main;
  Loop& thread;        // not running yet; its hooks run before it sends the turn's output
  Application& relay;  // passes a request on to the main thread
};

}  // namespace quorate::net
