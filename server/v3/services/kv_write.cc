// The writing half of etcdserverpb.KV.
#include <algorithm>
#include <utility>

#include "common/wire.h"
#include "server/mvcc/range_scan.h"
#include "server/mvcc/store.h"
#include "server/replica/apply/translate.h"
#include "server/replica/propose/dialect.h"
#include "server/v3/rpc/audit.h"
#include "server/v3/rpc/caller.h"
#include "server/v3/rpc/request.h"
#include "server/v3/rpc/services.h"
#include "server/v3/rpc/wait_for_capacity.h"
#include "server/v3/services/check.h"
#include "server/v3/services/kv_response.h"
#include "server/v3/services/kv_service.h"

namespace quorate::v3 {
namespace {

using etcdserverpb::CompactionRequest;
using etcdserverpb::DeleteRangeRequest;
using etcdserverpb::TxnRequest;
using replica::Applied;
using replica::Command;
using replica::TxnPtr;

Reply begin_reply(const Services& services, Revision revision) {
  Reply reply;
  append_header(services.header_at(revision), reply.tail());
  return reply;
}

// Calls `go_on` with the rows, or fails the call. With nothing to fetch this happens at once.
template <class GoOn>
void with_rows(Services& services, const CallPtr& call, std::vector<RowNumber> rows, GoOn go_on) {
  if (rows.empty()) return go_on(std::vector<mvcc::RowPtr>{});
  services.replica.reads().fetch_rows(
      rows, [call, go_on = std::move(go_on)](Result<std::vector<mvcc::RowPtr>> fetched) mutable {
        if (!fetched) return call->fail(fetched.error());
        go_on(std::move(*fetched));
      });
}

// Calls `send` once the response budget has `bytes` free. The write may already be applied, so the
// call waits for capacity instead of failing at once.
template <class Respond>
void with_capacity(Services& services, const CallPtr& call, std::size_t bytes, Respond send) {
  ResponseBudget& budget = services.budget;
  if (bytes > budget.bytes_max()) return call->fail(response_too_large(bytes, budget.bytes_max()));
  reserve_capacity(
      budget, call, bytes,
      [send = std::move(send)](ResponseBudget::Share /*share*/) mutable { send(); },
      CallEffect::applied);
}

void respond_to_put(Services& services, const CallPtr& call, const Applied& applied) {
  const auto& outcome = std::get<mvcc::PutOutcome>(applied.outcome);
  std::vector<RowNumber> rows;
  if (outcome.previous) rows.push_back(*outcome.previous);
  with_rows(services, call, std::move(rows),
            [&services, call, revision = outcome.revision](std::vector<mvcc::RowPtr> previous) {
              Reply reply = begin_reply(services, revision);
              for (const auto& row : previous) {
                append_key_value(etcdserverpb::PutResponse::kPrevKvFieldNumber, *row, Values::with,
                                 reply.tail());
              }
              call->send(std::move(reply));
            });
}

// Counts the keys that a transaction's ranges and compares cover. It gives up when its effort is
// spent, so the result is a lower bound.
class RowCount {
 public:
  explicit RowCount(const mvcc::Store& store) : index_{store.index()} {}

  // The rows whose value or lease is compared, and those in the response of the larger branch.
  [[nodiscard]] std::size_t of(const TxnRequest& request) {
    std::size_t rows = 0;
    for (const auto& compare : request.compare()) {
      const bool needs_content = compare.target() == etcdserverpb::Compare::VALUE ||
                                 compare.target() == etcdserverpb::Compare::LEASE;
      if (needs_content) rows += keys(mvcc::KeyRange::of(compare.key(), compare.range_end()), {});
    }
    return rows + std::max(of(request.success()), of(request.failure()));
  }

 private:
  std::size_t of(const google::protobuf::RepeatedPtrField<etcdserverpb::RequestOp>& ops) {
    std::size_t rows = 0;
    for (const auto& op : ops) {
      if (op.has_request_range() && !op.request_range().count_only()) {
        const auto range = replica::to_op(op.request_range());
        const std::size_t found = keys(range.range, range.at);
        const bool is_cut = range.limit > 0 && !mvcc::needs_all_rows(range);
        rows += is_cut ? std::min(found, static_cast<std::size_t>(range.limit)) : found;
      } else if (op.has_request_txn()) {
        rows += of(op.request_txn());
      }
    }
    return rows;
  }

  std::size_t keys(const mvcc::KeyRange& range, Revision at) {
    if (effort_.is_spent()) return 0;
    effort_.spend(2 * mvcc::Effort::kSearch);
    if (at.value() <= 0 || at >= index_.last_revision()) {
      return static_cast<std::size_t>(index_.count(range));
    }
    std::size_t count = 0;
    const auto count_one = [&count](const mvcc::Found&) {
      ++count;
      return mvcc::KeyIndex::Visit::go_on;
    };
    index_.visit(range, at, count_one, &effort_);
    return count;
  }

