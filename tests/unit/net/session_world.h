// A session's dependencies: a transport that takes as many bytes as the test allows, an owner, and
// an application that echoes requests.
#pragma once

#include <deque>
#include <string>
#include <utility>

#include "server/net/session.h"

namespace quorate::test {

struct FakeTransport final : net::Transport {
  void start(net::TransportUser& /*user*/) override {}
  void set_user(net::TransportUser& /*user*/) override {}
  std::size_t write(std::string_view bytes) override {
    const std::size_t taken = std::min(bytes.size(), capacity);
    capacity -= taken;
    sent += bytes.substr(0, taken);
    return taken;
  }
  [[nodiscard]] bool is_blocked() const override { return holds_last_record; }
  void pause_reading() override { is_paused = true; }
  void resume_reading() override { is_paused = false; }
  void shutdown(net::ClientInput /*input*/) override { is_shut_down = true; }

  std::size_t capacity = std::string::npos;
  std::string sent;
  bool holds_last_record = false;
  bool is_paused = false;
  bool is_shut_down = false;
};

struct FakeOwner final : net::SessionOwner {
  void will_flush(net::Session& session) override { dirty = &session; }
  void finished(net::Session& /*session*/) override { is_finished = true; }

  net::Session* dirty = nullptr;
  bool is_finished = false;
};

// Echoes requests. For "/later" and "/who-knows-when" it waits until the test calls respond().
struct Echo final : net::Application {
  struct Request final : net::Responder {
    Request(Echo& e, const net::RequestHead& head, net::ExchangePtr x)
        : echo{e}, exchange{std::move(x)}, path{head.path}, said{std::string{head.method} + " "} {
      said.append(head.authority).append(head.path).append("?").append(head.query).append(" ");
      if (may_last()) exchange->response_may_last();
    }
    void on_body(std::string_view bytes) override { said += bytes; }
    void on_end() override {
      if (path == "/later" || may_last()) return;
      respond();
    }
    [[nodiscard]] bool may_last() const { return path == "/who-knows-when"; }
    void on_writable() override { ++echo.writable; }
    void on_abandoned() override { ++echo.abandoned; }
    void on_cancelled() override { ++echo.cancelled; }
    void respond() { exchange->respond(200, {}, said); }

    Echo& echo;
    net::ExchangePtr exchange;
    std::string path;
    std::string said;
  };
  net::ResponderPtr open(const net::RequestHead& head, net::ExchangePtr exchange) override {
    boost::intrusive_ptr<Request> request{new Request{*this, head, std::move(exchange)}};
    requests.push_back(request);
    return request;
  }

  const std::shared_ptr<net::Account>& account() override { return memory; }

  std::shared_ptr<net::Account> memory = std::make_shared<net::Account>(4 << 20);
  std::deque<boost::intrusive_ptr<Request>> requests;
  int abandoned = 0;
  int cancelled = 0;
  int writable = 0;
};

}  // namespace quorate::test
