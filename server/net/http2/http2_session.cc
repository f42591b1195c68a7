#include "server/net/http2/http2_session.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <optional>
#include <string>

#include <nghttp2/nghttp2.h>

#include "common/ensure.h"
#include "server/net/http2/field_cutter.h"
#include "server/net/http2/http2_head.h"
#include "server/net/http2/http2_options.h"
#include "server/net/http2/http2_stream.h"
#include "server/net/outbox.h"

namespace quorate::net {
namespace {

std::string_view view(const std::uint8_t* bytes, std::size_t size) {
  return {reinterpret_cast<const char*>(bytes), size};
}

// Distinguishes the ping of drain() from a keepalive ping.
constexpr std::array<std::uint8_t, 8> kDrainPing{'s', 't', 'o', 'p', 'p', 'i', 'n', 'g'};

// The memory of an idle connection, and of a stream with its call.
constexpr std::size_t kConnectionBytes = 24 * 1024;
constexpr std::size_t kStreamBytes = 3 * 1024;

class Http2Session final : public Session, public Http2Link {
 public:
  Http2Session(SessionOwner& owner, Transport& transport, const Peer& peer,
               Application& application, const Limits& limits, TimerWheel& timers)
      : owner_{owner},
        transport_{transport},
        peer_{peer},
        application_{application},
        holder_{new Holder{application.account(), peer.address, owner.shedder()}},
        limits_{limits},
        timers_{timers} {
    transport_.charge_to(holder_);
    connection_charge_.set(*holder_, kConnectionBytes + (peer_.is_tls ? kTlsBytes : 0));
    open();
    arm_keepalive(limits_.keepalive_interval);
  }
  ~Http2Session() override { close_session(); }

  // ---- TransportUser

  [[nodiscard]] bool wants_short_read() const override { return holder_->must_await_turn(); }
  void on_bytes(std::string_view bytes) override {
    if (session_ == nullptr || is_broken_) return;
    client_is_there();
    const auto read = [this](std::string_view part) {
      const auto* data = reinterpret_cast<const std::uint8_t*>(part.data());
      if (nghttp2_session_mem_recv(session_, data, part.size()) < 0) is_broken_ = true;
    };
    if (!cutter_.put(bytes, read)) go_away(NGHTTP2_ENHANCE_YOUR_CALM, "header list too large");
    watch_head();
    if (is_blocked_ && (ahead_ += bytes.size()) > limits_.ahead_bytes_max) {
      transport_.pause_reading();
    }
    output_waits();
  }
  void on_writable() override {
    is_blocked_ = false;
    stalls_.output.moved();
    output_waits();
  }
  void on_closed(const std::string& /*why*/) override {
    close_session();
    owner_.finished(*this);
  }

  // ---- Session

  void flush() override {
    clear_dirty();
    if (session_ == nullptr) return;
    standing_charge_.set(*holder_, standing_bytes_);
    if (is_silent_ && !is_broken_) return;
    pace_uploads();
    while (session_ != nullptr && !is_blocked_) {
      fill_output();
      if (output_.is_empty()) break;
      send_output();
    }
    if (session_ == nullptr) return;
    if (is_over()) return end();
    charge_output();
    standing_charge_.set(*holder_, standing_bytes_);
    if (!is_blocked_ && std::exchange(ahead_, 0) > limits_.ahead_bytes_max) {
      transport_.resume_reading();
    }
    look_soon();
    tell_writers();
  }
  void shed(Shed what) override;

  // Two steps (RFC 9113 §6.8). The first GOAWAY refuses no stream, and a PING follows it. With the
  // client's acknowledgement all its streams have arrived, and the second GOAWAY names the last.
  void drain(std::chrono::milliseconds grace) override {
    if (session_ == nullptr || is_draining_) return;
    if (grace.count() == 0 || is_silent_) return refuse_new_streams();
    if (grace_.is_armed()) return;
    nghttp2_submit_shutdown_notice(session_);
    timers_.arm(grace_, grace, [this] { refuse_new_streams(); });
    output_waits();
  }

  void delay_preface() override { is_silent_ = true; }
  void send_preface() override {
    if (std::exchange(is_silent_, false)) output_waits();
  }

  // ---- Http2Link

