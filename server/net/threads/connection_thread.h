// A thread for connections whose application lives on another one.
#pragma once

#include <cstddef>
#include <memory>

#include "server/net/connection.h"

namespace quorate::net {

// Thread: the application's loop.
class ConnectionThread {
 public:
  // `home`: where the application lives, with its loop and timers; outlives this. `ended` is called
  // there when a connection is over. `name` is shown by top; 15 bytes at most.
  ConnectionThread(const std::string& name, const PortContext& executor,
                   std::function<void()> ended);
  ~ConnectionThread();

  // A socket of the thread's, to be opened and handed over.
  [[nodiscard]] StreamSocket make_socket();
  void add(StreamSocket socket, Accepts accepts, Peer peer);
  [[nodiscard]] std::size_t size() const;  // connections

  // Sends what the application's turn has said; to be called at its end.
  void flush();
  // As Session says.
  void drain(std::chrono::milliseconds grace);
  void send_preface();
  // Ends the thread and all its connections. Requires: the application's loop is stopped.
  void close();

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace quorate::net
