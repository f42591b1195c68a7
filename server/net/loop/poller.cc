#include "server/net/loop/poller.h"

#include <algorithm>
#include <cerrno>
#include <system_error>
#include <unistd.h>
#include <utility>

#include <boost/asio/io_context.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>

#include "common/ensure.h"

namespace quorate::net {
namespace {

int make_epoll_set() {
  const int set = ::epoll_create1(EPOLL_CLOEXEC);
  if (set < 0) throw std::system_error{errno, std::generic_category(), "creating an epoll set"};
  return set;
}

}  // namespace

struct Poller::EpollSet : boost::asio::posix::stream_descriptor {
  using basic_stream_descriptor::basic_stream_descriptor;
};

Poller::Poller(boost::asio::io_context& context)
    : set_{std::make_unique<EpollSet>(context, make_epoll_set())} {
  await_events();
}

Poller::~Poller() = default;

void Poller::await_events() {
  set_->async_wait(EpollSet::wait_read, [this](boost::system::error_code error) {
    if (error == boost::asio::error::operation_aborted) return;  // the poller is gone
    ENSURE(!error);
    // If more sockets are ready than fit, the next call begins with the others (epoll_wait(2)).
    const int count =
        ::epoll_wait(set_->native_handle(), events_.data(), static_cast<int>(events_.size()), 0);
    ENSURE(count >= 0 || errno == EINTR);
    unserved_ = std::span{events_}.first(static_cast<std::size_t>(std::max(count, 0)));
    serve_one();
    await_events();
  });
}

bool Poller::serve_one() {
  while (!unserved_.empty()) {
    const epoll_event event = unserved_.front();
    unserved_ = unserved_.subspan(1);
    const auto* socket = static_cast<PolledSocket*>(event.data.ptr);
    if (socket == nullptr) continue;  // closed meanwhile
    const bool is_broken = (event.events & (EPOLLERR | EPOLLHUP)) != 0;
    const Readiness ready = is_broken ? socket->wanted_ : socket->wanted_ & event.events;
    if (ready == 0) continue;
    socket->user_.on_ready(ready);
    return true;
  }
  return false;
}

// A socket that waits for nothing leaves the set. Otherwise an error on it would wake the loop
// endlessly, because epoll always reports errors (epoll_ctl(2)).
boost::system::error_code PolledSocket::wait_for(Readiness wanted) {
  if (wanted == wanted_ || !is_open()) return {};
  const int operation = wanted == 0 ? EPOLL_CTL_DEL : wanted_ == 0 ? EPOLL_CTL_ADD : EPOLL_CTL_MOD;
  epoll_event event{.events = wanted, .data = {.ptr = this}};
  if (::epoll_ctl(poller_.set_->native_handle(), operation, socket_, &event) != 0) {
    return {errno, boost::system::system_category()};
  }
  wanted_ = wanted;
  return {};
}

void PolledSocket::close() {
  if (!is_open()) return;
  // Closing alone would leave it in the set while a copy of the descriptor is open (epoll(7)).
  ENSURE(!wait_for(0));
  for (epoll_event& event : poller_.unserved_) {
    if (event.data.ptr == this) event.data.ptr = nullptr;
  }
  ::close(std::exchange(socket_, -1));
}

}  // namespace quorate::net
