#include "server/replica/members/dialect.h"

#include <algorithm>

#include "common/text/hex.h"
#include "common/version.h"

namespace quorate::replica {
namespace {

using RequestOps = google::protobuf::RepeatedPtrField<etcdserverpb::RequestOp>;

bool reads_at_revision(const etcdserverpb::RequestOp& op) {
  return op.has_request_range() && op.request_range().revision() != 0;
}

void add_range_guard(RequestOps& branch) {
  etcdserverpb::TxnRequest guard;
  for (const auto& op : branch) {
    if (!reads_at_revision(op)) continue;
    etcdserverpb::RangeRequest& count = *guard.add_success()->mutable_request_range();
    count.set_key(op.request_range().key());
    count.set_range_end(op.request_range().range_end());
    count.set_revision(op.request_range().revision());
    count.set_count_only(true);
  }
  if (guard.success_size() > 0) *branch.Add()->mutable_request_txn() = std::move(guard);
}

}  // namespace

Status may_propose_v2(const StateMachine& state) {
  if (minor_of(state.cluster_version()) < 6) return {};
  const auto others = state.members().without_level();
  if (others.empty()) return {};
  return Error{Code::failed_precondition,
               "etcdserver: member " + to_hex(others.front()) +
                   " may be an etcd that has no version 2 and would crash on this request; move "
                   "that member to Quorate first"};
}

bool needs_plain_passwords(const StateMachine& state) {
  if (is_decided(state.cluster_version())) return minor_of(state.cluster_version()) < 5;
  return !state.members().without_level().empty();
}

std::size_t learner_limit(const StateMachine& state, std::size_t configured) {
  if (minor_of(state.cluster_version()) >= 6 || state.members().without_level().empty()) {
    return configured;
  }
  return std::min<std::size_t>(configured, 1);
}

bool may_drop_ranges(const StateMachine& state) {
  return minor_of(state.cluster_version()) < 7;
}

std::optional<etcdserverpb::TxnRequest> with_range_guards(const etcdserverpb::TxnRequest& request) {
  if (std::ranges::none_of(request.success(), reads_at_revision) &&
      std::ranges::none_of(request.failure(), reads_at_revision)) {
    return {};
  }
  etcdserverpb::TxnRequest guarded = request;
  add_range_guard(*guarded.mutable_success());
  add_range_guard(*guarded.mutable_failure());
  return guarded;
}

}  // namespace quorate::replica
