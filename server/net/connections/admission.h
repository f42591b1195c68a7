// Decides which connections are accepted. All ports share one Admission, because they share the
// process's descriptors with the WAL and the backend. Members come before monitors, and monitors
// before clients:
//
//   0 ------------- anybody -------------|-- monitors, members --|-- members --| connections_max
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

#include "common/log/log.h"
#include "server/net/loop/timer_wheel.h"

namespace quorate::net {

// The users of a port.
enum class Audience : std::uint8_t { clients, monitors, members };

// Thread: the loop of the ports.
class Admission {
 public:
  Admission(std::size_t connections_max, TimerWheel& timers, Log log);
  ~Admission();
  Admission(const Admission&) = delete;
  Admission& operator=(const Admission&) = delete;

  [[nodiscard]] bool has_capacity_for(Audience audience) const;
  void entered() { ++connections_; }
  void left() { --connections_; }

  // Reports that a client was closed at once, which is better than leaving it without a response.
  // Logs at most one line a second.
  void turned_away(std::string address, std::string why);

  // One descriptor is held in reserve. When the process has no other, the port uses the spare one
  // to accept a client and close it.
  void lend_spare();
  void take_spare();

 private:
  void write_line();

  std::size_t connections_max_;
  std::size_t reserved_;  // connections that clients cannot take
  std::size_t connections_ = 0;
  TimerWheel& timers_;
  Log log_;
  int spare_ = -1;
  std::size_t unsaid_ = 0;    // clients turned away since the last line
  std::string last_address_;  // of the last client that was turned away
  std::string last_why_;
  Timer silence_;  // armed after a line
};

}  // namespace quorate::net
