// A client connection from its first byte: detects the protocol and starts a session for it.
#pragma once

#include <chrono>
#include <memory>
#include <optional>
#include <string>

#include "common/log/log.h"
#include "common/sys/blocking_call.h"
#include "server/net/connection_limits.h"
#include "server/net/connections/socket_transport.h"
#include "server/net/session.h"

namespace boost::asio::ssl {
class context;
}

namespace quorate::net {

class Connection;
class Loop;

// What a listening address accepts.
struct Accepts {
  bool plain = true;
  // Null = no TLS. Shared with every connection it secures.
  std::shared_ptr<boost::asio::ssl::context> tls;
  // A client's certificate must fit the client's address: see address_check.h.
  bool checks_address = false;
};

class ConnectionOwner {
 public:
  virtual ~ConnectionOwner() = default;
  // The connection has ended. The owner must destroy it, but not inside this call.
  virtual void finished(Connection& connection) = 0;
  // The owner must call flush() on the session at the end of this turn.
  virtual void will_flush(Session& session) = 0;
  // As SessionOwner::has_response.
  virtual void has_response(Session& session) = 0;
};

// Everything the connections of a port share. Outlives them.
struct PortContext {
  Loop& loop;
  TimerWheel& timers;
  const Limits& limits;
  Application* application;  // set before the first connection
  Log log;
  std::string_view side = "client";  // who connects here, for the log: "client" or "peer"
  bool is_starting = false;          // see Session::delay_preface()
};

enum class WireKind : std::uint8_t { plain, tls };

// Thread: its loop.
//
//   first byte 0x16 --> TLS handshake --+--> "PRI * HTTP/2.0..." --> Http2Session
//   anything else ----------------------+--> anything else       --> Http1Session
class Connection final : public TransportUser, public SessionOwner {
 public:
  Connection(const PortContext& port, ConnectionOwner& owner, StreamSocket socket, Accepts accepts,
             Peer peer);
  ~Connection() override;

  void start();
  // See the functions of the same names in Session.
  void drain(std::chrono::milliseconds grace);
  void send_preface();

  // ---- TransportUser, before the session begins and after it ends
  void on_secured(std::string common_name) override;
  [[nodiscard]] bool wants_short_read() const override { return true; }
  void on_bytes(std::string_view bytes) override;
  void on_writable() override {}
  void on_closed(const std::string& why) override;

  // ---- SessionOwner
  void will_flush(Session& session) override { owner_.will_flush(session); }
  void has_response(Session& session) override { owner_.has_response(session); }
  void finished(Session& session) override;
  [[nodiscard]] Shedder shedder() override;

 private:
  void await_first_byte();
  void renew_then_use_tls();
  void use(WireKind kind);
  void check_address(const tls::CertificateNames& names);
  void on_handshake_timeout();
  void reject(const std::string& why);
  void start_session(std::unique_ptr<Session> session);
  void give_up();

  const PortContext& port_;
  ConnectionOwner& owner_;
  Accepts accepts_;
  Peer peer_;
  Timer deadline_;
  std::optional<std::chrono::milliseconds> grace_;  // drain() came before the session
  std::unique_ptr<StreamSocket> socket_;            // until the first byte shows TLS or plain text
  std::string seen_;                                // first bytes, until they tell the protocol
  std::unique_ptr<Transport> transport_;
  const Wire* wire_ = nullptr;                   // of the transport
  std::unique_ptr<BlockingCall<void>> renewal_;  // of the TLS files, before the handshake
  std::unique_ptr<BlockingCall<void>> lookup_;   // for the address check, after the handshake
  std::unique_ptr<Session> session_;
  // The handlers of the bare socket hold this pointer, to see whether the connection still exists.
  std::shared_ptr<Connection*> alive_;
};

}  // namespace quorate::net