  nghttp2_session* raw() override { return session_; }
  void output_waits() override { mark_dirty(owner_); }
  void backlog_left(Http2Stream& stream) override { writers_.emplace_back(&stream); }
  TimerWheel& timers() override { return timers_; }
  Holder& holder() override { return *holder_; }
  void count_unsent(const Http2Stream& stream, std::ptrdiff_t change) override {
    unsent_ += static_cast<std::size_t>(change);
    if (stream.is_watch()) unsent_events_ += static_cast<std::size_t>(change);
    charge_output();
  }
  void count_watches(int change) override {
    watches_ += change;
    holder_->set_only_watching(false);
    charge_output();
  }

 private:
  // etcd's clients send their watches, lists and keep-alives over one connection.
  void charge_output() {
    unsent_charge_.set(*holder_, unsent_ + output_.held_bytes());
    if (watches_ > 0) holder_->set_only_watching(unsent_ - unsent_events_ <= kSmallResponseBytes);
  }

  // ---- What nghttp2 reports

  int begin_headers(const nghttp2_frame& frame) {
    if (frame.hd.type != NGHTTP2_HEADERS || frame.headers.cat != NGHTTP2_HCAT_REQUEST) return 0;
    is_silent_ = false;
    building_.begin(frame.hd.stream_id);
    return 0;
  }

  int header(const nghttp2_frame& frame, std::string_view name, std::string_view value) {
    if (frame.hd.type != NGHTTP2_HEADERS || frame.headers.cat != NGHTTP2_HCAT_REQUEST) return 0;
    if (!is_head_too_long()) building_.add(name, value);
    return 0;
  }
  [[nodiscard]] std::size_t head_bytes_max() const {
    return std::min(limits_.header_bytes_max, FieldCutter::kTextBytesMax);
  }
  [[nodiscard]] bool is_head_too_long() const { return building_.bytes() > head_bytes_max(); }

  int frame_received(const nghttp2_frame& frame) {
    switch (frame.hd.type) {
      case NGHTTP2_HEADERS:
        if (frame.headers.cat == NGHTTP2_HCAT_REQUEST) head_complete(frame.hd.stream_id);
        [[fallthrough]];
      case NGHTTP2_DATA:
        if ((frame.hd.flags & NGHTTP2_FLAG_END_STREAM) != 0) remote_ended(frame.hd.stream_id);
        break;
      case NGHTTP2_SETTINGS:
        // A narrower window may have left a stream without credit.
        if ((frame.hd.flags & NGHTTP2_FLAG_ACK) == 0) break;
        for (Http2Stream& stream : streams_) stream.received(0);
        break;
      case NGHTTP2_PING:
        if ((frame.hd.flags & NGHTTP2_FLAG_ACK) == 0) {
          ping_received();
        } else if (grace_.is_armed() && std::ranges::equal(frame.ping.opaque_data, kDrainPing)) {
          refuse_new_streams();
        }
        break;
      default:
        break;
    }
    return 0;
  }

  void head_complete(std::int32_t id) {
    if (is_head_too_long()) {
      building_.abandon();
      building_.shrink();
      // gRPC's clients read this as RESOURCE_EXHAUSTED.
      nghttp2_submit_rst_stream(session_, NGHTTP2_FLAG_NONE, id, NGHTTP2_ENHANCE_YOUR_CALM);
      return;
    }
    if (!building_.finish()) {
      nghttp2_submit_rst_stream(session_, NGHTTP2_FLAG_NONE, id, NGHTTP2_PROTOCOL_ERROR);
      return;
    }
    RequestHead head = building_.request();
    head.peer = &peer_;
    auto* stream = new Http2Stream{*this, id, head.method == "HEAD" ? Body::none : Body::sent,
                                   kStreamBytes + building_.bytes()};
    standing_bytes_ += stream->standing_bytes();
    intrusive_ptr_add_ref(static_cast<Exchange*>(stream));  // released in stream_closed
    streams_.push_back(*stream);
    nghttp2_session_set_stream_user_data(session_, id, stream);

    stream->set_responder(application_.open(head, stream));
    building_.shrink();
  }

  Http2Stream* stream_of(std::int32_t id) {
    return static_cast<Http2Stream*>(nghttp2_session_get_stream_user_data(session_, id));
  }

  void remote_ended(std::int32_t id) {
    Http2Stream* stream = stream_of(id);
    if (stream == nullptr) return;
    stream->remote_ended();
    const ResponderPtr responder{stream->responder()};
    if (responder != nullptr) responder->on_end();
  }