  const mvcc::KeyIndex& index_;
  mvcc::Effort effort_{200'000};
};

// A lower bound on the memory for the transaction's rows. A small transaction may ask for all keys
// thousands of times. This is checked before it is proposed, so that a refusal has no effect.
std::size_t least_bytes(const Services& services, const TxnRequest& request) {
  return replica::kResponseRowBytesMin * RowCount{services.replica.store()}.of(request);
}

// A read-only transaction needs no log entry, so no write waits for it.
void read_txn(Services& services, const CallPtr& call, TxnPtr request) {
  const bool needs_leader = !is_serializable(*request);
  auto read = [&services, call, request = std::move(request)](Status status) {
    if (status) {
      status = check_caller(services, *call, [&](const auto& may, const auto& who) {
        return may.txn(who, *request);
      });
    }
    status ? serve_read_only(services, call, request) : call->fail(status.error());
  };
  needs_leader ? services.replica.reads().confirm(std::move(read)) : read({});
}

// etcd proposes every transaction with a nested one, so its CORRUPT alarm refuses them.
bool needs_entry(const Services& services, const TxnRequest& request) {
  if (!is_read_only(request)) return true;
  return services.replica.state().alarms().is_raised(etcdserverpb::CORRUPT) && has_nested(request);
}

// The client gets the response to its own request, without that of the guard.
void propose_guarded(Services& services, const CallPtr& call, TxnPtr request, TxnRequest guarded) {
  const std::string wire = guarded.SerializeAsString();
  propose(services, call, TxnPtr{std::make_shared<TxnRequest>(std::move(guarded))}, wire,
          [&services, call, request = std::move(request)](const Command&, Result<Applied> applied) {
            if (!applied) return call->fail(applied.error());
            auto outcome = std::get<mvcc::TxnOutcome>(std::move(applied->outcome));
            const int asked = outcome.succeeded ? request->success_size() : request->failure_size();
            outcome.responses.resize(static_cast<std::size_t>(asked));
            respond_to_txn(services, call, request, std::move(outcome));
          });
}

void propose_txn(Services& services, const CallPtr& call, TxnPtr request, std::string_view wire) {
  if (replica::may_drop_ranges(services.replica.state())) {
    if (auto guarded = replica::with_range_guards(*request)) {
      return propose_guarded(services, call, std::move(request), *std::move(guarded));
    }
  }
  propose(services, call, std::move(request), wire,
          [&services, call](const Command& command, Result<Applied> applied) {
            if (!applied) return call->fail(applied.error());
            respond_to_txn(services, call, std::get<TxnPtr>(command.request),
                           std::get<mvcc::TxnOutcome>(std::move(applied->outcome)));
          });
}

void begin_txn(Services& services, const CallPtr& call, TxnPtr request, std::string_view message) {
  if (!needs_entry(services, *request)) {
    if (call->stats != nullptr) call->stats->is_read_only_txn = true;
    return read_txn(services, call, std::move(request));
  }
  propose_txn(services, call, std::move(request), message);
}

}  // namespace

void kv_put(Services& services, const CallPtr& call, std::string_view message) {
  replica::PutView request;
  if (!replica::parse_put(message, request)) {
    // Protobuf skips groups, and fields of another wire type. They must not reach the Raft log,
    // where a member with a strict parser would stop at them.
    etcdserverpb::PutRequest parsed;
    if (!parse_or_fail(message, *call, parsed)) return;
    parsed.DiscardUnknownFields();
    return kv_put(services, call, parsed.SerializeAsString());
  }
  if (const Status status = check(request); !status) return call->fail(status.error());
  // `call = call` makes the capture non-const, so the lambda moves without an allocation.
  propose(services, call, request, message,
          [&services, call = call](const Command&, Result<Applied> applied) {
            if (!applied) return call->fail(applied.error());
            respond_to_put(services, call, *applied);
          });
}

void kv_delete_range(Services& services, const CallPtr& call, std::string_view message) {
  DeleteRangeRequest request;
  if (!parse_or_fail(message, *call, request)) return;
  if (const Status status = check(request); !status) return call->fail(status.error());
  propose(services, call, std::move(request), message,
          [&services, call](const Command&, Result<Applied> applied) {
            if (!applied) return call->fail(applied.error());
            respond_to_delete(services, call,
                              std::get<mvcc::DeleteOutcome>(std::move(applied->outcome)));
          });
}

void kv_txn(Services& services, const CallPtr& call, std::string_view message) {
  TxnPtr request = replica::parse_txn(message);
  if (request == nullptr) return call->fail(unmarshal_error());
  if (const Status status = check(*request, services.limits.txn_ops_max); !status) {
    return call->fail(status.error());
  }
  if (call->audit != nullptr) call->audit->asks(request);
  const std::size_t bytes = least_bytes(services, *request);
  if (bytes <= services.budget.free_bytes()) {
    return begin_txn(services, call, std::move(request), message);
  }
  with_capacity(
      services, call, bytes,
      [&services, call, request = std::move(request), wire = std::string{message}]() mutable {
        begin_txn(services, call, std::move(request), wire);
      });
}

void kv_compact(Services& services, const CallPtr& call, std::string_view message) {
  CompactionRequest request;
  if (!parse_or_fail(message, *call, request)) return;
  const auto respond = [&services, call](const Command& command, Result<Applied> applied) {
    if (!applied) {
      if (applied.error() != etcd_error::kCompacted()) return call->fail(applied.error());
      // A script must not fail because the default, which nobody asked for, has done its work.
      const Revision at{std::get<CompactionRequest>(command.request).revision()};
      const Revision by_default = services.replica.quota().default_compaction();
      if (at.value() <= 0 || at > by_default) return call->fail(applied.error());
    }
    const Revision revision = applied ? applied->revision : services.replica.store().revision();
    const auto finish = [&services, call, revision] {
      call->send(begin_reply(services, revision));
    };
    const bool is_physical = std::get<CompactionRequest>(command.request).physical();
    if (!is_physical || (!applied && !services.replica.is_compacting())) return finish();
    services.replica.when_compacted(finish);
  };
  permit_change(services, call, auth::Action::compact,
                [&services, call, request, wire = std::string{message}, respond] {
                  propose(services, call, request, wire, respond);
                });
}

}  // namespace quorate::v3
