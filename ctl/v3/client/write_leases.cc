#include "ctl/v3/client/write_leases.h"

#include "common/text/go_text.h"
#include "ctl/shell/text/go_number.h"
#include "ctl/shell/text/typed_seconds.h"
#include "ctl/v3/client/pipeline.h"

namespace quorate::ctl::v3 {

Result<std::int64_t> parse_ttl(const std::string& text) {
  static constexpr std::int64_t kTtlSecondsMax = 9'000'000'000;  // etcd's limit
  auto seconds = parse_int(as_seconds(text), 10);
  if (seconds && *seconds > 0 && *seconds <= kTtlSecondsMax) return seconds;
  return Error{Code::invalid_argument,
               "needs a positive time such as 30, 90s, 1h or 7d, not " + go_quoted(text)};
}

bool is_outcome_unknown(const Error& error) {
  return error.code == Code::unavailable || error.code == Code::deadline_exceeded ||
         error.code == Code::cancelled || error.code == Code::unknown ||
         error.code == Code::internal;
}

Result<std::int64_t> WriteLeases::lease_for(std::int64_t ttl_seconds) {
  if (const Status granted = grant({ttl_seconds}); !granted) return granted.error();
  return ids_.at(ttl_seconds);
}

Status WriteLeases::grant(const std::set<std::int64_t>& ttls) {
  std::vector<pb::LeaseGrantRequest> requests;
  for (const std::int64_t ttl : ttls) {
    if (!ids_.contains(ttl)) requests.emplace_back().set_ttl(ttl);
  }
  if (requests.empty()) return {};
  const auto leases =
      call_together(client_, rpc::kLeaseGrant, std::span{std::as_const(requests)}, timeout_);
  Status done;
  for (std::size_t i = 0; i < leases.size(); ++i) {
    if (leases[i]) {
      ids_.emplace(requests[i].ttl(), leases[i]->id());
    } else {
      done = leases[i].error();
    }
  }
  return done;
}

void WriteLeases::revoke() {
  const auto deadline = std::chrono::steady_clock::now() + timeout_;
  for (const auto& [ttl, id] : ids_) {
    pb::LeaseRevokeRequest request;
    request.set_id(id);
    (void)client_.call(rpc::kLeaseRevoke, request, deadline);
  }
  ids_.clear();
}

}  // namespace quorate::ctl::v3
