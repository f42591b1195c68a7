// One connection: an nghttp2 client, its link, and the server's real HTTP/2 session.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include <nghttp2/nghttp2.h>

#include "server/net/connection_limits.h"
#include "server/net/session.h"

namespace quorate::overload {

using Time = std::chrono::milliseconds;
inline constexpr Time kForEver = std::chrono::hours{1};

// What became of the requests of a group.
struct Outcome {
  std::size_t asked = 0;
  std::size_t served = 0;
  std::size_t refused = 0;  // after a wait, with an error to retry
  std::size_t cut = 0;      // by a reset of the stream or the connection
  Time longest{};
};

// Clients that do the same, and share a link.
struct Group {
  std::string path;  // see Member
  std::size_t bytes = 0;
  std::size_t connections = 1;
  std::size_t streams = 1;  // at once, on each connection
  std::size_t rounds = 1;
  Time start{};
  std::size_t rate = 200'000'000;  // bytes a second
  Time delay{};                    // one way
  std::size_t pause_after = 0;     // bytes of bodies, again and again
  Time pause{};
  bool withholds_window = false;  // reads its socket, but no stream
  bool pings = false;
  bool has_watch = false;  // a quiet one on each connection, as etcd's clients have
  Outcome outcome{};
};

class Client final : net::Transport, net::SessionOwner {
 public:
  Client(Group& group, net::Application& member, const net::Limits& limits,
         net::TimerWheel& timers);
  ~Client() override;
  Client(const Client&) = delete;
  Client& operator=(const Client&) = delete;

  void run_client(Time now);
  void run_server();
  [[nodiscard]] bool is_open() const { return server_ != nullptr; }
  [[nodiscard]] bool is_done() const {
    return !is_open() || (calls_.empty() && rounds_ == group.rounds);
  }

  Group& group;

 private:
  struct Call {
    Time start;
    std::size_t unsent = 0;
    bool is_refused = false;
  };
  // One direction. Its bytes count until they are read, as in TCP's windows.
  struct Pipe {
    void push(Time arrival, std::string_view data);
    [[nodiscard]] std::string pop(Time now, std::size_t most);
    std::deque<std::pair<Time, std::string>> packets;
    std::size_t bytes = 0;
  };

  void start(net::TransportUser& /*user*/) override {}
  void set_user(net::TransportUser& /*user*/) override {}
  std::size_t write(std::string_view bytes) override;
  void pause_reading() override { is_unread_ = true; }
  void resume_reading() override { is_unread_ = false; }
  void shutdown(net::ClientInput /*input*/) override {}
  void will_flush(net::Session& /*session*/) override { is_dirty_ = true; }
  void finished(net::Session& /*session*/) override { is_finished_ = true; }
  net::Shedder shedder() override {
    return [this](net::Shed what) { sheds_.push_back(what); };
  }

  static Client& self(void* user) { return *static_cast<Client*>(user); }
  std::int32_t submit(const std::string& path, std::size_t bytes);
  void ask();
  void ended(std::int32_t id, std::uint32_t error);
  void moved(std::size_t bytes);

  net::Peer peer_;
  std::size_t tick_bytes_;  // of the link
  std::size_t pipe_bytes_;
  Time now_{};
  Time pause_end_{};
  std::size_t moved_ = 0;
  std::size_t rounds_ = 0;
  std::map<std::int32_t, Call> calls_;
  std::int32_t watch_ = 0;  // the stream of Group::has_watch
  Pipe up_;
  Pipe down_;
  std::vector<net::Shed> sheds_;
  bool is_unread_ = false;
  bool is_blocked_ = false;
  bool is_dirty_ = false;
  bool is_finished_ = false;
  bool has_news_ = true;  // the client may have something to send
  nghttp2_session* client_ = nullptr;
  std::unique_ptr<net::Session> server_;
};

}  // namespace quorate::overload
