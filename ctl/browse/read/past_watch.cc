#include "ctl/browse/read/past_watch.h"

#include <algorithm>
#include <iterator>
#include <optional>
#include <set>
#include <span>

#include "common/etcd_error.h"
#include "ctl/v3/client/key_range.h"
#include "ctl/v3/client/lasting_stream.h"

namespace quorate::ctl::browse {
namespace {

// etcd sends a watch its past in passes, which begin every 100 ms.
constexpr std::chrono::milliseconds kQuietTime{300};

// A watch goes forward, and visit_changes() backward. So it watches one window of revisions after
// the other, and holds the keys of one window in memory.
constexpr std::int64_t kFirstWindow = 4096;
constexpr std::int64_t kWindowMax = std::int64_t{1} << 20;
constexpr std::size_t kOriginsMax = 10'000;  // the server's limit

// False if `visit` has had enough.
Result<bool> visit_with_origins(Store& store, std::span<const Change> changes, VisitChange visit) {
  while (!changes.empty()) {
    const auto part = changes.first(std::min(changes.size(), kOriginsMax));
    std::vector<std::int64_t> revisions(part.size());
    std::ranges::transform(part, revisions.begin(), &Change::revision);
    const auto origins = store.origins(revisions);
    if (!origins) return origins.error();
    for (std::size_t i = 0; i < part.size(); ++i) {
      if (!visit(part[i], (*origins)[i])) return false;
    }
    changes = changes.subspan(part.size());
  }
  return true;
}

// A watch does not say when it has caught up. An event at or after the last revision proves it.
// Without such an event, a progress notification does, but etcd 3.4.23 and early releases of 3.5
// send one even to a watch that is behind. So the proof has four steps, with no event in between:
//
//   1. Wait until a pass must have begun.
//   2. Create another watch. etcd does that only when no pass is under way.
//   3. Wait for the events that the pass may have queued.
//   4. Get a progress notification.
//
// Every release of Quorate holds the notification back until the watch has caught up, so there the
// last step is enough.
class PastWatch {
 public:
  PastWatch(Store& store, const Scope& scope, std::int64_t first, std::int64_t last)
      : store_{store},
        scope_{scope},
        last_{last},
        next_{first},
        stream_{store.client(),
                rpc::kWatch,
                v3::Client::NeedsLeader::yes,
                {.opened = [this] { on_opened(); },
                 .message = [this](const std::string& bytes) { on_message(bytes); },
                 .ended = [this](const Error& error) { error_ = error; }}} {}

  Result<Past> run() {
    while (await_creations() && !has_caught_up()) {
    }
    if (error_) return Error{error_->code, v3::error_text(*error_)};
    return std::move(found_);
  }

 private:
  [[nodiscard]] static EventLoop::Instant soon() {
    return std::chrono::steady_clock::now() + kQuietTime;
  }
  [[nodiscard]] bool is_over() const { return next_ > last_ || error_.has_value(); }

  // False if the time ran out.
  bool await(const std::function<bool()>& is_so, EventLoop::Instant until) {
    return store_.client().loop().run_until([&] { return is_over() || is_so(); }, until);
  }

  // False if the search is over, or the server does not respond.
  bool await_creations() {
    if (!await([&] { return is_open_ && uncreated_ == 0; }, store_.deadline())) time_out();
    return !is_over();
  }

  void time_out() { error_ = etcd_error::kDeadlineExceeded(); }

  // Only Quorate has the service Inspect. A cluster may have members of both kinds, and calls go
  // round robin, so this asks until the stream's member responds, or another one responds twice.
  bool is_served_by_quorate() {
    if (is_quorate_) return *is_quorate_;
    is_quorate_ = false;
    std::set<std::uint64_t> others;
    for (;;) {
      std::optional<Result<quoratepb::TimesResponse>> response;
      const auto call = store_.client().core().start(
          rpc::kTimes, quoratepb::TimesRequest{}, {.deadline = store_.deadline()},
          [&](Result<quoratepb::TimesResponse> result) { response = std::move(result); });
      await([&] { return response.has_value(); }, store_.deadline());
      if (!is_quorate_ || !response || !*response) return false;
      const std::uint64_t member = (*response)->header().member_id();
      if (member == member_) return *(is_quorate_ = true);
      if (!others.insert(member).second) return false;
    }
  }

  bool has_caught_up() {
    const std::uint64_t before = changes_;
    const auto is_disturbed = [&] { return changes_ != before; };
    if (!is_served_by_quorate()) {
      if (await(is_disturbed, soon())) return false;
      found_.was_slow = true;
      cancel(create(0));
      if (!await_creations() || await(is_disturbed, soon())) return false;
    }
    if (is_over() || is_disturbed()) return false;
    progress_ = 0;
    pb::WatchRequest request;
    request.mutable_progress_request();
    // A server drops the request while a watch is behind.
    for (const auto until = store_.deadline(); std::chrono::steady_clock::now() < until;) {
      stream_.send(request);
      if (await([&] { return is_disturbed() || progress_ >= last_; }, soon())) {
        return !is_disturbed();
      }
    }
    time_out();
    return false;
  }

