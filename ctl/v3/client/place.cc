#include "ctl/v3/client/place.h"

#include <algorithm>
#include <ostream>

#include <fmt/format.h>

#include "common/client/errors.h"
#include "common/text/go_text.h"
#include "ctl/v3/client/error_text.h"
#include "ctl/v3/client/key_range.h"

namespace quorate::ctl::v3 {
namespace {

constexpr std::chrono::milliseconds kWatchAgainPause{500};

std::string queue_key(const std::string& prefix, std::int64_t lease) {
  return fmt::format("{}{:x}", prefix, static_cast<std::uint64_t>(lease));
}

bool has_deletion(const pb::WatchResponse& response) {
  return std::ranges::any_of(response.events(), [](const mvccpb::Event& event) {
    return event.type() == mvccpb::Event::DELETE;
  });
}

}  // namespace

pb::RangeRequest one_below(const std::string& prefix, Created which) {
  pb::RangeRequest request;
  request.set_key(prefix);
  request.set_range_end(prefix_end(prefix));
  request.set_sort_target(pb::RangeRequest::CREATE);
  request.set_sort_order(which == Created::first ? pb::RangeRequest::ASCEND
                                                 : pb::RangeRequest::DESCEND);
  request.set_limit(1);
  return request;
}

Place::Place(Client& client, const Session& session, const std::string& name)
    : client_{client},
      session_{session},
      prefix_{name + '/'},
      key_{queue_key(prefix_, session.lease())},
      pause_{client.loop()} {}

// A key that is in the queue already keeps its position, so the transaction may be repeated.
Outcome<> Place::enter(const std::string& value, Deadline deadline) {
  pb::TxnRequest request;
  pb::Compare* is_new = request.add_compare();
  is_new->set_key(key_);
  is_new->set_target(pb::Compare::CREATE);
  is_new->set_result(pb::Compare::EQUAL);
  is_new->set_create_revision(0);
  pb::PutRequest* put = request.add_success()->mutable_request_put();
  put->set_key(key_);
  put->set_value(value);
  put->set_lease(session_.lease());
  request.add_failure()->mutable_request_range()->set_key(key_);
  *request.add_success()->mutable_request_range() = one_below(prefix_, Created::first);
  *request.add_failure()->mutable_request_range() = one_below(prefix_, Created::first);
  const auto response = Retries{client_}.call(rpc::kTxn, request, deadline);
  if (!response) return failure(response.error());
  revision_ = created_ = response->header().revision();
  if (!response->succeeded()) {
    created_ = response->responses(0).response_range().kvs(0).create_revision();
  }
  const pb::RangeResponse& first = response->responses(1).response_range();
  is_first_ = first.kvs().empty() || first.kvs(0).create_revision() == created_;
  if (!is_first_) note_ahead(first.kvs(0));
  watch_key(revision_);
  return {};
}

Outcome<> Place::wait(std::ostream* warnings) {
  if (is_first_) return {};
  pb::RangeRequest before = one_below(prefix_, Created::last);
  before.set_max_create_revision(created_ - 1);
  for (std::string warned;;) {
    const auto found = client_.call(rpc::kRange, before, std::nullopt);
    if (!found) return failure(found.error());
    revision_ = found->header().revision();
    if (found->kvs().empty()) break;
    const mvccpb::KeyValue& ahead = found->kvs(0);
    note_ahead(ahead);
    if (warnings != nullptr && foreign_ && warned != foreign_->key()) {
      warned = foreign_->key();
      *warnings << "Warning: waiting for " << foreign_key_text() << ".\n";
    }
    if (auto gone = wait_for_deletion(ahead.key(), revision_); !gone) return gone;
    if (foreign_ && foreign_->key() == ahead.key()) foreign_.reset();
  }
  // Our own key may be gone by now, and its watch may lag.
  if (const auto own = read_key(); !own) return own.error();
  is_first_ = true;
  return {};
}

// A foreign key is not skipped: etcd's clients wait for it, and it may be another lock's holder.
void Place::note_ahead(const mvccpb::KeyValue& ahead) {
  if (ahead.lease() == 0 || ahead.key() != queue_key(prefix_, ahead.lease())) foreign_ = ahead;
}

std::string Place::foreign_key_text() const {
  if (!foreign_) return {};
  const bool expires = foreign_->lease() != 0;
  return fmt::format("the key {}{}. Every key below {} counts as a holder, so {}use another name",
                     go_quoted(foreign_->key()),
                     expires ? "" : ", which has no lease and never expires", go_quoted(prefix_),
                     expires ? "" : "move the key or ");
}

Outcome<> Place::wait_for_deletion(const std::string& key, std::int64_t after_revision) {
  pb::WatchCreateRequest watch;
  watch.set_key(key);
  watch.set_start_revision(after_revision + 1);
  const Status seen = watch_until(client_, watch, [](const pb::WatchResponse& response) {
    return has_deletion(response) ? Visit::done : Visit::go_on;
  });
  // A watch cannot resume after a compaction. The caller then reads the queue again.
  if (!seen && !is(seen.error(), client::kCompacted)) return failure(seen.error());
  return {};
}

Outcome<> Place::await_renewal() {
  client_.loop().run_until([&] {
    return BootClock::now() < session_.expiry() - session_.ttl() / 2 || client_.is_interrupted();
  });
  if (client_.is_interrupted()) return failure(etcd_error::kCanceled());
  return {};
}

Outcome<> Place::hold(const Show& show) {
  const auto own = read_key();
  if (!own) return own.error();
  if (auto renewed = await_renewal(); !renewed) return renewed;
  if (auto shown = show(*own); !shown) return shown;
  session_.run_until([&] { return client_.is_interrupted() || session_.may_have_expired(); });
  is_overdue_ = session_.may_have_expired();
  if (has_failed()) return Failure{kExitError, failure_text()};
  return {};
}

Outcome<Place::Found> Place::leave(Deadline deadline) {
  watcher_.reset();
  pause_.cancel();
  reading_.reset();
  pb::DeleteRangeRequest request;
  request.set_key(key_);
  Retries retries{client_};
  const auto done = retries.call_hedged(rpc::kDeleteRange, request, deadline);
  if (!done) return Failure{kExitError, error_text(done.error())};
  if (done->deleted() > 0) return Found::yes;
  return retries.has_repeated() ? Found::unknown : Found::no;
}

// Fails if the key is gone.
Outcome<pb::RangeResponse> Place::read_key() {
  pb::RangeRequest request;
  request.set_key(key_);
  auto found = client_.call(rpc::kRange, request, std::nullopt);
  if (!found) return failure(found.error());
  note_key(*found);
  if (is_deleted_) return Failure{kExitError, failure_text()};
  return std::move(*found);
}

void Place::note_key(const pb::RangeResponse& found) {
  if (found.kvs().empty() || found.kvs(0).create_revision() != created_) is_deleted_ = true;
}

void Place::watch_key(std::int64_t after_revision) {
  pb::WatchCreateRequest watch;
  watch.set_key(key_);
  watch.set_start_revision(after_revision + 1);
  watcher_.emplace(client_, watch,
                   Watcher::Events{[this](const pb::WatchResponse& response, const Error&) {
                     if (has_deletion(response)) is_deleted_ = true;
                     if (response.canceled()) watch_key_again();
                   }});
}

// The watch has ended, for instance because it could not resume after a compaction.
void Place::watch_key_again() {
  pause_.set(kWatchAgainPause, [this] {
    pb::RangeRequest request;
    request.set_key(key_);
    reading_ = client_.core().start(rpc::kRange, request, {},
                                    [this](const Result<pb::RangeResponse>& found) {
                                      if (!found) return watch_key_again();
                                      note_key(*found);
                                      watch_key(found->header().revision());
                                    });
  });
}

bool Place::is_gone() const {
  return is_deleted_ || (session_.error() && is_lease_gone(*session_.error()));
}

bool Place::has_failed() const {
  return is_gone() || is_overdue_ || (session_.error() && session_.may_have_expired());
}

// "session expired" is etcdctl's text, also for a key that was deleted.
std::string Place::failure_text() const {
  if (is_gone()) return "session expired";
  return renewal_error_text(session_.lease(), session_.error().value_or(no_renewal_response()));
}

Failure Place::failure(const Error& error) const {
  return {kExitError, has_failed() ? failure_text() : error_text(error)};
}

}  // namespace quorate::ctl::v3
