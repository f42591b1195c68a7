#include "ctl/browse/read/store.h"

#include <algorithm>
#include <set>

#include <fmt/format.h>

#include "common/client/errors.h"
#include "ctl/v3/client/pipeline.h"
#include "ctl/v3/client/range_reader.h"
#include "ctl/v3/client/readable_range.h"
#include "proto/inspect.pb.h"

namespace quorate::ctl::browse {
namespace {

constexpr std::size_t kRememberedLeasesMax = 65536;
constexpr std::size_t kLeasesAheadMax = 127;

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

void Store::expect_lease(std::int64_t lease) {
  if (lease == 0) return;
  if (expected_leases_.size() == kRememberedLeasesMax) expected_leases_.pop_front();
  expected_leases_.push_back(lease);
}

// Reads further ahead as long as the caller uses the results: `undo` skips the unchanged keys.
Result<std::int64_t> Store::seconds_left(std::int64_t lease) {
  ++lease_questions_;
  if (const auto known = seconds_left_.find(lease); known != seconds_left_.end()) {
    return known->second;
  }
  if (seconds_left_.size() >= kRememberedLeasesMax) seconds_left_.clear();
  const std::size_t ahead_max = std::min(4 * std::exchange(lease_questions_, 0), kLeasesAheadMax);
  std::set<std::int64_t> ahead;
  if (const auto at = std::ranges::find(expected_leases_, lease); at != expected_leases_.end()) {
    expected_leases_.erase(expected_leases_.begin(), at);
    for (const std::int64_t next : expected_leases_) {
      if (next != lease && !seconds_left_.contains(next)) ahead.insert(next);
      if (ahead.size() == ahead_max) break;
    }
  }
  std::vector<pb::LeaseTimeToLiveRequest> requests;
  for (const std::int64_t each : ahead) requests.emplace_back().set_id(each);
  requests.emplace_back().set_id(lease);
  const auto responses = v3::call_together(client_, rpc::kLeaseTimeToLive,
                                           std::span{std::as_const(requests)}, timeout_);
  for (std::size_t i = 0; i < responses.size(); ++i) {
    if (!responses[i]) continue;
    // While a leader changes, etcd reports more time than it has granted.
    seconds_left_[requests[i].id()] = std::min(responses[i]->ttl(), responses[i]->grantedttl());
  }
  if (responses.back()) return seconds_left_[lease];
  return Error{responses.back().error().code, v3::error_text(responses.back().error())};
}

}  // namespace quorate::ctl::browse