  void on_opened() {
    is_open_ = true;
    is_quorate_.reset();
    uncreated_ = 0;
    watch_past();
  }

  void watch_past() {
    fragments_.clear();
    past_id_ = create(next_);
    ++changes_;
  }

  // Returns the id of the watch.
  std::int64_t create(std::int64_t start_revision) {
    pb::WatchRequest request;
    pb::WatchCreateRequest& watch = *request.mutable_create_request();
    watch.set_key(first_key(scope_.prefix));
    if (!scope_.is_exact) watch.set_range_end(v3::prefix_end(scope_.prefix));
    if (!scope_.range_end.empty()) watch.set_range_end(scope_.range_end);
    watch.set_start_revision(start_revision);
    watch.set_watch_id(++last_id_);
    watch.set_fragment(true);
    stream_.send(request);
    ++uncreated_;
    return last_id_;
  }

  // etcd sends no progress notification while the stream has a watch that a compaction has ended,
  // or one that begins after the newest revision.
  void cancel(std::int64_t id) {
    pb::WatchRequest request;
    request.mutable_cancel_request()->set_watch_id(id);
    stream_.send(request);
  }

  void on_message(const std::string& bytes) {
    const auto response = grpc::parse_message<pb::WatchResponse>(bytes);
    if (!response) {
      error_ = response.error();
    } else if (response->canceled() && response->compact_revision() != 0) {
      if (response->watch_id() == past_id_) on_compacted(response->compact_revision());
    } else if (response->canceled()) {
      if (response->created() || response->watch_id() == past_id_) {
        error_ = Error{Code::failed_precondition, response->cancel_reason()};
      }
    } else if (response->created()) {
      --uncreated_;
      member_ = response->header().member_id();
    } else if (response->events().empty()) {
      progress_ = response->header().revision();
    } else if (response->watch_id() == past_id_) {
      on_events(*response);
    }
  }

  void on_compacted(std::int64_t revision) {
    found_ = {{}, true};
    next_ = revision;
    cancel(past_id_);
    watch_past();
  }

  void on_events(const pb::WatchResponse& response) {
    ++changes_;
    for (const mvccpb::Event& event : response.events()) {
      const std::int64_t revision = event.kv().mod_revision();
      if (revision <= last_) fragments_.push_back({revision, kind_of(event), event.kv().key()});
    }
    if (response.fragment()) return;
    std::ranges::move(fragments_, std::back_inserter(found_.changes));
    fragments_.clear();
    next_ = response.events().rbegin()->kv().mod_revision() + 1;
  }

  Store& store_;
  const Scope& scope_;
  const std::int64_t last_;
  Past found_;
  std::vector<Change> fragments_;  // of a response that may end within a revision
  std::optional<Error> error_;
  std::int64_t next_;               // the first revision that the watch has not covered
  std::int64_t progress_ = 0;       // the revision of the last progress notification
  std::uint64_t changes_ = 0;       // counts what makes the proof begin again
  std::uint64_t member_ = 0;        // that serves the stream
  std::optional<bool> is_quorate_;  // of that member; nothing until it has been asked
  bool is_open_ = false;
  int uncreated_ = 0;  // watches whose creation the server has not confirmed
  std::int64_t last_id_ = 0;
  std::int64_t past_id_ = 0;
  v3::ReconnectingStream stream_;
};

}  // namespace

Result<Past> watch_past(Store& store, const Scope& scope, std::int64_t first, std::int64_t last) {
  return PastWatch{store, scope, first, last}.run();
}

Result<Coverage> Store::visit_changes(const Span& span, VisitChange visit) {
  const auto newest = readable_revision(0, span.scope.prefix);
  if (!newest) return newest.error();
  std::int64_t first = std::min(span.after, *newest) + 1;
  std::int64_t last = span.last == 0 ? *newest : std::min(span.last, *newest);
  Coverage coverage;
  if (span.since) {
    const auto bounds =
        v3::revision_bounds(client_, *span.since - std::chrono::seconds{1}, deadline());
    if (!bounds) return bounds.error();
    if (*bounds) first = (*bounds)->earliest + 1;
  }
  if (span.until) {
    const auto bounds = v3::revision_bounds(client_, *span.until, deadline());
    if (!bounds) return bounds.error();
    if (*bounds) last = std::min(last, (*bounds)->latest);
    coverage.is_compacted = *bounds && (*bounds)->latest < (*bounds)->compacted;
  }
  // One change beyond the limit shows whether there are more.
  std::int64_t window = span.limit == 0 ? kFirstWindow : std::min(span.limit, kFirstWindow - 1) + 1;
  while (last >= first && !coverage.is_compacted) {
    auto past = watch_past(*this, span.scope, std::max(first, last - window + 1), last);
    if (!past) return past.error();
    coverage.is_compacted = past->is_compacted;
    std::ranges::stable_sort(past->changes, std::greater{}, &Change::revision);
    const auto goes_on = visit_with_origins(*this, past->changes, visit);
    if (!goes_on) return goes_on.error();
    if (!*goes_on) break;
    last -= window;
    window = std::min(window * 4, kWindowMax);
    if (past->was_slow) window = std::max(window, kFirstWindow);
  }
  return coverage;
}

}  // namespace quorate::ctl::browse