  int data_received(std::int32_t id, std::string_view bytes) {
    // The connection's window never closes, or partly received uploads could block each other.
    nghttp2_session_consume_connection(session_, bytes.size());
    acknowledge_slow_upload();
    Http2Stream* stream = stream_of(id);
    if (stream == nullptr) return 0;
    holder_->received(bytes.size());
    if (stream->is_uploading()) stalls_.input.moved();
    const ResponderPtr responder{stream->responder()};
    if (responder != nullptr) responder->on_body(bytes);
    stream->received(bytes.size());
    return 0;
  }

  int frame_sent(const nghttp2_frame& frame) {
    unacknowledged_since_.reset();
    // Submitted together with the GOAWAY, the PING would overtake it.
    if (frame.hd.type == NGHTTP2_GOAWAY && grace_.is_armed()) {
      nghttp2_submit_ping(session_, NGHTTP2_FLAG_NONE, kDrainPing.data());
    }
    if (frame.hd.type != NGHTTP2_HEADERS && frame.hd.type != NGHTTP2_DATA) return 0;
    ping_strikes_ = 0;
    if (frame.hd.type == NGHTTP2_DATA) stalls_.output.moved();
    if ((frame.hd.flags & NGHTTP2_FLAG_END_STREAM) == 0) return 0;
    Http2Stream* stream = stream_of(frame.hd.stream_id);
    if (stream != nullptr && !stream->is_remote_ended()) {
      // The response is complete, so further input is not wanted (RFC 9113 §8.1).
      nghttp2_submit_rst_stream(session_, NGHTTP2_FLAG_NONE, frame.hd.stream_id, NGHTTP2_NO_ERROR);
    }
    return 0;
  }

  // A response's headers or trailers are too long to send. Reset the stream, or the client would
  // wait.
  int frame_not_sent(const nghttp2_frame& frame) {
    if (frame.hd.type != NGHTTP2_HEADERS) return 0;
    if (Http2Stream* stream = stream_of(frame.hd.stream_id); stream != nullptr) {
      stream->reset(ResetCode::internal_error);
    }
    return 0;
  }

  int stream_closed(std::int32_t id) {
    if (id == building_.stream()) building_.abandon();
    if (Http2Stream* stream = stream_of(id); stream != nullptr) forget(*stream);
    return 0;
  }

  void forget(Http2Stream& stream) {
    streams_.erase(streams_.iterator_to(stream));
    standing_bytes_ -= stream.standing_bytes();
    stream.closed();
    intrusive_ptr_release(static_cast<Exchange*>(&stream));
  }

  void pace_uploads();
  void acknowledge_slow_upload();
  void ping_received();
  void refuse_new_streams();
  void go_away(std::uint32_t code, std::string_view why);  // and ends the connection

  // ---- Set-up

  void open();
  static void set_callbacks(nghttp2_session_callbacks* callbacks);
  static Http2Session& self(void* user) { return *static_cast<Http2Session*>(user); }

  void arm_keepalive(std::chrono::nanoseconds after) {
    timers_.arm(keepalive_, after, [this] { keepalive_due(); });
  }
  void client_is_there();
  void keepalive_due();
  [[nodiscard]] bool has_output() const { return unsent_ > 0 || is_blocked_; }
  [[nodiscard]] bool is_reading() const { return ahead_ <= limits_.ahead_bytes_max; }
  void look_soon();
  void watch_head();

  // ---- Output

  void fill_output() {
    while (output_.size() < limits_.output_bytes_max) {
      const std::uint8_t* frame = nullptr;
      const auto size = nghttp2_session_mem_send(session_, &frame);
      if (size < 0) is_broken_ = true;
      if (size <= 0) return;
      output_.add(view(frame, static_cast<std::size_t>(size)));
    }
  }

  void send_output() {
    while (!is_blocked_ && !output_.is_empty()) {
      const auto next = output_.front();
      const std::size_t taken = transport_.write(next);
      is_blocked_ = taken < next.size() || transport_.is_blocked();
      output_.pop(taken);
    }
  }

