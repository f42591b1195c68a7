// Tells which sockets of a loop are ready.
//
// Asio can wait for sockets too, but each of its waits calls epoll_ctl, which adds a system call to
// every request. Here a socket stays in an epoll set until it waits for something else. Asio waits
// for the whole set, which is readable while it has events (epoll(7)).
#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <span>
#include <sys/epoll.h>

#include <boost/system/error_code.hpp>

namespace boost::asio {
class io_context;
}

namespace quorate::net {

// A combination of kReadable and kWritable.
using Readiness = std::uint32_t;
inline constexpr Readiness kReadable = EPOLLIN;
inline constexpr Readiness kWritable = EPOLLOUT;

// Thread: its loop.
class Poller {
 public:
  explicit Poller(boost::asio::io_context& context);
  ~Poller();
  Poller(const Poller&) = delete;
  Poller& operator=(const Poller&) = delete;

  // A handler of the context finds the ready sockets and serves the first. This serves the next
  // one, so that the loop can end its turn after any of them. False if none is left.
  bool serve_one();

 private:
  friend class PolledSocket;
  struct EpollSet;

  void await_events();

  std::unique_ptr<EpollSet> set_;
  std::array<epoll_event, 64> events_{};
  std::span<epoll_event> unserved_;  // of events_
};

// Owns a socket. Thread: its poller's, which lives as long as the socket is open.
class PolledSocket {
 public:
  class User {
   public:
    virtual ~User() = default;
    // `ready` has only events that the socket waits for. A failed socket is ready for all of those.
    // The call may close or destroy any socket.
    virtual void on_ready(Readiness ready) = 0;
  };

  PolledSocket(Poller& poller, int socket, User& user)
      : poller_{poller}, user_{user}, socket_{socket} {}
  ~PolledSocket() { close(); }
  PolledSocket(const PolledSocket&) = delete;
  PolledSocket& operator=(const PolledSocket&) = delete;

  // From now on the user is called again and again while the socket is ready for any of `wanted`.
  // Costs nothing if `wanted` is unchanged. Fails if the system can watch no more sockets.
  [[nodiscard]] boost::system::error_code wait_for(Readiness wanted);
  void close();

  [[nodiscard]] bool is_open() const { return socket_ >= 0; }
  [[nodiscard]] int descriptor() const { return socket_; }

 private:
  friend class Poller;

  Poller& poller_;
  User& user_;
  int socket_;
  Readiness wanted_ = 0;
};

}  // namespace quorate::net
