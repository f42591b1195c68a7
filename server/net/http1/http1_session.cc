#include "server/net/http1/http1_session.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <ctime>
#include <optional>
#include <string>

#include "common/ensure.h"
#include "server/net/http1/http1_head.h"
#include "server/net/http1/http1_parser.h"
#include "server/net/http1/http1_states.h"
#include "server/net/outbox.h"
#include "server/net/stall.h"

namespace quorate::net {
namespace {

class Http1Session;

// The response to the request that is being served.
class Http1Exchange final : public Exchange {
 public:
  Http1Exchange(Http1Session& session, TimerWheel& timers, HolderPtr holder)
      : session_{&session}, timers_{timers}, holder_{std::move(holder)} {}

  void respond(int status, const HeaderLines& headers, std::string body) override;
  void begin(int status, const HeaderLines& headers) override;
  void write(std::string chunk) override;
  void finish(const HeaderLines& trailers) override;
  void reset(ResetCode code) override;
  void take_over() override;
  void limit_body_time() override;
  void response_may_last() override;
  void mark_as_watch() override { holder_->set_only_watching(true); }
  void hold_body(bool is_held) override;
  [[nodiscard]] std::size_t unsent_bytes() const override;
  [[nodiscard]] bool is_open() const override { return session_ != nullptr; }
  [[nodiscard]] TimerWheel& timers() override { return timers_; }
  [[nodiscard]] Holder& holder() const override { return *holder_; }

  void detach() { session_ = nullptr; }

 private:
  Http1Session* session_;  // null once the response is complete or the client is gone
  TimerWheel& timers_;
  HolderPtr holder_;
  bool is_begun_ = false;
  bool is_chunked_ = false;
};

class Http1Session final : public Session, public Http1Events {
 public:
  Http1Session(SessionOwner& owner, Transport& transport, const Peer& peer,
               Application& application, const Limits& limits, TimerWheel& timers)
      : owner_{owner},
        transport_{transport},
        peer_{peer},
        application_{application},
        holder_{new Holder{application.account(), peer.address, owner.shedder()}},
        limits_{limits},
        timers_{timers},
        parser_{*this, limits.header_bytes_max} {
    transport_.charge_to(holder_);
    connection_charge_.set(*holder_, kConnectionBytes + (peer_.is_tls ? kTlsBytes : 0));
    arm(limits_.header_timeout);
  }
  ~Http1Session() override { cancel(); }

  // ---- TransportUser

  [[nodiscard]] bool wants_short_read() const override {
    return is_raw() ? holder_->account().is_input_full() : holder_->must_await_turn();
  }
  [[nodiscard]] bool is_reading_bulk() const override {
    return body_bytes_ > kBulkBodyBytes && !parser_.is_done();
  }
  void on_bytes(std::string_view bytes) override {
    if (is_over()) return;
    if (input_.empty()) {
      input_.append(consume(bytes));
    } else {
      input_.append(bytes);
      consume_input();
    }
    check_input();
    pace_reading();
    count_standing();
  }
  // Received requests still get their responses, unless a response may take any time or its request
  // is incomplete.
  void on_input_end() override {
    if (may_last() || (exchange_ != nullptr && !parser_.is_done())) return on_closed({});
    is_input_ended_ = true;
    mark_dirty(owner_);
  }
  void on_writable() override {
    is_blocked_ = false;
    mark_dirty(owner_);
  }
  void on_closed(const std::string& /*why*/) override {
    cancel();
    owner_.finished(*this);
  }

  // ---- Session

  void flush() override {
    clear_dirty();
    if (is_over()) return;
    send_output();
    if (is_backlogged_ && unsent() < Exchange::kBacklogBytes) {
      is_backlogged_ = false;
      if (const ResponderPtr responder = responder_) responder->on_writable();
    }
    if (is_over()) return;
    if (!input_.empty() && !is_held()) consume_input();
    // A pipelined request may have begun a long response, but its client has gone.
    if (is_input_ended_ && may_last()) return on_closed({});
    pace_reading();
    count_standing();
    look_soon();
    if (is_input_ended_ && exchange_ == nullptr && !is_held()) advance(ConnectionState::closing);
    if (is_input_ended_ && responder_ != nullptr && !timer_.is_armed()) report_abandoned_soon();
    if (connection_ == ConnectionState::closing && output_.is_empty() && !is_blocked_) end();
  }

  void send_response() override {
    if (!is_over()) send_output();
  }

  void shed(Shed what) override {
    const Stall& stall = what == Shed::stalled_uploads ? stalls_.input : stalls_.output;
    if (is_over() || (what != Shed::connection && !stall.is_stalled())) return;
    transport_.reset();
    on_closed({});
  }

