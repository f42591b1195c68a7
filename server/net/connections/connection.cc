#include "server/net/connections/connection.h"

#include <cerrno>
#include <sys/socket.h>

#include <boost/asio/ssl/context.hpp>

#include "server/net/http1/http1_session.h"
#include "server/net/http2/http2_session.h"
#include "server/net/loop/loop.h"
#include "server/net/tls/address_check.h"
#include "server/net/tls/tls_context.h"
#include "server/net/tls/tls_wire.h"

namespace quorate::net {
namespace {

// RFC 9113 §3.4.
constexpr std::string_view kHttp2Preface = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
// The content type of a handshake record (RFC 8446 §5.1).
constexpr char kTlsHandshake = 0x16;

bool agree(std::string_view a, std::string_view b) {
  const auto size = std::min(a.size(), b.size());
  return a.substr(0, size) == b.substr(0, size);
}

}  // namespace

Connection::Connection(const PortContext& port, ConnectionOwner& owner, StreamSocket socket,
                       Accepts accepts, Peer peer)
    : port_{port},
      owner_{owner},
      accepts_{std::move(accepts)},
      peer_{std::move(peer)},
      socket_{std::make_unique<StreamSocket>(std::move(socket))},
      alive_{std::make_shared<Connection*>(this)} {}

Connection::~Connection() {
  *alive_ = nullptr;
  session_.reset();  // before the transport it refers to
}

void Connection::start() {
  boost::system::error_code ignored;
  socket_->non_blocking(true, ignored);
  port_.timers.arm(deadline_, port_.limits.handshake_timeout, [this] { on_handshake_timeout(); });
  if (accepts_.tls != nullptr) return await_first_byte();
  use(WireKind::plain);
}

void Connection::await_first_byte() {
  socket_->async_wait(StreamSocket::wait_read, [alive = alive_](boost::system::error_code error) {
    Connection* self = *alive;
    if (self == nullptr || self->socket_ == nullptr) return;
    char first = 0;
    const auto got = ::recv(self->socket_->native_handle(), &first, 1, MSG_PEEK | MSG_DONTWAIT);
    // Asio may report an event of a closed socket for the next new one.
    if (!error && got < 0 && errno == EAGAIN) return self->await_first_byte();
    if (error || got != 1) return self->give_up();
    const bool is_tls = first == kTlsHandshake;
    if (!is_tls && !self->accepts_.plain) return self->give_up();
    is_tls ? self->renew_then_use_tls() : self->use(WireKind::plain);
  });
}

// If a file cannot be used, the handshake uses its last good content.
void Connection::renew_then_use_tls() {
  renewal_ = renew_files(*accepts_.tls, port_.loop, [this](const Status&) {
    renewal_.reset();
    use(WireKind::tls);
  });
}

void Connection::use(WireKind kind) {
  const int socket = socket_->native_handle();
  auto wire = kind == WireKind::tls ? make_tls_wire(socket, *accepts_.tls->native_handle())
                                    : make_plain_wire(socket);
  wire_ = wire.get();
  Executor* worker = kind == WireKind::tls ? &next_handshake_thread(*accepts_.tls) : nullptr;
  transport_ =
      make_transport(std::move(*socket_), std::move(wire), port_.loop, port_.timers, worker);
  socket_.reset();
  transport_->start(*this);
}

void Connection::on_secured(std::string common_name) {
  peer_.is_tls = true;
  peer_.common_name = std::move(common_name);
  if (!accepts_.checks_address) return;
  if (const auto shown = wire_->client_certificate()) check_address(shown->names);
}

// Nothing is read from the client until its certificate has passed the address check.
void Connection::check_address(const tls::CertificateNames& names) {
  transport_->pause_reading();
  const auto decide = [this](const Status& result) {
    lookup_.reset();
    result ? transport_->resume_reading() : reject(result.error().message);
  };
  if (const auto result = check_address_at_once(names, peer_.address)) return decide(*result);
  lookup_ = start_address_lookup(names, peer_.address, port_.loop, decide);
}

void Connection::on_handshake_timeout() {
  const auto shown = lookup_ == nullptr ? std::nullopt : wire_->client_certificate();
  shown ? reject(address_lookup_timeout(shown->names, peer_.address).message) : give_up();
}

void Connection::on_bytes(std::string_view bytes) {
  seen_.append(bytes);
  const bool could_be_http2 = agree(seen_, kHttp2Preface);
  if (could_be_http2 && seen_.size() < kHttp2Preface.size()) return;
  start_session(could_be_http2 ? make_http2_session(*this, *transport_, peer_, *port_.application,
                                                    port_.limits, port_.timers)
                               : make_http1_session(*this, *transport_, peer_, *port_.application,
                                                    port_.limits, port_.timers));
}

void Connection::start_session(std::unique_ptr<Session> session) {
  deadline_.disarm();
  session_ = std::move(session);
  transport_->set_user(*session_);
  if (port_.is_starting) session_->delay_preface();
  if (grace_) session_->drain(*grace_);
  std::string seen;
  seen.swap(seen_);
  session_->on_bytes(seen);
}

void Connection::on_closed(const std::string& why) {
  why.empty() ? give_up() : reject(why);
}

void Connection::reject(const std::string& why) {
  const std::string message = "rejected connection on " + std::string{port_.side} + " endpoint";
  if (const auto shown = wire_->client_certificate()) {
    port_.log.warn(message, {{"remote-addr", peer_.address},
                             {"common-name", shown->names.common_name},
                             {"ip-addresses", shown->names.ip_addresses},
                             {"dns-names", shown->names.dns_names},
                             {"error", shown->refusal.empty() ? why : shown->refusal}});
  } else {
    port_.log.warn(message, {{"remote-addr", peer_.address}, {"error", why}});
  }
  give_up();
}

// The session's last bytes may still be in transit. The client has until the goodbye timeout to
// read them and to close its side.
void Connection::finished(Session& /*session*/) {
  if (!transport_->is_closing()) return give_up();
  transport_->set_user(*this);
  port_.timers.arm(deadline_, port_.limits.goodbye_timeout, [this] { give_up(); });
}

Shedder Connection::shedder() {
  return [&loop = port_.loop, alive = alive_](Shed what) {
    loop.post([alive, what] {
      if (Connection* self = *alive) self->session_->shed(what);
    });
  };
}

void Connection::give_up() {
  deadline_.disarm();
  renewal_.reset();
  lookup_.reset();
  owner_.finished(*this);
}

void Connection::drain(std::chrono::milliseconds grace) {
  if (session_ != nullptr) return session_->drain(grace);
  if (grace.count() == 0) return give_up();
  grace_ = grace;
  port_.timers.arm(deadline_, grace, [this] { give_up(); });
}

void Connection::send_preface() {
  if (session_ != nullptr) session_->send_preface();
}

}  // namespace quorate::net
