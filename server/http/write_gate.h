// Flow control for writes. It only delays them, and refuses none.
//
// An upload flows freely until the account's input is full. Then it waits for a turn, and most of
// its body stays with its client. A turn needs no free memory, so partly received uploads cannot
// block each other. It ends when its bytes stop coming, so a stalled upload cannot keep it.
//
// A complete write waits while many others are being committed, or the proposer might refuse it.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>

#include "server/http/fair_queue.h"
#include "server/net/http.h"

namespace quorate::http {

// Thread: main. Outlives the requests.
class WriteGate {
 public:
  static constexpr std::chrono::milliseconds kTurnTime{250};

  struct Limits {
    // Of the uploads that have a turn, and of the writes being committed. A larger one goes alone.
    std::size_t admitted_bytes = 0;
    std::size_t unknown_bytes = 0;  // expected of a body without a length, and at most of any
  };
  WriteGate(const Limits& limits, net::TimerWheel& timers) : limits_{limits}, timers_{timers} {}

  // Where a body declares its length: in Content-Length, or in the prefix of its message.
  enum class Framing : std::uint8_t { http, grpc };
  // Returns a responder that passes the request on to `responder`.
  [[nodiscard]] net::ResponderPtr pace(const net::RequestHead& head, Framing framing,
                                       net::ExchangePtr exchange, net::ResponderPtr responder);

 private:
  class Write;
  void serve_soon();
  void serve();
  void serve_passing();

  Limits limits_;
  net::TimerWheel& timers_;
  std::size_t turn_bytes_ = 0;      // that the uploads with a turn may still send
  std::size_t passing_bytes_ = 0;   // the same for those that have passed the queue
  std::size_t proposed_bytes_ = 0;  // of the writes that wait for their responses
  std::size_t ready_count_ = 0;     // complete writes in the queue
  FairQueue queue_;
  net::Timer next_look_;  // armed while the queue is not empty
};

}  // namespace quorate::http
