// The running member: builds every part, connects them, starts and stops them.
#pragma once

#include <memory>

#include "common/clock.h"
#include "server/config/load/load.h"

namespace quorate {

// Thread: the thread that calls run().
class Server {
 public:
  // Binds the addresses, then opens the data directory. Throws std::runtime_error with a message
  // if an address or the directory cannot be used; nothing was changed then.
  Server(const config::Loaded& loaded, const Clock& clock);
  ~Server();

  // Serves until a signal asks it to end (requests_to_end()), and returns that signal. Throws
  // std::runtime_error with a message when the member cannot go on. Both functions throw
  // datadir::CorruptionError if the reason is one that a repair removes.
  int run();

 private:
  struct Parts;
  std::unique_ptr<Parts> parts_;
};

}  // namespace quorate
