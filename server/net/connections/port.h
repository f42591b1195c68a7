// The addresses clients connect to, and the connections they made.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "common/log/log.h"
#include "server/net/address.h"
#include "server/net/connections/admission.h"
#include "server/net/connections/connection.h"

namespace quorate::net {

// Thread: its loop.
class Port {
 public:
  Port(Loop& loop, TimerWheel& timers, const Limits& limits, Admission& admission, Log log,
       Audience audience);
  ~Port();

  // Binds, so that a port in use shows at once: see listen_on(). Nothing is accepted before open().
  std::uint16_t bind(const Address& address, Accepts accepts);
  // Listens on the sockets of `other` too, which stay bound when this port closes. Only one of the
  // two ports may be open at a time. Throws std::runtime_error if the process has no descriptor.
  void share(const Port& other);
  // Starts to accept connections for `application`, which must outlive the port. The connections
  // run on the application's thread and on up to `threads_max` further threads.
  void open(Application& application, std::size_t threads_max = 0);
  // When clients have taken all their connections, a GET of one of these paths is still served.
  void admit_probes(std::function<bool(std::string_view path)> is_probe);
  // Adds the hook that sends each turn's output. Call this after adding the hooks that produce
  // output.
  void flush_at_turn_end();
  // Between these two calls the server is starting: see Session::delay_preface(). Call the first
  // one before open().
  void delay_prefaces();
  void send_preface();
  // Accepts no more connections. The others end as Session::drain() says.
  void drain(std::chrono::milliseconds grace = {});
  // Ends all connections now; their responders get on_cancelled(). Requires: the loop is stopped.
  void close();
  [[nodiscard]] std::size_t connections() const;

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace quorate::net