  // HTTP/1.1 can announce the end of a connection only in a response. A busy client sends another
  // request within the grace, and learns of the end without losing that request.
  void drain(std::chrono::milliseconds grace) override {
    advance(ConnectionState::last_request);
    if (exchange_ != nullptr || is_over()) return;
    if (grace.count() > 0) return arm(grace);
    advance(ConnectionState::closing);
    mark_dirty(owner_);
  }

  // ---- Http1Events

  void on_head() override {
    disarm();
    if (!parser_.is_keep_alive()) advance(ConnectionState::last_request);
    holder_->set_only_watching(false);
    exchange_ = new Http1Exchange{*this, timers_, holder_};
    Refusal refusal = check_head(parser_.headers(), version());
    if (refusal.status == 0) refusal = check_target(parser_.method(), parser_.target());
    if (refusal.status != 0) return reject(refusal);
    // An HTTP/1.0 client would mistake "100 Continue" for the response (RFC 9110 §10.1.1).
    if (!is_http10() && parser_.headers().find("expect") == "100-continue") {
      output_.add("HTTP/1.1 100 Continue\r\n\r\n");
      mark_dirty(owner_);
    }
    const Target target = split_target(parser_.target());
    RequestHead head;
    head.method = parser_.method();
    head.path = target.path;
    head.query = target.query;
    head.authority = target.authority.empty() ? parser_.headers().find("host") : target.authority;
    head.headers = &parser_.headers();
    head.peer = &peer_;
    head.allows_take_over = !is_http10() && !parser_.headers().has("content-length") &&
                            !parser_.headers().has("transfer-encoding");
    responder_ = application_.open(head, exchange_);
  }
  void on_body(std::string_view chunk) override {
    holder_->received(chunk.size());
    body_bytes_ += chunk.size();
    stalls_.input.moved();
    const ResponderPtr responder = responder_;
    if (responder != nullptr) responder->on_body(chunk);
  }
  void on_request_end() override {
    if (is_raw()) return;
    disarm();
    const ResponderPtr responder = responder_;
    if (responder != nullptr) responder->on_end();
  }

  // ---- For the exchange

  void head(int status, const HeaderLines& headers, std::string_view framing,
            std::string_view phrase = {}) {
    // A long body is not read to its end for nothing, and only the head can say so (RFC 9112 §9.6).
    if (parser_.body_rest() > kDiscardBytesMax) advance(ConnectionState::last_request);
    write_head(status, headers, framing, phrase);
    output_.add(head_);
    mark_dirty(owner_);
  }
  void body(std::string_view bytes) {
    if (!is_head_request()) output_.add(bytes);
    body_grew();
  }
  void body(std::string&& bytes) {
    if (!is_head_request()) output_.add_owned(std::move(bytes));
    body_grew();
  }
  void body_grew() {
    unsent_charge_.set(*holder_, output_.held_bytes());
    if (unsent() >= Exchange::kBacklogBytes) is_backlogged_ = true;
    mark_dirty(owner_);
  }
  // The response is complete: serve the next request, or close.
  void responded() {
    if (exchange_ != nullptr) exchange_->detach();
    exchange_ = nullptr;
    responder_ = nullptr;
    response_ = ResponseState::complete;
    if (request_ == RequestState::held) request_ = RequestState::begun;
    if (connection_ == ConnectionState::last_request) advance(ConnectionState::closing);
    // A body that nobody wants any more is read to its end, within limits.
    if (!parser_.is_done()) arm(limits_.header_timeout);
    mark_dirty(owner_);
    if (is_parsing_) return;
    // The responses to pipelined requests are sent together.
    if (input_.empty()) owner_.has_response(*this);
    take_next();
    consume_input();
  }
  void abort() {
    advance(ConnectionState::closing);
    output_.clear();
    is_blocked_ = false;
    unsent_charge_.set(*holder_, output_.held_bytes());
    responded();
  }
  [[nodiscard]] bool is_http10() const { return parser_.is_http10(); }
  void begin_stream() {
    response_ = ResponseState::streaming;
    // Only the end of the connection ends the body.
    if (is_http10()) advance(ConnectionState::last_request);
  }
  void take_over() {
    request_ = RequestState::raw;
    response_ = ResponseState::streaming;
    advance(ConnectionState::last_request);
  }
  void limit_body_time() {
    has_body_timeout_ = true;
    upload_mark_ = holder_->upload_mark();
    if (!parser_.is_done()) arm(limits_.body_timeout);
  }
  void response_may_last() {
    if (response_ == ResponseState::pending) response_ = ResponseState::lasting;
    if (is_input_ended_) mark_dirty(owner_);
  }
  void hold_body(bool is_held) {
    look_soon();
    RequestState next = is_held ? RequestState::held : RequestState::begun;
    if (is_raw()) next = is_held ? RequestState::raw_held : RequestState::raw;
    if (std::exchange(request_, next) == next) return;
    if (has_body_timeout_ && !parser_.is_done()) is_held ? disarm() : arm(limits_.body_timeout);
    mark_dirty(owner_);
  }
  [[nodiscard]] bool is_raw() const { return request_ >= RequestState::raw; }
  [[nodiscard]] std::size_t unsent() const { return output_.size(); }

