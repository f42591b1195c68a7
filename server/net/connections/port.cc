#include "server/net/connections/port.h"

#include <cerrno>
#include <fcntl.h>
#include <list>
#include <netinet/tcp.h>
#include <optional>
#include <system_error>
#include <unistd.h>

#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/steady_timer.hpp>

#include "server/net/connections/connection_thread.h"
#include "server/net/connections/connections.h"
#include "server/net/connections/probe_filter.h"
#include "server/net/listen.h"
#include "server/net/loop/loop.h"

namespace quorate::net {
namespace asio = boost::asio;
namespace errc = boost::system::errc;
using boost::system::error_code;

namespace {

constexpr std::size_t kAcceptsPerTurn = 64;
// For the rest of a probe's request.
constexpr std::chrono::seconds kProbeGrace{1};

void set_options(const Endpoint& from, StreamSocket& socket, int unsent_bytes) {
  if (from.protocol().family() == AF_UNIX) return;
  error_code ignored;
  socket.set_option(asio::ip::tcp::no_delay{true}, ignored);
  socket.set_option(asio::socket_base::keep_alive{true}, ignored);
  if (unsent_bytes > 0) {
    ::setsockopt(socket.native_handle(), IPPROTO_TCP, TCP_NOTSENT_LOWAT, &unsent_bytes,
                 sizeof unsent_bytes);
  }
}

// Accepted sockets inherit the size. SO_RCVBUF doubles its value, and turns autotuning off. Only
// Linux 5.15 and later can turn that on again.
void shrink_receive_buffer(Acceptor& acceptor, int bytes) {
  constexpr int kLock = 72;  // SO_BUF_LOCK, which older headers lack
  const int socket = acceptor.native_handle();
  const auto set = [socket](int option, int value) {
    return ::setsockopt(socket, SOL_SOCKET, option, &value, sizeof value) == 0;
  };
  if (set(kLock, 0) && set(SO_RCVBUF, bytes / 2)) set(kLock, 0);
}

struct Listener {
  Listener(asio::io_context& context, Accepts a)
      : acceptor{context}, retry{context}, accepts{std::move(a)} {}
  Acceptor acceptor;
  asio::steady_timer retry;
  Accepts accepts;
  std::string unix_path;
};

}  // namespace

struct Port::State {
  State(PortContext c, Admission& a, Audience who)
      : context{std::move(c)}, admission{a}, audience{who}, connections{context, [this] {
                                                                          admission.left();
                                                                        }} {}

  PortContext context;
  Admission& admission;
  Audience audience;
  std::size_t threads_max = 0;
  std::list<Listener> listeners;
  Connections connections;                                 // those on the port's own loop
  std::vector<std::unique_ptr<ConnectionThread>> threads;  // for all others; made when needed
  std::size_t turn = 0;
  std::optional<ProbeFilter> probes;

  [[nodiscard]] std::size_t size() const {
    std::size_t size = connections.size();
    for (const auto& thread : threads) size += thread->size();
    return size;
  }

  void accept_on(Listener& listener) {
    listener.acceptor.async_wait(Acceptor::wait_read, [this, &listener](error_code error) {
      if (error || !listener.acceptor.is_open()) return;
      accept_waiting(listener);
    });
  }

  void accept_waiting(Listener& listener) {
    for (std::size_t i = 0; i < kAcceptsPerTurn; ++i) {
      const bool has_capacity = admission.has_capacity_for(audience) && has_memory();
      ConnectionThread* thread = has_capacity ? next_thread() : nullptr;
      StreamSocket socket =
          thread == nullptr ? StreamSocket{context.loop.context()} : thread->make_socket();
      Endpoint from;
      error_code error;
      listener.acceptor.accept(socket, from, error);
      if (is_out_of_descriptors(error)) {
        error = turn_away(listener, error);
        if (!error) continue;
      }
      if (error == asio::error::would_block) break;
      if (error == asio::error::connection_aborted) continue;
      if (error) return pause(listener, error);
      if (has_capacity) {
        take(std::move(socket), from, listener.accepts, thread);
      } else if (probes && listener.accepts.plain) {
        probes->add(std::move(socket), from);
      } else {
        report_no_capacity(from);
      }
    }
    accept_on(listener);
  }

  [[nodiscard]] bool has_memory() const {
    return context.application == nullptr || context.application->account()->accepts_clients();
  }
  void report_no_capacity(const Endpoint& from) {
    admission.turned_away(name_of(from), has_memory()
                                             ? "too many connections"
                                             : "too many connections for the memory limit");
  }

  // The connection ends after its first response.
  void take_probe(StreamSocket socket, const Endpoint& from) {
    if (!admission.has_capacity_for(Audience::monitors)) return report_no_capacity(from);
    admission.entered();
    Peer peer;
    peer.address = name_of(from);
    connections.add(std::move(socket), {}, std::move(peer)).drain(kProbeGrace);
  }

  void take(StreamSocket socket, const Endpoint& from, const Accepts& accepts,
            ConnectionThread* thread) {
    admission.entered();
    set_options(from, socket,
                audience == Audience::clients ? context.limits.socket_unsent_bytes : 0);
    Peer peer;
    peer.address = name_of(from);
    if (thread == nullptr) {
      connections.add(std::move(socket), accepts, std::move(peer));
    } else {
      thread->add(std::move(socket), accepts, std::move(peer));
    }
  }

