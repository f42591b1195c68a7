// Requests in HTTP/1.1 to one server: other members, and the pages of a server that the command
// line asks. Connections are kept for the next request while the server keeps them.
//
// If a kept connection breaks before the response, the server may have carried out the request or
// not. The client then repeats only an idempotent request (RFC 9110 §9.2.2); any other one fails.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "common/callback.h"
#include "common/dial/tls.h"
#include "common/http/message.h"
#include "common/sys/event_loop.h"
#include "common/text/url.h"

namespace quorate::http {

// What becomes of a request. Called from the loop, never from within a method; any of them may
// destroy the call, whose end is `ended` or `failed`.
struct CallEvents {
  Callback<void(const ResponseHead&)> head;
  Callback<void(std::string_view)> body;  // a piece, valid during the event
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

  // More of a body that was announced as longer. Requires: `written` was called, and this was not
  // called since.
  void write(std::string chunk);
  // False if the server cannot have got any of the request so far.
  [[nodiscard]] bool may_have_left() const;

  struct State;

 private:
  friend class Client;
  explicit Call(std::shared_ptr<State> state) : state_{std::move(state)} {}
  std::shared_ptr<State> state_;  // shared with the connection that serves it
};

struct ClientOptions {
  // Asked before each connection to an https URL, so that files may be renewed meanwhile.
  std::function<Result<dial::TlsContext>()> tls{};
  dial::TlsHooks tls_hooks{};  // a worker requires `tls`
  std::chrono::nanoseconds connect_timeout = std::chrono::seconds{5};
  // Shorter than that of etcd's servers (5 s): a request that meets their end would be lost.
  std::chrono::nanoseconds idle_timeout = std::chrono::seconds{4};
};

// Thread: the loop's thread. The loop outlives it.
class Client {
 public:
  Client(EventLoop& loop, const Url& server, ClientOptions options = {});
  ~Client();  // calls under way go on
  Client(Client&&) noexcept;

  [[nodiscard]] Call start(Request request, CallEvents events);

 private:
  friend struct Call::State;
  struct State;
  std::shared_ptr<State> state_;  // shared with the calls, whose connections come back to it
};

// The whole answer at once.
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
