#include "common/dial/dialer.h"

#include <algorithm>
#include <fcntl.h>
#include <list>
#include <utility>

#include <boost/asio/generic/stream_protocol.hpp>
#include <boost/asio/io_context.hpp>

#include "common/dial/step_error.h"

namespace quorate::dial {
namespace {

using boost::system::error_code;
using Protocol = boost::asio::generic::stream_protocol;

constexpr std::chrono::milliseconds kHeadStart{250};  // RFC 8305 §8: the recommended delay

}  // namespace

Addresses alternate_families(const Addresses& addresses) {
  Addresses sorted;
  Addresses rest = addresses;
  while (!rest.empty()) {
    const auto other = std::find_if(rest.begin(), rest.end(), [&](const SocketAddress& address) {
      return !sorted.empty() && address.family() != sorted.back().family();
    });
    const auto next = other == rest.end() ? rest.begin() : other;
    sorted.push_back(*next);
    rest.erase(next);
  }
  return sorted;
}

struct Dialer::State : std::enable_shared_from_this<State> {
  struct Attempt {
    Protocol::socket socket;
    int family;
  };

  State(EventLoop& l, Addresses a, Callback<void(Result<Connected>)> d)
      : loop{l}, addresses{std::move(a)}, done{std::move(d)}, head_start{l} {
    std::reverse(addresses.begin(), addresses.end());
  }

  void begin_next() {
    if (addresses.empty()) return;
    const SocketAddress address = addresses.back();
    addresses.pop_back();
    attempts.push_back({Protocol::socket{loop.context()}, address.family()});
    const auto attempt = std::prev(attempts.end());
    attempt->socket.async_connect({&address.bytes, address.size},
                                  [self = shared_from_this(), attempt](const error_code& error) {
                                    if (self->done) self->on_attempt(attempt, error);
                                  });
    // Asio leaves a socket open across exec, where a child would get a connection in our name.
    ::fcntl(attempt->socket.native_handle(), F_SETFD, FD_CLOEXEC);
    head_start.set(kHeadStart, [this] { begin_next(); });
  }

  void on_attempt(std::list<Attempt>::iterator attempt, const error_code& error) {
    if (!error) {
      error_code ignored;
      finish(Connected{attempt->socket.release(ignored), attempt->family});
      return;
    }
    attempts.erase(attempt);
    if (!addresses.empty()) {
      begin_next();
    } else if (attempts.empty()) {
      // A server that stops removes its unix socket.
      const bool is_refused = error == boost::system::errc::connection_refused ||
                              error == boost::system::errc::no_such_file_or_directory;
      finish(step_error("connect", error,
                        is_refused ? ConnectFailure::refused : ConnectFailure::unreachable));
    }
  }

  void finish(Result<Connected> result) {
    auto told = std::exchange(done, nullptr);
    stop();
    told(std::move(result));
  }

  void stop() {
    done = nullptr;
    head_start.cancel();
    for (Attempt& attempt : attempts) {
      error_code ignored;
      attempt.socket.close(ignored);
    }
  }

  EventLoop& loop;
  Addresses addresses;                     // not yet tried, the next one at the back
  Callback<void(Result<Connected>)> done;  // null once finished or stopped
  Timer head_start;
  std::list<Attempt> attempts;
};

Dialer::Dialer(EventLoop& loop, Addresses addresses, Callback<void(Result<Connected>)> done)
    : state_{std::make_shared<State>(loop, std::move(addresses), std::move(done))} {
  state_->begin_next();
}

Dialer::~Dialer() {
  state_->stop();
}

}  // namespace quorate::dial
