// One client's connection to an application, without a socket.
#pragma once

#include <algorithm>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "server/net/http1/http1_session.h"
#include "server/net/http2/http2_session.h"
#include "tests/fuzz/memory_ports.h"

namespace quorate::fuzz {

class MemoryConnection {
 public:
  // `turn` runs the member until it has nothing left to do.
  MemoryConnection(Protocol protocol, Reading reading, net::Application& application,
                   const net::Limits& limits, net::TimerWheel& timers, std::function<void()> turn)
      : transport_{reading}, turn_{std::move(turn)} {
    const auto make =
        protocol == Protocol::http1 ? net::make_http1_session : net::make_http2_session;
    session_ = make(owner_, transport_, peer_, application, limits, timers);
  }

  // Stops early if the server closes the connection or stops reading.
  void send(std::string_view bytes, std::size_t chunk_bytes) {
    while (!bytes.empty() && !owner_.is_over && !transport_.is_paused) {
      session_->on_bytes(bytes.substr(0, chunk_bytes));
      bytes.remove_prefix(std::min(chunk_bytes, bytes.size()));
      settle();
    }
  }

  // Runs turns until the session has nothing more to send.
  void settle() {
    do {
      owner_.is_dirty = false;
      turn_();
      session_->flush();
    } while (owner_.is_dirty);
  }

  void close() {
    if (!owner_.is_over) session_->on_input_end();
    if (!owner_.is_over) settle();
    if (!owner_.is_over) session_->on_closed("gone");
  }

  [[nodiscard]] bool is_over() const { return owner_.is_over; }
  [[nodiscard]] const std::string& received() const { return transport_.sent; }

 private:
  Owner owner_;
  Transport transport_;
  const net::Peer peer_{};
  std::function<void()> turn_;
  std::unique_ptr<net::Session> session_;
};

}  // namespace quorate::fuzz