 private:
  // The state of the connection never goes back.
  void advance(ConnectionState state) { connection_ = std::max(connection_, state); }
  [[nodiscard]] bool is_closing() const { return connection_ >= ConnectionState::closing; }
  [[nodiscard]] bool is_over() const { return connection_ == ConnectionState::over; }
  [[nodiscard]] bool is_head_request() const { return parser_.method() == "HEAD"; }
  [[nodiscard]] MinorVersion version() const {
    return is_http10() ? MinorVersion::http10 : MinorVersion::http11;
  }

  void write_head(int status, const HeaderLines& headers, std::string_view framing,
                  std::string_view phrase) {
    const std::time_t now = std::time(nullptr);
    if (std::exchange(date_second_, now) != now) date_ = http_date(now);
    head_.clear();
    Appender out{head_};
    append_status_line(version(), status, phrase, out);
    append_fields(headers, out);
    out << "Date: " << date_ << "\r\n";
    if (connection_ != ConnectionState::open) {
      out << "Connection: close\r\n";
    } else if (is_http10()) {
      out << "Connection: keep-alive\r\n";
    }
    out << framing << "\r\n";
  }

  static constexpr std::size_t kConnectionBytes = 8 * 1024;
  static constexpr std::size_t kAheadBytesMax = 64 * 1024;
  static constexpr std::size_t kDiscardBytesMax = 256 * 1024;
  // A longer body is a snapshot, or a rare request above the default limit.
  static constexpr std::size_t kBulkBodyBytes = std::size_t{2} << 20;
  // Some clients close their side together with the request, and then read the response.
  static constexpr std::chrono::milliseconds kAbandonedAfter{100};

  void report_abandoned_soon() {
    timers_.arm(timer_, kAbandonedAfter, [this] {
      if (const ResponderPtr responder = responder_) responder->on_abandoned();
    });
  }

  // True if the response may have no end, or may come much later.
  [[nodiscard]] bool may_last() const {
    return response_ == ResponseState::lasting || response_ == ResponseState::streaming;
  }

  // True while parsing must wait: a complete request awaits its response, the body is held, the
  // client does not read its responses, or the session is ending.
  [[nodiscard]] bool is_held() const {
    return is_closing() || request_ == RequestState::held || (parser_.is_done() && !is_raw()) ||
           unsent() >= Exchange::kBacklogBytes;
  }
  // Stops reading a held body, and from a client that sends too far ahead of its responses.
  void pace_reading() {
    const bool pauses = (request_ == RequestState::held && !parser_.is_done()) ||
                        request_ == RequestState::raw_held ||
                        (is_held() && input_.size() >= kAheadBytesMax);
    if (pauses == is_paused_) return;
    is_paused_ = pauses;
    pauses ? transport_.pause_reading() : transport_.resume_reading();
  }
  // The parser limits the size of a head. Within a body it leaves only incomplete chunk headers and
  // trailers in the input; this function limits those.
  void check_input() {
    if (is_held() || !parser_.is_head_done() || input_.size() <= kAheadBytesMax) return;
    reject({400, {}, "400 Bad Request"});
    std::string{}.swap(input_);
  }

  // Parses as far as possible and returns the rest.
  std::string_view consume(std::string_view bytes) {
    while (!bytes.empty() && !is_held()) {
      if (is_raw()) {
        on_body(bytes);
        return {};
      }
      const std::size_t taken = parse(bytes);
      bytes.remove_prefix(taken);
      if (taken == 0) break;
    }
    return bytes;
  }

  void consume_input() {
    std::string input;
    input.swap(input_);
    input_.insert(0, consume(input));
  }