  void tell_writers() {
    if (writers_.empty()) return;
    std::vector<boost::intrusive_ptr<Http2Stream>> writers;
    writers.swap(writers_);
    for (const auto& stream : writers) {
      const ResponderPtr responder{stream->responder()};
      if (responder != nullptr) responder->on_writable();
    }
  }

  [[nodiscard]] bool is_over() const {
    // A broken session ends even while its output is blocked; the client then misses the GOAWAY.
    if (is_broken_) return true;
    if (is_blocked_) return false;
    const bool is_done =
        nghttp2_session_want_read(session_) == 0 && nghttp2_session_want_write(session_) == 0;
    return is_done || (is_draining_ && streams_.empty());
  }

  void end() {
    constexpr std::chrono::milliseconds kBusyFor{400};
    close_session();
    // A busy client still acknowledges the last responses. A closed socket would reply with a
    // reset, and the client could lose those responses.
    const bool is_busy = is_draining_ && timers_.now() - last_heard_ < kBusyFor;
    transport_.shutdown(is_broken_ || is_busy ? ClientInput::goes_on : ClientInput::is_over);
    owner_.finished(*this);
  }

  // Ends every stream, so that the responders stop. Harmless when called again.
  void close_session() {
    if (session_ == nullptr) return;
    keepalive_.disarm();
    head_deadline_.disarm();
    grace_.disarm();
    nghttp2_session* session = session_;
    session_ = nullptr;
    while (!streams_.empty()) forget(streams_.front());
    nghttp2_session_del(session);
    holder_->closed();
    unsent_charge_.clear();
    standing_charge_.clear();
    connection_charge_.clear();
    stalls_.stop();
  }

