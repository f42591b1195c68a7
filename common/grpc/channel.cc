#include "common/grpc/channel.h"

#include <algorithm>
#include <list>
#include <optional>
#include <ostream>
#include <unordered_map>
#include <utility>

#include "common/grpc/endpoint.h"
#include "common/grpc/link.h"
#include "common/grpc/status.h"
#include "common/thread_checker.h"

namespace quorate::grpc {
namespace {

using std::chrono::nanoseconds;

constexpr std::uint32_t kEnhanceYourCalm = 11;  // RFC 9113 §7
// TCP repeats a lost SYN after this time, and then backs off (RFC 6298 §2.1, §5.5).
constexpr std::chrono::seconds kFirstSynTimeout{1};
constexpr std::chrono::seconds kSilenceBeforeProbe{1};
// A probed endpoint keeps its turn in the round robin for this long.
constexpr std::chrono::milliseconds kProbeTimeout{250};

// One endpoint and the state of its connection.
struct Target {
  Target(EventLoop& loop, std::string_view text)
      : endpoint{parse_endpoint(text)}, retry{loop}, probe_timer{loop} {}

  const Endpoint endpoint;
  std::unique_ptr<Link> link;  // null: not connected and not trying to
  EventLoop::Instant dialed;
  bool is_ready = false;
  bool is_probed = false;  // and has not responded yet
  Timer retry;
  Timer probe_timer;      // runs for kProbeTimeout after a probe
  nanoseconds backoff{};  // before the next attempt
  Error last_error;
  nanoseconds keepalive_time{};
};

}  // namespace

class Channel::State final : public CallState::Host {
 public:
  State(EventLoop& loop, ChannelOptions options, Rng rng);
  ~State() override;

  EventLoop& loop() override { return loop_; }
  std::size_t send_bytes_max() const override { return options_.send_bytes_max; }
  void begin_again(const std::shared_ptr<CallState>& call) override;
  void ended(const std::shared_ptr<CallState>& call) override;

  std::shared_ptr<CallState> start(std::string_view method, const CallOptions& options,
                                   CallEvents events);
  void reconnect_now();
  bool has_connection() const;
  bool has_failed() const;
  std::vector<CallError> connection_errors() const;
  void dump(std::ostream& out) const;

 private:
  void connect(Target& target);
  void reconnect_later(Target& target, nanoseconds after);
  nanoseconds next_backoff(Target& target);
  void on_ready(Target& target);
  void on_going_away(Target& target);
  void on_closed(Target& target, const Error& error);
  void on_retired_closed(Link* link, const Error& error);
  void bury(std::unique_ptr<Link> link, const Error& error);
  void fail_if_hopeless(CallState& call);
  void probe_silent_targets();
  void place_waiting();
  void place(const std::shared_ptr<CallState>& call);
  bool begin(Target& target, const std::shared_ptr<CallState>& call);
  Metadata request_fields(const Target& target, const CallState& call) const;
  ConnectionOptions connection_options(const Target& target) const;