  std::size_t parse(std::string_view bytes) {
    is_parsing_ = true;
    if (request_ == RequestState::idle) {
      request_ = RequestState::begun;
      arm(limits_.header_timeout);
    }
    const std::size_t taken = parser_.put(bytes);
    is_parsing_ = false;
    if (const auto after = std::exchange(timeout_to_arm_, std::nullopt)) arm(*after);
    switch (parser_.fault()) {
      case Http1Fault::none:
        break;
      case Http1Fault::malformed:
        reject({400, {}, "400 Bad Request"});
        break;
      case Http1Fault::headers_too_large:
        reject({431, {}, "431 Request Header Fields Too Large"});
        break;
    }
    take_next();
    return taken;
  }

  // Prepares for the next request once this request and its response are both complete.
  void take_next() {
    if (response_ != ResponseState::complete || is_closing() || !parser_.is_done()) return;
    request_ = RequestState::idle;
    response_ = ResponseState::pending;
    body_bytes_ = 0;
    has_body_timeout_ = false;
    parser_.next_request();
    arm(limits_.idle_timeout);
  }

  void reject(const Refusal& why) {
    advance(ConnectionState::closing);
    if (response_ < ResponseState::streaming) respond_with_refusal(why);
    if (exchange_ != nullptr) exchange_->detach();
    exchange_ = nullptr;
    if (responder_ != nullptr) std::exchange(responder_, nullptr)->on_cancelled();
    mark_dirty(owner_);
  }
  void respond_with_refusal(const Refusal& why) {
    const std::string length = "Content-Length: " + std::to_string(why.body.size()) + "\r\n";
    head(why.status, {{"content-type", "text/plain; charset=utf-8"}}, length, why.phrase);
    output_.add(why.body);
    response_ = ResponseState::complete;
  }

  // Most requests arrive in one read and need no timer. So arming waits until the parser returns.
  void arm(std::chrono::nanoseconds after) {
    if (!is_parsing_) return timers_.arm(timer_, after, [this] { timed_out(); });
    timeout_to_arm_ = after;
  }
  void disarm() {
    timer_.disarm();
    timeout_to_arm_.reset();
  }
  // An incomplete request gets a 408. An idle connection closes without a response.
  void timed_out() {
    if (request_ != RequestState::idle && !parser_.is_done()) {
      const bool is_wanted = has_body_timeout_ && response_ != ResponseState::complete;
      if (is_wanted && holder_->has_uploaded_since(upload_mark_)) return limit_body_time();
      return reject({408, {}, "408 Request Timeout"});
    }
    advance(ConnectionState::closing);
    mark_dirty(owner_);
  }

  // A stream is exempt from the response timeout: it has no end, and its writer stops by itself.
  void look_soon() {
    if (is_over() || !stalls_.needs_look(is_blocked_)) return;
    timers_.arm(stalls_.next_look, kMoment, [this] {
      stalls_.look(!is_held(), is_blocked_, is_blocked_);
      const Stall& output = stalls_.output;
      stalls_.report(output.is_stalled() ? output_.held_bytes() : 0, output.time());
      const bool is_stream = response_ == ResponseState::streaming;
      if (is_stream || output.time() <= limits_.response_timeout) return look_soon();
      output_.clear();
      end();
    });
  }

  void send_output() {
    if (is_blocked_ || output_.is_empty()) return;
    while (!is_blocked_ && !output_.is_empty()) {
      const auto next = output_.front();
      const std::size_t taken = transport_.write(next);
      is_blocked_ = taken < next.size() || transport_.is_blocked();
      output_.pop(taken);
      holder_->sent(taken);
      if (taken > 0) stalls_.output.moved();
    }
    unsent_charge_.set(*holder_, output_.held_bytes());
  }
  void count_standing() {
    const std::size_t head = parser_.target().size() + parser_.headers().bytes() + input_.size();
    if (!is_over()) standing_charge_.set(*holder_, head);
  }

  void end() {
    const bool is_heard =
        request_ == RequestState::idle || (parser_.is_done() && !is_raw() && input_.empty());
    cancel();
    std::string{}.swap(input_);  // the session lives on until the client closes too
    transport_.shutdown(is_heard ? ClientInput::is_over : ClientInput::goes_on);
    owner_.finished(*this);
  }

  void cancel() {
    advance(ConnectionState::over);
    disarm();
    holder_->closed();
    unsent_charge_.clear();
    standing_charge_.clear();
    connection_charge_.clear();
    stalls_.stop();
    if (exchange_ != nullptr) std::exchange(exchange_, nullptr)->detach();
    if (responder_ != nullptr) std::exchange(responder_, nullptr)->on_cancelled();
  }

