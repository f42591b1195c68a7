// Which clients come in. All ports share one, as they share the process's descriptors with the log
// and the table. Members come before monitors, and monitors before clients:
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

  // A client was closed at once: better than to leave it without an answer. The log says so, once a
  // second at most.
  void turned_away(std::string address, std::string why);

  // One descriptor is kept for the moment when there is no other: with it a client can be accepted
  // in order to be turned away.
  void lend_spare();
  void take_spare();

 private:
  void write_line();

  std::size_t connections_max_;
  std::size_t reserved_;  // of these, not for clients
  std::size_t connections_ = 0;
  TimerWheel& timers_;
  Log log_;
  int spare_ = -1;
  std::size_t unsaid_ = 0;    // clients turned away since the last line
  std::string last_address_;  // of them
  std::string last_why_;
  Timer silence_;  // armed after a line
};

}  // namespace quorate::net
