// Inspect.Times and Inspect.RevisionAt: from revisions to their times and authors, and back.
#include <algorithm>
#include <chrono>
#include <utility>

#include "proto/inspect.pb.h"
#include "server/v3/rpc/caller.h"
#include "server/v3/rpc/inspection.h"
#include "server/v3/rpc/request.h"
#include "server/v3/services/inspect/authors.h"
#include "server/v3/services/inspect/inspect_service.h"
#include "server/v3/services/inspect/sliced_read.h"

namespace quorate::v3 {
namespace {

constexpr int kTimesMax = 10'000;

// Calls `respond` once this member has every revision that the caller can have seen.
void when_current(Services& services, const CallPtr& call, Callback<void()> respond) {
  services.replica.reads().confirm(
      [&services, call, respond = std::move(respond)](const Status& status) mutable {
        if (!status) return call->fail(status.error());
        if (permit(services, *call, auth::Action::show_status)) respond();
      });
}

}  // namespace

std::int64_t unix_time_of(const Services& services, Revision revision) {
  const auto second = services.replica.state().times().time_of(revision);
  return second ? second->time_since_epoch().count() : 0;
}

void inspect_times(Services& services, const CallPtr& call, std::string_view message) {
  quoratepb::TimesRequest request;
  if (!parse_or_fail(message, *call, request)) return;
  if (request.revisions_size() > kTimesMax) {
    return call->fail({Code::invalid_argument, "etcdserver: ask for at most 10000 revisions"});
  }
  when_current(services, call, [&services, call, request = std::move(request)] {
    quoratepb::TimesResponse response;
    fill_header(services.header(), *response.mutable_header());
    const AuthorView authors{services, *call};
    response.set_only_user(authors.only_user());
    for (const std::int64_t revision : request.revisions()) {
      response.add_times(unix_time_of(services, Revision{revision}));
      authors.describe(Revision{revision}, *response.add_authors());
    }
    call->send(Reply{response});
  });
}

void inspect_revision_at(Services& services, const CallPtr& call, std::string_view message) {
  quoratepb::RevisionAtRequest request;
  if (!parse_or_fail(message, *call, request)) return;
  if (!not_negative(*call, "time", request.time())) return;
  if (services.inspection == nullptr) return call->fail(no_inspection());
  const mvcc::Second second{std::chrono::seconds{request.time()}};
  when_current(services, call, [&services, call, second] {
    const mvcc::Store& store = services.replica.store();
    const auto now = std::chrono::floor<std::chrono::seconds>(services.inspection->clock().wall());
    const auto bounds = services.replica.state().times().revision_at(
        second, {store.compacted(), store.revision(), now});
    quoratepb::RevisionAtResponse response;
    fill_header(services.header(), *response.mutable_header());
    response.set_earliest(bounds.earliest.value());
    response.set_latest(bounds.latest.value());
    response.set_compact_revision(std::max<std::int64_t>(store.compacted().value(), 0));
    call->send(Reply{response});
  });
}

}  // namespace quorate::v3