  SessionOwner& owner_;
  Transport& transport_;
  const Peer& peer_;
  Application& application_;
  HolderPtr holder_;
  Stalls stalls_{*holder_};
  Charge connection_charge_{Use::connection};
  Charge standing_charge_{Use::standing};
  Charge unsent_charge_{Use::output};
  const Limits& limits_;
  TimerWheel& timers_;
  Http1Parser parser_;
  std::string input_;  // received and not parsed: part of a head, or pipelined requests
  Outbox output_;
  std::string head_;                              // of the last response; its memory is used again
  boost::intrusive_ptr<Http1Exchange> exchange_;  // null between requests
  ResponderPtr responder_;
  std::size_t body_bytes_ = 0;  // of the present request, so far
  Timer timer_;
  std::optional<std::chrono::nanoseconds> timeout_to_arm_;  // once the parser returns
  std::size_t upload_mark_ = 0;                             // when the body's timeout began
  std::time_t date_second_ = 0;
  std::string date_;
  RequestState request_ = RequestState::idle;
  ResponseState response_ = ResponseState::pending;
  ConnectionState connection_ = ConnectionState::open;
  // Each of these can be true in any state.
  bool is_parsing_ = false;        // the parser is calling this session
  bool has_body_timeout_ = false;  // it does not run while the body is held
  bool is_input_ended_ = false;    // the client sends no more
  bool is_paused_ = false;         // nothing is read
  bool is_blocked_ = false;        // the socket takes nothing now
  bool is_backlogged_ = false;     // the writer waits for on_writable()
};

void Http1Exchange::respond(int status, const HeaderLines& headers, std::string body) {
  if (!is_open()) return;
  ENSURE(!is_begun_);
  std::array<char, 48> framing{"Content-Length: "};
  char* at = framing.data() + 16;
  at = std::to_chars(at, framing.data() + framing.size() - 2, body.size()).ptr;
  *at++ = '\r';
  *at++ = '\n';
  // The length in a 304 would have to be that of the unsent content (RFC 9110 §8.6).
  session_->head(status, headers, {framing.data(), status == 304 ? framing.data() : at});
  session_->body(std::move(body));
  session_->responded();
}

void Http1Exchange::begin(int status, const HeaderLines& headers) {
  if (!is_open()) return;
  ENSURE(!is_begun_);
  is_begun_ = true;
  session_->begin_stream();
  // A caller that states the length must write exactly that many bytes, or call reset().
  const bool has_length =
      std::ranges::count(headers, std::string_view{"content-length"}, &HeaderLine::name) > 0;
  is_chunked_ = !session_->is_http10() && !has_length;
  session_->head(status, headers, is_chunked_ ? "Transfer-Encoding: chunked\r\n" : "");
}

void Http1Exchange::write(std::string chunk) {
  if (!is_open() || chunk.empty()) return;
  ENSURE(is_begun_);
  if (!is_chunked_) return session_->body(std::move(chunk));
  std::array<char, 20> size;
  char* at = std::to_chars(size.data(), size.data() + 16, chunk.size(), 16).ptr;
  *at++ = '\r';
  *at++ = '\n';
  session_->body(std::string_view{size.data(), at});
  session_->body(std::move(chunk));
  session_->body(std::string_view{"\r\n"});
}

void Http1Exchange::finish(const HeaderLines& trailers) {
  if (!is_open()) return;
  ENSURE(is_begun_);
  if (is_chunked_) {
    std::string end;
    append_fields(trailers, Appender{end} << "0\r\n");
    end += "\r\n";
    session_->body(std::string_view{end});
  }
  session_->responded();
}

void Http1Exchange::reset(ResetCode /*code*/) {
  if (is_open()) session_->abort();
}

void Http1Exchange::take_over() {
  if (!is_open()) return;
  ENSURE(!is_begun_);
  is_begun_ = true;
  session_->take_over();
}

void Http1Exchange::limit_body_time() {
  if (is_open()) session_->limit_body_time();
}

void Http1Exchange::response_may_last() {
  if (is_open()) session_->response_may_last();
}

void Http1Exchange::hold_body(bool is_held) {
  if (is_open()) session_->hold_body(is_held);
}

std::size_t Http1Exchange::unsent_bytes() const {
  return session_ == nullptr ? 0 : session_->unsent();
}

}  // namespace

std::unique_ptr<Session> make_http1_session(SessionOwner& owner, Transport& transport,
                                            const Peer& peer, Application& application,
                                            const Limits& limits, TimerWheel& timers) {
  return std::make_unique<Http1Session>(owner, transport, peer, application, limits, timers);
}

}  // namespace quorate::net
