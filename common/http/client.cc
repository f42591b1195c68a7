#include "common/http/client.h"

#include <utility>
#include <vector>

#include "common/http/connection.h"

namespace quorate::http {

Origin origin_of(const Url& server) {
  const std::string name{server.host_name()};
  std::string port{server.port()};
  if (port.empty()) port = server.is_tls() ? "443" : "80";
  return {server.is_unix() ? dial::Destination{{}, {}, server.socket_path()}
                           : dial::Destination{name, port, {}},
          server.host(), name, server.is_tls()};
}

struct Client::State {
  State(EventLoop& l, Origin s, ClientOptions o)
      : loop{l}, server{std::move(s)}, options{std::move(o)} {}

  struct Resting {
    std::shared_ptr<Connection> connection;
    std::chrono::steady_clock::time_point since;
  };

  EventLoop& loop;
  const Origin server;
  const ClientOptions options;
  std::vector<Resting> resting;  // some may be closed by now
  std::uint64_t generation = 0;  // only the connections of this generation are reused

  Result<std::shared_ptr<Connection>> connect() {
    dial::StreamOptions stream{{}, server.server_name, "http/1.1", options.tls_hooks};
    stream.tunnel_request = server.tunnel_request;
    if (server.is_tls && options.tls_hooks.worker != nullptr) {
      stream.make_tls = options.tls;
    } else if (server.is_tls) {
      auto made = options.tls ? options.tls() : dial::make_tls_context({});
      if (!made) return made.error();
      stream.tls = *std::move(made);
    }
    return std::make_shared<Connection>(loop, server.destination, std::move(stream),
                                        options.connect_timeout);
  }

  // Takes the most recently used idle connection, which is the furthest from its idle timeout.
  // Returns null if there is none. A connection's timer is not enough: a blocking caller runs the
  // loop only during its requests, and a firewall may have forgotten the connection since the last.
  std::shared_ptr<Connection> take_resting() {
    while (!resting.empty()) {
      Resting last = std::move(resting.back());
      resting.pop_back();
      const bool is_recent = std::chrono::steady_clock::now() - last.since < options.idle_timeout;
      if (is_recent && last.connection->is_free()) return std::move(last.connection);
      last.connection->close();
    }
    return nullptr;
  }

  void give_back(std::shared_ptr<Connection> connection, std::uint64_t its_generation) {
    if (its_generation != generation || !connection->is_free()) return connection->close();
    std::erase_if(resting, [](const auto& other) { return !other.connection->is_free(); });
    connection->rest(options.idle_timeout);
    resting.push_back({std::move(connection), std::chrono::steady_clock::now()});
  }
};

struct Call::State final : public Requester, public std::enable_shared_from_this<Call::State> {
  State(std::shared_ptr<Client::State> c, const Request& request, CallEvents e)
      : client{std::move(c)},
        generation{client->generation},
        events{std::move(e)},
        bytes{head_of(request, client->server.host) + request.body},
        body_rest{request.body_bytes.value_or(request.body.size()) - request.body.size()},
        expected{request.method == "HEAD" ? ResponseParser::Body::none
                                          : ResponseParser::Body::as_said},
        is_idempotent{request.is_idempotent || request.method == "GET" ||
                      request.method == "HEAD"} {}

  std::shared_ptr<Client::State> client;
  const std::uint64_t generation;  // the client's, when the call began
  CallEvents events;
  std::string bytes;
  std::uint64_t body_rest;
  ResponseParser::Body expected;
  bool is_idempotent;
  std::shared_ptr<Connection> connection;
  bool may_repeat = false;  // the connection is reused, and the server may have closed it
  bool is_over = false;     // the caller has given up
  bool was_opened = false;  // true if an earlier connection of this call was opened

  void start() {
    // A body that is sent in chunks cannot be repeated, so it gets a new connection.
    if (body_rest == 0) connection = client->take_resting();
    if (connection == nullptr) return start_anew();
    may_repeat = is_idempotent;
    connection->ask(weak_from_this(), may_repeat ? bytes : std::move(bytes), body_rest, expected);
  }

  void start_anew() {
    may_repeat = false;
    auto made = client->connect();
    if (made) {
      connection = *std::move(made);
      return connection->ask(weak_from_this(), std::move(bytes), body_rest, expected);
    }
    client->loop.post([weak = weak_from_this(), error = made.error()] {
      const auto self = weak.lock();
      if (self != nullptr && !self->is_over) self->events.failed(error);
    });
  }

  // May be called from within an event, so it must not destroy the callbacks.
  void give_up() {
    is_over = true;
    if (connection == nullptr) return;
    // After a plain close the kernel would still deliver the request once the network is back.
    if (!is_idempotent) connection->discard_unsent();
    std::exchange(connection, nullptr)->close();
  }

  // ---- Requester

  void on_head(const ResponseHead& head) override {
    if (!is_over && events.head) events.head(head);
  }
  void on_body(std::string_view chunk) override {
    if (!is_over && events.body) events.body(chunk);
  }
  void on_written() override {
    if (!is_over && body_rest > 0) events.written();
  }
  void on_responded() override {
    was_opened = true;
    client->give_back(std::exchange(connection, nullptr), generation);
    events.ended();
  }
  void on_failed(const Error& error, bool was_heard) override {
    was_opened = was_opened || (connection != nullptr && connection->was_opened());
    if (may_repeat && !was_heard) return start_anew();
    connection = nullptr;
    events.failed(error);
  }
};

Call::~Call() {
  if (state_ != nullptr) state_->give_up();
}
Call::Call(Call&&) noexcept = default;
Call& Call::operator=(Call&& other) noexcept {
  std::swap(state_, other.state_);
  return *this;
}

void Call::write(std::string chunk) {
  if (state_->connection == nullptr) return;
  state_->body_rest -= chunk.size();
  state_->connection->write(std::move(chunk));
}

bool Call::may_have_left() const {
  return state_->was_opened || (state_->connection != nullptr && state_->connection->was_opened());
}

Client::Client(EventLoop& loop, const Url& server, ClientOptions options)
    : Client{loop, origin_of(server), std::move(options)} {}

Client::Client(EventLoop& loop, Origin server, ClientOptions options)
    : state_{std::make_shared<State>(loop, std::move(server), std::move(options))} {}

Client::~Client() {
  if (state_ != nullptr) drop_connections();
}
Client::Client(Client&&) noexcept = default;

void Client::drop_connections() {
  ++state_->generation;
  state_->resting.clear();
}

Call Client::start(Request request, CallEvents events) {
  auto call = std::make_shared<Call::State>(state_, request, std::move(events));
  call->start();
  return Call{std::move(call)};
}

}  // namespace quorate::http
