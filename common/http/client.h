// An HTTP/1.1 client for one server. Members use it for their peers, and the command line uses it
// for a server's HTTP paths. Connections are reused while the server keeps them open.
//
// If a reused connection breaks before the response, the server may have carried out the request or
// not. The client then repeats only an idempotent request (RFC 9110 §9.2.2); any other one fails.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "common/callback.h"
#include "common/dial/stream.h"
#include "common/dial/tls.h"
#include "common/http/message.h"
#include "common/sys/event_loop.h"
#include "common/text/url.h"

namespace quorate::http {

// The events of a request. They are called from the loop, never from within a method. Any event may
// destroy the call. The last event is `ended` or `failed`.
struct CallEvents {
  Callback<void(const ResponseHead&)> head;
  Callback<void(std::string_view)> body;  // one chunk, valid during the event
  Callback<void()> ended;
  Callback<void(const Error&)> failed;  // "connect: connection refused"
  Callback<void()> written{};           // Call::write() may be called: more of the body is wanted
};

// One request. Thread: the loop's thread.
class Call {
 public:
  ~Call();  // gives up; nothing is called afterwards
  Call(Call&&) noexcept;
  Call& operator=(Call&&) noexcept;

  // Sends the next chunk of a body whose length Request::body_bytes announced.
  // Requires: `written` was called since the last write().
  void write(std::string chunk);
  // False if no byte of the request can have reached the server yet.
  [[nodiscard]] bool may_have_left() const;
  // Changes while the request's bytes arrive; see dial::Stream::delivered_bytes().
  [[nodiscard]] std::uint64_t delivered_bytes() const;

  struct State;

 private:
  friend class Client;
  explicit Call(std::shared_ptr<State> state) : state_{std::move(state)} {}
  std::shared_ptr<State> state_;  // shared with the connection that serves it
};

// Where a client connects, and what it calls the server. Behind a proxy the two differ.
struct Origin {
  dial::Destination destination;
  std::string host;         // for the Host header
  std::string server_name;  // expected in the certificate
  bool is_tls = false;
  std::string tunnel_request{};  // see dial::StreamOptions
};

[[nodiscard]] Origin origin_of(const Url& server);

struct ClientOptions {
  // Called before each connection to an https URL, so that renewed certificate files take effect.
  std::function<Result<dial::TlsContext>()> tls{};
  dial::TlsHooks tls_hooks{};  // a worker requires `tls`
  std::chrono::nanoseconds connect_timeout = std::chrono::seconds{5};
  // Shorter than the idle timeout of etcd's servers (5 s). A request would be lost if the server
  // closed the connection just as the request was sent.
  std::chrono::nanoseconds idle_timeout = std::chrono::seconds{4};
};

// Thread: the loop's thread. The loop must outlive the client.
class Client {
 public:
  Client(EventLoop& loop, const Url& server, ClientOptions options = {});
  Client(EventLoop& loop, Origin server, ClientOptions options);
  ~Client();  // calls under way go on
  Client(Client&&) noexcept;

  [[nodiscard]] Call start(Request request, CallEvents events);
  // Closes the idle connections now, and the others when their calls end. The next request looks
  // the server's name up again.
  void drop_connections();

 private:
  friend struct Call::State;
  struct State;
  std::shared_ptr<State> state_;  // shared with the calls, whose connections come back to it
};

// Sends a request and collects the whole response.
class Fetch {
 public:
  struct Limits {
    std::chrono::nanoseconds time = std::chrono::seconds{5};
    std::size_t bytes = std::size_t{16} << 20;
  };
  // `done` is called from the loop; it may destroy the fetch.
  Fetch(EventLoop& loop, Client& client, Request request, Limits limits,
        Callback<void(Result<Response>)> done);
  ~Fetch();  // gives up; nothing is called afterwards

 private:
  void finish(Result<Response> result);

  Limits limits_;
  Callback<void(Result<Response>)> done_;
  Response response_;
  Timer deadline_;
  std::optional<Call> call_;
};

}  // namespace quorate::http
