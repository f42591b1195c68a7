#include "server/v3/services/check.h"

#include <algorithm>

#include "common/etcd_error.h"
#include "server/v3/services/txn_overlap.h"

namespace quorate::v3 {
namespace {

replica::PutView view_of(const etcdserverpb::PutRequest& put) {
  return {put.key(),     put.value(),        LeaseId{put.lease()},
          put.prev_kv(), put.ignore_value(), put.ignore_lease()};
}

Status check_structure(const etcdserverpb::TxnRequest& request, int ops_max);

Status check_op(const etcdserverpb::RequestOp& op, int ops_max) {
  switch (op.request_case()) {
    case etcdserverpb::RequestOp::kRequestRange:
      return check(op.request_range());
    case etcdserverpb::RequestOp::kRequestPut:
      return check(view_of(op.request_put()));
    case etcdserverpb::RequestOp::kRequestDeleteRange:
      return check(op.request_delete_range());
    case etcdserverpb::RequestOp::kRequestTxn:
      return check_structure(op.request_txn(), ops_max);
    case etcdserverpb::RequestOp::REQUEST_NOT_SET:
      break;
  }
  return etcd_error::kKeyNotFound();
}

Status check_structure(const etcdserverpb::TxnRequest& request, int ops_max) {
  const int most =
      std::max({request.compare_size(), request.success_size(), request.failure_size()});
  if (most > ops_max) return etcd_error::kTooManyOperations();
  for (const auto& compare : request.compare()) {
    if (compare.key().empty()) return etcd_error::kKeyNotProvided();
  }
  for (const auto* branch : {&request.success(), &request.failure()}) {
    for (const auto& op : *branch) {
      if (Status status = check_op(op, ops_max - most); !status) return status;
    }
  }
  return {};
}

template <class Predicate>
bool all_ranges(const etcdserverpb::TxnRequest& request, Predicate predicate) {
  const auto holds = [&](const etcdserverpb::RequestOp& op) {
    return op.has_request_range() && predicate(op.request_range());
  };
  return std::all_of(request.success().begin(), request.success().end(), holds) &&
         std::all_of(request.failure().begin(), request.failure().end(), holds);
}

// etcd streams only ranges with these orders. With order NONE it still sorts by the target,
// ascending.
bool has_key_order(const etcdserverpb::RangeRequest& request) {
  return request.sort_order() == etcdserverpb::RangeRequest::NONE ||
         (request.sort_order() == etcdserverpb::RangeRequest::ASCEND &&
          request.sort_target() == etcdserverpb::RangeRequest::KEY);
}

}  // namespace

Status check(const etcdserverpb::RangeRequest& request) {
  if (request.key().empty()) return etcd_error::kKeyNotProvided();
  // An unknown order is accepted, as in etcd before 3.6. An unknown target cannot be sorted by.
  if (!etcdserverpb::RangeRequest::SortTarget_IsValid(request.sort_target())) {
    return etcd_error::kInvalidSortOption();
  }
  return {};
}

Status check(const replica::PutView& request) {
  if (request.key.empty()) return etcd_error::kKeyNotProvided();
  if (request.ignore_value && !request.value.empty()) return etcd_error::kValueProvided();
  if (request.ignore_lease && request.lease != LeaseId{}) return etcd_error::kLeaseProvided();
  return {};
}

Status check(const etcdserverpb::DeleteRangeRequest& request) {
  if (request.key().empty()) return etcd_error::kKeyNotProvided();
  return {};
}

Status check(const etcdserverpb::TxnRequest& request, int ops_max) {
  if (Status status = check_structure(request, ops_max); !status) return status;
  if (has_overlap(request)) return etcd_error::kDuplicateKey();
  return {};
}

Status check_stream(const etcdserverpb::RangeRequest& request) {
  if (Status status = check(request); !status) return status;
  if (!has_key_order(request)) {
    return Error{Code::unimplemented, "RangeStream does not support custom sort orders"};
  }
  if (request.min_mod_revision() != 0 || request.max_mod_revision() != 0 ||
      request.min_create_revision() != 0 || request.max_create_revision() != 0) {
    return Error{Code::unimplemented, "RangeStream does not support revision filters"};
  }
  return {};
}

bool is_read_only(const etcdserverpb::TxnRequest& request) {
  const auto reads = [](const etcdserverpb::RequestOp& op) {
    return op.has_request_range() || (op.has_request_txn() && is_read_only(op.request_txn()));
  };
  return std::ranges::all_of(request.success(), reads) &&
         std::ranges::all_of(request.failure(), reads);
}

bool has_nested(const etcdserverpb::TxnRequest& request) {
  const auto is_txn = [](const etcdserverpb::RequestOp& op) { return op.has_request_txn(); };
  return std::ranges::any_of(request.success(), is_txn) ||
         std::ranges::any_of(request.failure(), is_txn);
}

// Only a range can ask for stale data. etcd also serves comparisons alone from its local state.
bool is_serializable(const etcdserverpb::TxnRequest& request) {
  if (request.success().empty() && request.failure().empty()) return false;
  return all_ranges(request, [](const auto& range) { return range.serializable(); });
}

}  // namespace quorate::v3