  ThreadChecker thread_checker_;
  EventLoop& loop_;
  const ChannelOptions options_;
  Rng rng_;
  std::vector<std::unique_ptr<Target>> targets_;
  std::vector<std::unique_ptr<Link>> retired_;  // got a GOAWAY, but still have running calls
  std::size_t next_target_ = 0;
  bool has_started_ = false;
  using Queue = std::list<std::shared_ptr<CallState>>;
  Queue waiting_;  // for a connection
  // All calls that have not ended, each with its position in `waiting_` if it is there.
  std::unordered_map<std::shared_ptr<CallState>, std::optional<Queue::iterator>> calls_;
};

Channel::State::State(EventLoop& loop, ChannelOptions options, Rng rng)
    : loop_{loop}, options_{std::move(options)}, rng_{rng} {
  for (const std::string& text : options_.endpoints) {
    targets_.push_back(std::make_unique<Target>(loop, text));
    targets_.back()->backoff = options_.backoff_first;
    targets_.back()->keepalive_time = options_.keepalive_time;
  }
}

Channel::State::~State() {
  while (!calls_.empty()) calls_.begin()->first->abandon();
}

// ---- Connections

ConnectionOptions Channel::State::connection_options(const Target& target) const {
  ConnectionOptions options;
  options.h2.message_bytes_max = options_.receive_bytes_max;
  options.tls = options_.tls;
  if (options_.renewable_tls != nullptr) {
    if (const auto newest = options_.renewable_tls->newest()) options.tls = *newest;
  }
  options.server_name =
      options_.tls_server_name.empty() ? target.endpoint.server_name : options_.tls_server_name;
  options.connect_timeout = options_.connect_timeout;
  options.keepalive_time = target.keepalive_time;
  options.keepalive_timeout = options_.keepalive_timeout;
  return options;
}

void Channel::State::connect(Target& target) {
  ENSURE(target.link == nullptr);
  target.retry.cancel();
  target.dialed = std::chrono::steady_clock::now();
  target.link = std::make_unique<Link>(
      loop_, target.endpoint, connection_options(target),
      Link::Events{.ready = [this, &target] { on_ready(target); },
                   .going_away = [this, &target] { on_going_away(target); },
                   .closed = [this, &target](const Error& error) { on_closed(target, error); }});
}

void Channel::State::on_ready(Target& target) {
  target.is_ready = true;
  target.last_error = {};
  target.backoff = options_.backoff_first;
  target.is_probed = false;
  target.probe_timer.cancel();
  place_waiting();
}

void Channel::State::place_waiting() {
  // place() may queue a call again.
  for (std::size_t left = waiting_.size(); left > 0 && !waiting_.empty(); --left) {
    const auto call = std::move(waiting_.front());
    waiting_.pop_front();
    calls_.at(call).reset();
    place(call);
  }
}

// Twice as long after each failure, up to the maximum, give or take a fifth.
nanoseconds Channel::State::next_backoff(Target& target) {
  const nanoseconds backoff = target.backoff;
  target.backoff = std::min(backoff * 2, options_.backoff_max);
  return backoff * rng_.between(80, 120) / 100;
}

void Channel::State::reconnect_later(Target& target, nanoseconds after) {
  target.retry.set(after, [this, &target] { connect(target); });
}

void Channel::State::reconnect_now() {
  const auto now = std::chrono::steady_clock::now();
  for (const auto& target : targets_) {
    if (target->link != nullptr) {
      // Only the TCP handshake is cut short. A name lookup or TLS may take its time.
      if (target->link->awaited().failure != ConnectFailure::no_response) target->dialed = now;
      if (now - target->dialed < kFirstSynTimeout) continue;
      target->link.reset();
    }
    connect(*target);
  }
}

void Channel::State::on_closed(Target& target, const Error& error) {
  const bool was_ready = std::exchange(target.is_ready, false);
  target.last_error = error;
  auto link = std::move(target.link);
  reconnect_later(target, was_ready ? nanoseconds{0} : next_backoff(target));
  for (const auto& call : waiting_) fail_if_hopeless(*call);
  bury(std::move(link), error);
}

void Channel::State::fail_if_hopeless(CallState& call) {
  if (!call.options().fails_fast || !has_failed()) return;
  const Error& last = targets_.front()->last_error;
  call.finish_soon({Code::unavailable, last.message, last.connect_failure});
}

// The peer sent GOAWAY. Running calls stay on this connection; new calls use a new connection.
void Channel::State::on_going_away(Target& target) {
  target.last_error = {Code::unavailable, "the server is closing the connection"};
  const GoAway& go_away = *target.link->h2().go_away();
  if (go_away.http2_error == kEnhanceYourCalm && go_away.text == "too_many_pings") {
    target.keepalive_time *= 2;
  }
  // A GOAWAY before the connection was ready counts as a failed attempt, so back off.
  const bool was_ready = std::exchange(target.is_ready, false);
  Link* link = target.link.get();
  retired_.push_back(std::move(target.link));
  link->retire({.drained = [this, link] { on_retired_closed(link, {}); },
                .closed = [this, link](const Error& error) { on_retired_closed(link, error); }});
  reconnect_later(target, was_ready ? nanoseconds{0} : next_backoff(target));
}

void Channel::State::on_retired_closed(Link* link, const Error& error) {
  const auto found = std::find_if(retired_.begin(), retired_.end(),
                                  [&](const auto& each) { return each.get() == link; });
  if (found == retired_.end()) return;
  auto owned = std::move(*found);
  retired_.erase(found);
  bury(std::move(owned), error);
}

// Fails the calls of a lost link. This may run inside an event of the link, so the link is
// destroyed later.
void Channel::State::bury(std::unique_ptr<Link> link, const Error& error) {
  const Link::Calls calls = link->take_calls();
  loop_.post([link = std::move(link)] {});
  for (const auto& [stream, call] : calls) call->finish({error, {}});
}

// ---- Calls

std::shared_ptr<CallState> Channel::State::start(std::string_view method,
                                                 const CallOptions& options, CallEvents events) {
  thread_checker_.check();
  auto call = std::make_shared<CallState>(*this, method, options, std::move(events));
  calls_.emplace(call, std::nullopt);
  call->start_deadline();
  if (!std::exchange(has_started_, true)) {
    for (const auto& target : targets_) connect(*target);
  }
  place(call);
  return call;
}

void Channel::State::probe_silent_targets() {
  for (const auto& target : targets_) {
    if (!target->is_ready || !target->link->probe_if_silent(kSilenceBeforeProbe)) continue;
    target->is_probed = true;
    target->probe_timer.set(kProbeTimeout, [this] { place_waiting(); });
  }
}

void Channel::State::place(const std::shared_ptr<CallState>& call) {
  if (targets_.size() > 1) probe_silent_targets();
  for (std::size_t tried = 0; tried < targets_.size(); ++tried) {
    Target& target = *targets_[next_target_ % targets_.size()];
    if (target.probe_timer.is_set()) break;
    ++next_target_;
    if (target.is_ready && !target.is_probed && begin(target, call)) return;
  }
  if (waiting_.size() >= options_.waiting_calls_max) {
    call->finish_soon({Code::unavailable, "too many calls are waiting for a connection"});
    return;
  }
  calls_.at(call) = waiting_.insert(waiting_.end(), call);
  fail_if_hopeless(*call);
}

void Channel::State::ended(const std::shared_ptr<CallState>& call) {
  if (const auto position = calls_.at(call)) waiting_.erase(*position);
  calls_.erase(call);
}

bool Channel::State::begin(Target& target, const std::shared_ptr<CallState>& call) {
  return target.link->begin(call, request_fields(target, *call));
}

void Channel::State::begin_again(const std::shared_ptr<CallState>& call) {
  place(call);
}

Metadata Channel::State::request_fields(const Target& target, const CallState& call) const {
  Metadata fields{{":method", "POST"},
                  {":scheme", options_.tls == nullptr ? "http" : "https"},
                  {":path", call.method()},
                  {":authority", target.endpoint.authority},
                  {"content-type", "application/grpc"},
                  {"user-agent", options_.user_agent},
                  {"te", "trailers"}};
  if (call.options().deadline) {
    fields.push_back({"grpc-timeout",
                      format_timeout(*call.options().deadline - std::chrono::steady_clock::now())});
  }
  fields.insert(fields.end(), call.options().metadata.begin(), call.options().metadata.end());
  return fields;
}

// ---- Inspection

bool Channel::State::has_connection() const {
  return std::any_of(targets_.begin(), targets_.end(),
                     [](const auto& target) { return target->is_ready; });
}

bool Channel::State::has_failed() const {
  return !targets_.empty() && std::ranges::none_of(targets_, [](const auto& target) {
    return target->last_error.message.empty();
  });
}

std::vector<Channel::CallError> Channel::State::connection_errors() const {
  std::vector<CallError> connection_errors;
  for (const auto& target : targets_) {
    if (target->is_ready) continue;
    if (!target->last_error.message.empty()) {
      connection_errors.push_back({target->endpoint.text, target->last_error});
    } else if (target->link != nullptr) {
      const dial::Stream::Step step = target->link->awaited();
      connection_errors.push_back(
          {target->endpoint.text,
           {Code::unavailable, step.name + ": no response so far", step.failure}});
    }
  }
  return connection_errors;
}

void Channel::State::dump(std::ostream& out) const {
  out << "channel calls=" << calls_.size() << " waiting=" << waiting_.size()
      << " retired=" << retired_.size() << '\n';
  for (const auto& target : targets_) {
    out << "  endpoint=" << target->endpoint.text << " ready=" << target->is_ready
        << " streams=" << (target->link ? target->link->h2().open_streams() : 0) << " last_error=\""
        << target->last_error.message << "\"\n";
  }
}

Channel::Channel(EventLoop& loop, ChannelOptions options, Rng rng)
    : state_{std::make_unique<State>(loop, std::move(options), rng)} {}

Channel::~Channel() = default;

Call Channel::start(std::string_view method, const CallOptions& options, CallEvents events) {
  return Call{state_->start(method, options, std::move(events))};
}

void Channel::reconnect_now() {
  state_->reconnect_now();
}

bool Channel::has_connection() const {
  return state_->has_connection();
}

bool Channel::has_failed() const {
  return state_->has_failed();
}

std::vector<Channel::CallError> Channel::connection_errors() const {
  return state_->connection_errors();
}

EventLoop& Channel::loop() {
  return state_->loop();
}

void Channel::dump(std::ostream& out) const {
  state_->dump(out);
}

bool wants_tls(const std::vector<std::string>& endpoints, bool is_tls_configured) {
  if (endpoints.empty()) return is_tls_configured;
  switch (parse_endpoint(endpoints.front()).tls_need) {
    case TlsNeed::never:
      return false;
    case TlsNeed::always:
      return true;
    case TlsNeed::settings_decide:
      return is_tls_configured;
  }
  return is_tls_configured;
}

}  // namespace quorate::grpc
