#include "common/grpc/connection.h"

#include <utility>

namespace quorate::grpc {

using std::chrono::steady_clock;

namespace {

constexpr std::size_t kWriteBytesMax = std::size_t{256} * 1024;  // of one write

}  // namespace

// The stream opens, the peer's SETTINGS arrive, and then calls run until the connection closes.
struct Connection::State : std::enable_shared_from_this<State> {
  State(EventLoop& l, const Endpoint& endpoint, const ConnectionOptions& o, Events ev)
      : options{o},
        events{std::move(ev)},
        h2{o.h2},
        loop{l},
        connect_timer{l},
        keepalive_timer{l},
        stream{
            std::in_place, l, dial::Destination{endpoint.host, endpoint.port, endpoint.path},
            dial::StreamOptions{o.tls, o.server_name, "h2"},
            dial::Stream::Events{.opened = [this] { on_opened(); },
                                 .received = [this](std::string_view bytes) { on_received(bytes); },
                                 .written = [this] { on_written(); },
                                 .ended =
                                     [this] {
                                       close({Code::unavailable, "error reading from server: EOF",
                                              ConnectFailure::closed});
                                     },
                                 .failed = [this](const Error& error) { close(error); }}} {}

  const ConnectionOptions options;
  Events events;
  H2Client h2;
  EventLoop& loop;
  Timer connect_timer;
  Timer keepalive_timer;
  std::string output;  // where the next write is put together
  steady_clock::time_point last_heard{};
  bool is_open = false;
  bool is_ready = false;
  bool is_going_away = false;
  bool is_writing = false;
  bool is_ping_awaited = false;
  bool is_probed = false;
  bool is_flush_posted = false;
  std::optional<dial::Stream> stream;  // none: the connection is closed

  // ---- Connecting

  void start() {
    connect_timer.set(options.connect_timeout, [this] {
      close({Code::unavailable, "the peer did not respond in time"});
    });
  }

  void on_opened() {
    if (options.tls != nullptr && stream->protocol() != "h2") {
      close({Code::unavailable, "TLS handshake: the peer does not offer HTTP/2",
             ConnectFailure::handshake});
      return;
    }
    is_open = true;
    write();
  }

  // ---- Reading and writing

  void on_received(std::string_view bytes) {
    const auto self = shared_from_this();  // an event may destroy the connection
    last_heard = steady_clock::now();
    if (is_ping_awaited) arm_keepalive();
    const Status ok = h2.receive(bytes);
    if (h2.is_ready() && !is_ready && !h2.go_away()) on_ready();
    const bool was_probed = std::exchange(is_probed, false);
    dispatch();
    if (!ok) return close(ok.error());
    flush();
    if (was_probed && stream && !is_going_away) events.ready();
  }

  void on_ready() {
    is_ready = true;
    connect_timer.cancel();
    if (options.keepalive_time.count() > 0) arm_keepalive();
    events.ready();
  }

  // Reports the changes that receive() and take_output() recorded. Each event may close or destroy
  // the connection.
  void dispatch() {
    const auto self = shared_from_this();
    if (stream && h2.go_away() && !is_going_away) {
      is_going_away = true;
      events.going_away();
    }
    for (const StreamNumber touched : h2.take_touched()) {
      if (!stream) return;
      events.touched(touched);
    }
  }

  void flush() {
    if (is_flush_posted || !stream) return;
    is_flush_posted = true;
    loop.post([self = shared_from_this()] {
      self->is_flush_posted = false;
      self->write();
    });
  }

  void write() {
    if (is_writing || !is_open || !stream) return;
    if (const Status ok = h2.take_output(output, kWriteBytesMax); !ok) {
      close(ok.error());
      return;
    }
    if (!output.empty()) {
      is_writing = true;
      stream->write(output);
    }
    dispatch();
  }

  void on_written() {
    is_writing = false;
    write();
  }

  // ---- Keepalive

  void arm_keepalive() {
    is_ping_awaited = false;
    keepalive_timer.set(options.keepalive_time, [this] { on_keepalive(); });
  }

  void on_keepalive() {
    const auto silence = steady_clock::now() - last_heard;
    if ((h2.open_streams() == 0 && !is_probed) || silence < options.keepalive_time) {
      arm_keepalive();
      return;
    }
    h2.ping();
    flush();
    is_ping_awaited = true;  // any received bytes clear this
    keepalive_timer.set(options.keepalive_timeout, [this] {
      close({Code::unavailable, "keepalive ping failed to receive ACK within timeout"});
    });
  }

  // ---- Closing

  void close(const Error& error) {
    if (!stream) return;
    const auto self = shared_from_this();
    release();
    events.closed(error);
  }

  void release() {
    stream.reset();
    connect_timer.cancel();
    keepalive_timer.cancel();
  }
};

Connection::Connection(EventLoop& loop, const Endpoint& endpoint, const ConnectionOptions& options,
                       Events events)
    : state_{std::make_shared<State>(loop, endpoint, options, std::move(events))} {
  state_->start();
}

Connection::~Connection() {
  state_->release();
}

H2Client& Connection::h2() {
  return state_->h2;
}

dial::Stream::Step Connection::awaited() const {
  if (!state_->stream || state_->is_ready) return {};
  const dial::Stream::Step step = state_->stream->awaited();
  if (!step.name.empty()) return step;
  return {"HTTP/2 settings (the server may be starting, or not a member yet)"};
}

bool Connection::probe_if_silent(std::chrono::nanoseconds time) {
  if (state_->is_probed || steady_clock::now() - state_->last_heard < time) return false;
  state_->is_probed = true;
  state_->h2.probe();
  state_->flush();
  return true;
}

void Connection::flush() {
  state_->flush();
}

}  // namespace quorate::grpc
