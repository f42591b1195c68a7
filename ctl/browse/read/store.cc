#include "ctl/browse/read/store.h"

#include <fmt/format.h>

#include "common/client/errors.h"
#include "ctl/v3/client/range_reader.h"
#include "ctl/v3/client/readable_range.h"
#include "proto/inspect.pb.h"

namespace quorate::ctl::browse {
namespace {

constexpr std::size_t kRememberedLeasesMax = 65536;

}  // namespace

pb::Compare unchanged(const std::string& key, std::int64_t mod_revision) {
  pb::Compare condition;
  condition.set_key(key);
  condition.set_target(pb::Compare::MOD);
  condition.set_result(pb::Compare::EQUAL);
  condition.set_mod_revision(mod_revision);
  return condition;
}

Result<pb::RangeResponse> Store::range(const pb::RangeRequest& request) {
  return call(rpc::kRange, request);
}

Result<pb::TxnResponse> Store::txn(const pb::TxnRequest& request) {
  return call(rpc::kTxn, request);
}

Result<std::int64_t> Store::select(const Scope&, const v3::TimeFlag& time, std::int64_t revision) {
  return time.revision(client_, deadline(), revision);
}

Outcome<std::int64_t> Store::read_range(const pb::RangeRequest& request, const TakePage& take) {
  return v3::read_range(client_, request, timeout_, take);
}

Result<std::optional<quoratepb::ListResponse>> Store::list(const quoratepb::ListRequest& request) {
  return inspect(rpc::kList, request);
}

Result<std::int64_t> Store::mod_time(const std::string&, std::int64_t mod_revision) {
  const auto found = origins({mod_revision});
  if (!found) return found.error();
  return found->front().time;
}

void Store::warn_of_hidden_keys(const std::string& prefix, std::ostream& err) {
  v3::warn_of_hidden_keys(client_, prefix, deadline(), err);
}

// Returns the newest revision if `revision` can be read.
Result<std::int64_t> Store::probe(std::int64_t revision, const std::string& prefix) {
  pb::RangeRequest request;
  request.set_key(first_key(prefix));
  request.set_revision(revision);
  request.set_count_only(true);
  const auto response = range(request);
  if (!response) return response.error();
  return response->header().revision();
}

Result<std::int64_t> Store::readable_revision(std::int64_t revision, const std::string& prefix) {
  auto newest = probe(0, prefix);
  if (!newest || revision == 0) return newest;
  if (revision > *newest) {
    return Error{Code::out_of_range, fmt::format("revision {} does not exist yet: the newest is {}",
                                                 revision, *newest)};
  }
  // etcd has no call that returns the revision of the last compaction, so bisect.
  std::int64_t compacted = revision - 1;
  std::int64_t oldest = *newest;
  for (std::int64_t at = revision; compacted + 1 < oldest;
       at = compacted + (oldest - compacted) / 2) {
    const auto read = probe(at, prefix);
    if (!read && !is(read.error(), client::kCompacted)) return read.error();
    (read ? oldest : compacted) = at;
  }
  if (oldest == revision) return revision;
  return Error{Code::out_of_range,
               fmt::format("revision {} has been compacted: the oldest revision is {}. {}",
                           revision, oldest, v3::kBackupAdvice)};
}

// Not through inspect(): an earlier release lacks this call, but has the others.
Result<std::vector<Origin>> Store::origins(const std::vector<std::int64_t>& revisions) {
  quoratepb::TimesRequest request;
  request.mutable_revisions()->Add(revisions.begin(), revisions.end());
  const auto response = call(rpc::kTimes, request);
  if (!response && response.error().code != Code::unimplemented) return response.error();
  std::vector<Origin> found(revisions.size());
  for (std::size_t i = 0; response && i < found.size(); ++i) {
    found[i] = origin_in(*response, static_cast<int>(i));
  }
  return found;
}

Result<std::string> Store::only_visible_user() {
  const auto response = call(rpc::kTimes, quoratepb::TimesRequest{});
  if (!response && response.error().code != Code::unimplemented) return response.error();
  return response ? response->only_user() : std::string{};
}

Result<std::int64_t> Store::seconds_left(std::int64_t lease) {
  if (const auto known = seconds_left_.find(lease); known != seconds_left_.end()) {
    return known->second;
  }
  pb::LeaseTimeToLiveRequest request;
  request.set_id(lease);
  const auto response = call(rpc::kLeaseTimeToLive, request);
  if (!response) return response.error();
  if (seconds_left_.size() == kRememberedLeasesMax) seconds_left_.clear();
  // While a leader changes, etcd reports more time than it has granted.
  return seconds_left_[lease] = std::min(response->ttl(), response->grantedttl());
}

}  // namespace quorate::ctl::browse