  static bool is_out_of_descriptors(const error_code& error) {
    return error == errc::too_many_files_open || error == errc::too_many_files_open_in_system;
  }

  // Accepts the next client to close it at once.
  error_code turn_away(Listener& listener, const error_code& why) {
    Endpoint from;
    error_code error;
    admission.lend_spare();
    {
      StreamSocket socket{context.loop.context()};
      listener.acceptor.accept(socket, from, error);
    }
    admission.take_spare();
    if (!error) admission.turned_away(name_of(from), why.message());
    return error;
  }

  // The connections that exist go on.
  void pause(Listener& listener, const error_code& error) {
    context.log.warn("accepting a connection failed; trying again", {{"error", error.message()}});
    listener.retry.expires_after(std::chrono::milliseconds{100});
    listener.retry.async_wait([this, &listener](error_code stopped) {
      if (!stopped) accept_on(listener);
    });
  }

  // Null means the port's own loop. That loop takes the connection if it has none: a lone client is
  // served fastest there, because no other thread has to be woken.
  ConnectionThread* next_thread() {
    if (threads_max == 0 || connections.size() == 0) return nullptr;
    const std::size_t next = turn++ % threads_max;
    if (next == threads.size() && !add_thread()) return nullptr;
    return threads[next].get();
  }

  // False if the process lacks the descriptors for another loop.
  bool add_thread() {
    try {
      threads.push_back(
          std::make_unique<ConnectionThread>("connections-" + std::to_string(threads.size() + 1),
                                             context, [this] { admission.left(); }));
    } catch (const std::system_error&) {
      return false;
    }
    return true;
  }

  void flush() {
    connections.flush();
    for (const auto& thread : threads) thread->flush();
  }
};

Port::Port(Loop& loop, TimerWheel& timers, const Limits& limits, Admission& admission, Log log,
           Audience audience)
    : state_{std::make_unique<State>(PortContext{loop, timers, limits, nullptr, std::move(log),
                                                 audience == Audience::members ? "peer" : "client"},
                                     admission, audience)} {}

void Port::flush_at_turn_end() {
  state_->context.loop.at_turn_end([state = state_.get()] { state->flush(); });
}

Port::~Port() {
  for (const auto& listener : state_->listeners) {
    if (!listener.unix_path.empty()) ::unlink(listener.unix_path.c_str());
  }
}

std::uint16_t Port::bind(const Address& address, Accepts accepts) {
  Listener& listener =
      state_->listeners.emplace_back(state_->context.loop.context(), std::move(accepts));
  const std::uint16_t port = listen_on(address, listener.acceptor);
  if (address.is_unix) listener.unix_path = address.host;
  if (const int bytes = state_->context.limits.receive_buffer_bytes;
      bytes > 0 && state_->audience == Audience::clients) {
    shrink_receive_buffer(listener.acceptor, bytes);
  }
  error_code ignored;
  listener.acceptor.non_blocking(true, ignored);
  return port;
}

void Port::share(const Port& other) {
  for (Listener& bound : other.state_->listeners) {
    const int copy = ::fcntl(bound.acceptor.native_handle(), F_DUPFD_CLOEXEC, 0);
    if (copy < 0) throw std::system_error{errno, std::generic_category(), "listen"};
    Listener& listener =
        state_->listeners.emplace_back(state_->context.loop.context(), bound.accepts);
    listener.acceptor.assign(bound.acceptor.local_endpoint().protocol(), copy);
    listener.acceptor.non_blocking(true);
  }
}

void Port::open(Application& application, std::size_t threads_max) {
  state_->context.application = &application;
  state_->connections.set_application(application);
  state_->threads_max = threads_max;
  for (Listener& listener : state_->listeners) state_->accept_on(listener);
}

void Port::admit_probes(std::function<bool(std::string_view path)> is_probe) {
  State* const state = state_.get();
  state->probes.emplace(
      state->context.timers,
      ProbeFilter::Events{
          .is_probe = std::move(is_probe),
          .passed = [state](StreamSocket socket,
                            const Endpoint& from) { state->take_probe(std::move(socket), from); },
          .closed = [state](const Endpoint& from) { state->report_no_capacity(from); }});
}

void Port::delay_prefaces() {
  state_->context.is_starting = true;
  state_->connections.delay_prefaces();
}

void Port::send_preface() {
  state_->context.is_starting = false;
  state_->connections.send_preface();
  for (const auto& thread : state_->threads) thread->send_preface();
}

void Port::drain(std::chrono::milliseconds grace) {
  for (Listener& listener : state_->listeners) {
    // The system has connected these clients already, and closing the listener would reset them.
    if (grace.count() > 0 && listener.acceptor.is_open()) state_->accept_waiting(listener);
    error_code ignored;
    listener.acceptor.close(ignored);
  }
  state_->connections.drain(grace);
  for (const auto& thread : state_->threads) thread->drain(grace);
}

void Port::close() {
  if (state_->probes) state_->probes->clear();
  state_->connections.close();
  for (const auto& thread : state_->threads) thread->close();
}

std::size_t Port::connections() const {
  return state_->size();
}

}  // namespace quorate::net
