// The addresses clients connect to, and the connections they made.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "common/log/log.h"
#include "server/net/address.h"
#include "server/net/admission.h"
#include "server/net/connection.h"

namespace quorate::net {

// Thread: its loop.
class Port {
 public:
  Port(Loop& loop, TimerWheel& timers, const Limits& limits, Admission& admission, Log log,
       Audience audience);
  ~Port();

  // Binds, so that a port in use shows at once: see listen_on(). Nothing is accepted before open().
  std::uint16_t bind(const Address& address, Accepts accepts);
  // From now on connections are accepted and served by `application`, which outlives the port. They
  // live on so many threads of their own, or on the application's.
  void open(Application& application, std::size_t threads_max = 0);
  // When clients have taken all their connections, a GET of one of these paths is still served.
  void admit_probes(std::function<bool(std::string_view path)> is_probe);
  // Registers the sending of what turns produce; to be called after the hooks that produce it.
  void flush_at_turn_end();
  // Between these two calls the server is starting: see Session::delay_preface(). Call the first
  // one before open().
  void delay_prefaces();
  void send_preface();
  // Accepts no more connections. The others end as Session::drain() says.
  void drain(std::chrono::milliseconds grace = {});
  // Ends all connections now: whoever answers on them hears that its client is gone. Requires: the
  // loop is stopped.
  void close();
  [[nodiscard]] std::size_t connections() const;

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace quorate::net