  SessionOwner& owner_;
  Transport& transport_;
  const Peer& peer_;
  Application& application_;
  HolderPtr holder_;
  std::size_t standing_bytes_ = 0;
  Stalls stalls_{*holder_};
  Charge connection_charge_{Use::connection};
  Charge standing_charge_{Use::standing};
  Charge unsent_charge_{Use::output};
  const Limits& limits_;
  TimerWheel& timers_;
  nghttp2_session* session_ = nullptr;
  FieldCutter cutter_;
  Http2Head building_;
  boost::intrusive::list<Http2Stream> streams_;             // each holds a reference
  std::vector<boost::intrusive_ptr<Http2Stream>> writers_;  // to be told on_writable
  Outbox output_;                                           // frames made
  bool is_blocked_ = false;                                 // the socket takes nothing now
  bool is_broken_ = false;         // the session has failed: try to send the reason, then close
  bool is_draining_ = false;       // the last GOAWAY was submitted
  bool is_silent_ = false;         // see delay_preface()
  bool is_narrow_ = false;         // see pace_uploads()
  Timer grace_;                    // armed between the two GOAWAYs
  std::size_t ahead_ = 0;          // received while blocked
  std::size_t unsent_ = 0;         // of all streams
  std::size_t unsent_events_ = 0;  // of the watches among them
  int watches_ = 0;
  Timer head_deadline_;  // armed while a header block is under way
  Timer keepalive_;
  std::chrono::nanoseconds last_heard_ = timers_.now();
  bool awaits_pong_ = false;                           // nothing was received since our last ping
  std::optional<std::chrono::nanoseconds> last_ping_;  // of the client
  int ping_strikes_ = 0;
  std::optional<std::chrono::nanoseconds> unacknowledged_since_;  // the first DATA since our output
};

void Http2Session::set_callbacks(nghttp2_session_callbacks* callbacks) {
  nghttp2_session_callbacks_set_on_begin_headers_callback(
      callbacks, [](nghttp2_session*, const nghttp2_frame* frame, void* user) {
        return self(user).begin_headers(*frame);
      });
  nghttp2_session_callbacks_set_on_header_callback(
      callbacks, [](nghttp2_session*, const nghttp2_frame* frame, const std::uint8_t* name,
                    std::size_t name_size, const std::uint8_t* value, std::size_t value_size,
                    std::uint8_t, void* user) {
        return self(user).header(*frame, view(name, name_size), view(value, value_size));
      });
  nghttp2_session_callbacks_set_on_frame_recv_callback(
      callbacks, [](nghttp2_session*, const nghttp2_frame* frame, void* user) {
        return self(user).frame_received(*frame);
      });
  nghttp2_session_callbacks_set_on_data_chunk_recv_callback(
      callbacks,
      [](nghttp2_session*, std::uint8_t, std::int32_t id, const std::uint8_t* data,
         std::size_t size, void* user) { return self(user).data_received(id, view(data, size)); });
  nghttp2_session_callbacks_set_on_frame_send_callback(
      callbacks, [](nghttp2_session*, const nghttp2_frame* frame, void* user) {
        return self(user).frame_sent(*frame);
      });
  nghttp2_session_callbacks_set_on_frame_not_send_callback(
      callbacks, [](nghttp2_session*, const nghttp2_frame* frame, int, void* user) {
        return self(user).frame_not_sent(*frame);
      });
  nghttp2_session_callbacks_set_on_stream_close_callback(
      callbacks, [](nghttp2_session*, std::int32_t id, std::uint32_t, void* user) {
        return self(user).stream_closed(id);
      });
}

void Http2Session::open() {
  nghttp2_session_callbacks* callbacks = nullptr;
  ENSURE(nghttp2_session_callbacks_new(&callbacks) == 0);
  set_callbacks(callbacks);
  ENSURE(nghttp2_session_server_new2(&session_, callbacks, this, http2_options(limits_).get()) ==
         0);
  nghttp2_session_callbacks_del(callbacks);

  const std::array<nghttp2_settings_entry, 3> settings{{
      {NGHTTP2_SETTINGS_INITIAL_WINDOW_SIZE, limits_.stream_window_bytes},
      {NGHTTP2_SETTINGS_MAX_HEADER_LIST_SIZE, static_cast<std::uint32_t>(head_bytes_max())},
      {NGHTTP2_SETTINGS_MAX_CONCURRENT_STREAMS, limits_.streams_max},
  }};
  nghttp2_submit_settings(session_, NGHTTP2_FLAG_NONE, settings.data(), settings.size());
  nghttp2_session_set_local_window_size(session_, NGHTTP2_FLAG_NONE, 0,
                                        static_cast<std::int32_t>(limits_.connection_window_bytes));
  output_waits();
}

// Holding bodies does not slow a burst of thousands of streams, because each begins with a whole
// window. So their connection gets narrow windows for a while (RFC 9113 §6.9.2).
void Http2Session::pace_uploads() {
  const std::size_t input = holder_->bytes(Use::input);
  const bool is_narrow = is_narrow_ ? input > kBurstOverBytes
                                    : input > kOwnBytes && holder_->account().is_input_full();
  if (std::exchange(is_narrow_, is_narrow) == is_narrow) return;
  const nghttp2_settings_entry window{
      NGHTTP2_SETTINGS_INITIAL_WINDOW_SIZE,
      is_narrow ? std::uint32_t{kTinyBytes} : limits_.stream_window_bytes};
  nghttp2_submit_settings(session_, NGHTTP2_FLAG_NONE, &window, 1);
}

// A client's keepalive ping waits behind its upload, and the client gives up unless it receives
// something. On a slow link, nghttp2's own updates of our large windows would be far too rare.
void Http2Session::acknowledge_slow_upload() {
  constexpr std::chrono::seconds kSilenceMax{1};
  if (!unacknowledged_since_) unacknowledged_since_ = last_heard_;
  if (last_heard_ - *unacknowledged_since_ < kSilenceMax) return;
  unacknowledged_since_.reset();
  nghttp2_submit_window_update(session_, NGHTTP2_FLAG_NONE, 0,
                               nghttp2_session_get_effective_recv_data_length(session_));
}

// Clients that ping too often are cut off, as gRPC prescribes (proposal A8): the third offence
// since data was last sent ends the connection. Over TLS etcd serves gRPC through Go's HTTP server,
// which has no such limit, and clients are configured for that.
void Http2Session::ping_received() {
  if (peer_.is_tls) return;
  const auto now = timers_.now();
  const auto least = streams_.empty() ? std::chrono::milliseconds{std::chrono::hours{2}}
                                      : limits_.ping_interval_min;
  const bool is_too_soon = last_ping_ && now - *last_ping_ < least - TimerWheel::kTick;
  last_ping_ = now;
  if (!is_too_soon || ++ping_strikes_ <= 2) return;
  go_away(NGHTTP2_ENHANCE_YOUR_CALM, "too_many_pings");
}

void Http2Session::refuse_new_streams() {
  grace_.disarm();
  is_draining_ = true;
  is_silent_ = false;
  nghttp2_submit_goaway(session_, NGHTTP2_FLAG_NONE,
                        nghttp2_session_get_last_proc_stream_id(session_), NGHTTP2_NO_ERROR,
                        nullptr, 0);
  output_waits();
}

void Http2Session::go_away(std::uint32_t code, std::string_view why) {
  nghttp2_submit_goaway(session_, NGHTTP2_FLAG_NONE,
                        nghttp2_session_get_last_proc_stream_id(session_), code,
                        reinterpret_cast<const std::uint8_t*>(why.data()), why.size());
  is_broken_ = true;
}

void Http2Session::client_is_there() {
  last_heard_ = timers_.now();
  if (std::exchange(awaits_pong_, false)) arm_keepalive(limits_.keepalive_interval);
}

// Only silence since the ping counts: an idle client sends nothing but ping acknowledgements.
void Http2Session::keepalive_due() {
  const auto silent = timers_.now() - last_heard_;
  if (awaits_pong_) {
    is_broken_ = true;
  } else if (silent < limits_.keepalive_interval) {
    return arm_keepalive(limits_.keepalive_interval - silent);
  } else {
    awaits_pong_ = true;
    nghttp2_submit_ping(session_, NGHTTP2_FLAG_NONE, nullptr);
    arm_keepalive(limits_.keepalive_timeout);
  }
  output_waits();
}

// The response timeout ends complete responses, and then a connection that has nothing else.
void Http2Session::look_soon() {
  if (!stalls_.needs_look(has_output())) return;
  timers_.arm(stalls_.next_look, kMoment, [this] {
    stalls_.look(is_reading() && std::ranges::any_of(streams_, &Http2Stream::is_uploading),
                 has_output(), is_blocked_);
    const Stall& output = stalls_.output;
    std::size_t bytes = output.is_stalled() ? output_.held_bytes() : 0;
    auto longest = output.time();
    for (Http2Stream& stream : streams_) {
      longest = std::max(longest, stream.look(output, limits_.response_timeout));
      bytes += stream.stalled_bytes(output);
    }
    stalls_.report(bytes, longest);
    if (!is_blocked_ || output.time() <= limits_.response_timeout ||
        std::ranges::any_of(streams_, &Http2Stream::is_open))
      return look_soon();
    is_broken_ = true;
    output_waits();
  });
}

// No frame reaches a client that does not read its socket. Only a reset frees the kernel's buffers.
// A paused process with no other stream loses its connection too: gRPC then reports UNAVAILABLE.
void Http2Session::shed(Shed what) {
  if (session_ == nullptr) return;
  const auto is_stalled = [&](const Http2Stream& stream) {
    return what == Shed::stalled_uploads ? stalls_.input.is_stalled() && stream.is_uploading()
                                         : stream.stalled_bytes(stalls_.output) > 0;
  };
  const bool is_quiet = timers_.now() - last_heard_ >= kStallTime - kMoment;
  if (what == Shed::connection || (is_blocked_ && stalls_.output.is_stalled()) ||
      (is_quiet && std::ranges::all_of(streams_, is_stalled))) {
    go_away(NGHTTP2_ENHANCE_YOUR_CALM, "the member is short of memory");
    if (!is_blocked_) fill_output();
    send_output();
    transport_.reset();
    return on_closed({});
  }
  for (Http2Stream& stream : streams_) {
    if (is_stalled(stream)) stream.shed();
  }
  stalls_.report(0);
}

// A client sends a header block all at once, unless it is slow on purpose. Only blocks that take
// more than one read are timed.
void Http2Session::watch_head() {
  if (building_.stream() == 0 && !cutter_.is_gathering()) {
    head_deadline_.disarm();
  } else if (!head_deadline_.is_armed()) {
    timers_.arm(head_deadline_, limits_.header_timeout, [this] {
      if (!is_reading()) return watch_head();
      go_away(NGHTTP2_ENHANCE_YOUR_CALM, "header block not received in time");
      output_waits();
    });
  }
}

}  // namespace

std::unique_ptr<Session> make_http2_session(SessionOwner& owner, Transport& transport,
                                            const Peer& peer, Application& application,
                                            const Limits& limits, TimerWheel& timers) {
  return std::make_unique<Http2Session>(owner, transport, peer, application, limits, timers);
}

}  // namespace quorate::net
