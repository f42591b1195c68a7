// PUT and DELETE. A request with conditions becomes a transaction, and a time to live a new lease.
#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "common/wire.h"
#include "proto/rpc.pb.h"
#include "server/v3/plain/key_json.h"
#include "server/v3/plain/operation.h"
#include "server/v3/rpc/services.h"

namespace quorate::v3::plain {
namespace {

using etcdserverpb::Compare;
using etcdserverpb::PutRequest;
using etcdserverpb::RequestOp;
using etcdserverpb::ResponseOp;
using etcdserverpb::TxnRequest;
using etcdserverpb::TxnResponse;

// The comparisons of a transaction must all hold, but If-Match needs only one of its tags. So a
// transaction tries one tag, `expected`. If it fails, it returns the key's mod revision.
TxnRequest guard_of(const Request& request, std::int64_t expected) {
  TxnRequest txn;
  const auto require = [&](Compare::CompareResult result, std::int64_t mod_revision) {
    Compare& compare = *txn.add_compare();
    compare.set_key(request.key);
    compare.set_target(Compare::MOD);
    compare.set_result(result);
    compare.set_mod_revision(mod_revision);
  };
  if (const auto& tags = request.conditions.if_match) {
    tags->is_any ? require(Compare::GREATER, 0) : require(Compare::EQUAL, expected);
  }
  if (const auto& tags = request.conditions.if_none_match) {
    if (tags->is_any) require(Compare::EQUAL, 0);
    for (const std::int64_t revision : tags->revisions) require(Compare::NOT_EQUAL, revision);
  }
  etcdserverpb::RangeRequest& look = *txn.add_failure()->mutable_request_range();
  look.set_key(request.key);
  look.set_keys_only(true);
  return txn;
}

// The newest tag of If-Match; -1, which no key has, if there is none.
std::int64_t likeliest_tag(const Conditions& conditions) {
  if (!conditions.if_match || conditions.if_match->revisions.empty()) return -1;
  return std::ranges::max(conditions.if_match->revisions);
}

// True if a write that ended with this error is never applied. "No space" is missing: etcd's
// meaning of it allows a write that was applied.
bool is_definite(const Error& error) {
  return error == etcd_error::kPermissionDenied() || error == etcd_error::kOldAuthRevision() ||
         error == etcd_error::kInvalidToken() || error == etcd_error::kWrongPassword() ||
         error == etcd_error::kRequestTooLarge() || error == etcd_error::kTooManyRequests();
}

class Write final : public Operation {
 public:
  using Operation::Operation;

 private:
  [[nodiscard]] bool is_put() const { return request_.action == Action::put; }

  void start() override {
    if (refusal_) return send_refusal();  // the login was too old for the revocation
    if (is_too_large()) return response_.refuse(problem_of(etcd_error::kRequestTooLarge()));
    if (request_.ttl_seconds > 0 && lease_ == 0) return grant_lease();
    if (!request_.conditions.is_empty()) return write_if(likeliest_tag(request_.conditions));
    call(is_put() ? "/kv/put" : "/kv/deleterange", write_message(),
         [this](const std::string& response) { written(response); });
  }

  // A transaction repeats the key for each tag, so check before building it.
  [[nodiscard]] bool is_too_large() const {
    const auto& tags = request_.conditions.if_none_match;
    const std::size_t copies = 1 + (tags ? tags->revisions.size() : 0);
    return request_.key.size() * copies + body_.size() > message_bytes_max();
  }

  // A PutRequest or a DeleteRangeRequest. Encoding it by hand saves a copy of the value.
  [[nodiscard]] std::string write_message() const {
    std::string message;
    if (!is_put()) {
      etcdserverpb::DeleteRangeRequest removal;
      removal.set_key(request_.range_begin());
      removal.set_range_end(request_.range_end());
      return removal.SerializeAsString();
    }
    constexpr std::size_t kFramingBytes = 32;
    message.reserve(request_.key.size() + body_.size() + kFramingBytes);
    wire::append_bytes(PutRequest::kKeyFieldNumber, request_.key, message);
    if (!body_.empty()) wire::append_bytes(PutRequest::kValueFieldNumber, body_, message);
    wire::append_number(PutRequest::kLeaseFieldNumber, lease_, message);
    if (request_.keeps_lease)
      wire::append_number(PutRequest::kIgnoreLeaseFieldNumber, std::int64_t{1}, message);
    return message;
  }

  // ---- Conditions

  void write_if(std::int64_t expected) {
    std::string op;
    wire::append_bytes(
        is_put() ? RequestOp::kRequestPutFieldNumber : RequestOp::kRequestDeleteRangeFieldNumber,
        write_message(), op);
    std::string txn = guard_of(request_, expected).SerializeAsString();
    wire::append_bytes(TxnRequest::kSuccessFieldNumber, op, txn);
    call("/kv/txn", txn, [this](const std::string& response) { compared(response); });
  }

  void compared(std::string_view response) {
    const std::string_view op = bytes_field(response, TxnResponse::kResponsesFieldNumber);
    if (number_field(response, TxnResponse::kSucceededFieldNumber) != 0) {
      return written(bytes_field(op, is_put() ? ResponseOp::kResponsePutFieldNumber
                                              : ResponseOp::kResponseDeleteRangeFieldNumber));
    }
    const std::string_view range = bytes_field(op, ResponseOp::kResponseRangeFieldNumber);
    const std::int64_t found =
        parse_key_value(bytes_field(range, etcdserverpb::RangeResponse::kKvsFieldNumber))
            .mod_revision;
    // Another tag of If-Match fits. Mod revisions only grow, so each tag is found at most once.
    const Conditions& conditions = request_.conditions;
    if (!conditions.fails_if_match(found) && !conditions.fails_if_none_match(found)) {
      return write_if(found);
    }
    // Conditions do not count for a request that would fail without them (RFC 9110 §13.2.1).
    if (found == 0 && !is_put()) return response_.refuse(nothing_to_delete());
    refuse_unapplied(failed_condition(found), found);
  }

  // ---- The lease

  void grant_lease() {
    etcdserverpb::LeaseGrantRequest grant;
    grant.set_ttl(request_.ttl_seconds);
    call("/lease/grant", grant.SerializeAsString(), [this](const std::string& response) {
      lease_ = number_field(response, etcdserverpb::LeaseGrantResponse::kIDFieldNumber);
      granted_seconds_ = number_field(response, etcdserverpb::LeaseGrantResponse::kTTLFieldNumber);
      start();
    });
  }

  // Revokes the unused lease first, so that a client that polls for a lock leaves none behind.
  // Requires: the put can never be applied; otherwise the revocation could delete the key.
  void refuse_unapplied(Problem problem, std::int64_t mod_revision) {
    refusal_ = {std::move(problem), mod_revision};
    if (lease_ == 0) return send_refusal();
    etcdserverpb::LeaseRevokeRequest revoke;
    revoke.set_id(lease_);
    call("/lease/revoke", revoke.SerializeAsString(),
         [this](const std::string& /*response*/) { send_refusal(); });
  }

  void send_refusal() {
    if (refusal_->mod_revision == 0) return response_.refuse(refusal_->problem);
    response_.refuse(refusal_->problem, {{"etag", etag_of(refusal_->mod_revision)}});
  }

  void report(const Error& error) override {
    if (refusal_) return send_refusal();  // the revocation has failed; the lease will expire
    if (is_definite(error)) return refuse_unapplied(problem_of(error), 0);
    Operation::report(error);
  }

  // ---- Success

  void written(std::string_view response) {
    const std::int64_t revision = header_revision(response);
    if (is_put()) return send_stored(revision);
    const std::int64_t deleted =
        number_field(response, etcdserverpb::DeleteRangeResponse::kDeletedFieldNumber);
    if (deleted == 0 && !request_.is_prefix) return response_.refuse(nothing_to_delete());
    std::string body;
    Appender{body} << R"({"revision":)" << revision << R"(,"deleted":)" << deleted << "}\n";
    response_.send(200, {kJsonType}, std::move(body));
  }

  void send_stored(std::int64_t revision) {
    std::string body;
    {
      Appender out{body};
      out << R"({"revision":)" << revision;
      if (lease_ != 0) append_lease_json(lease_, out << R"(,"ttl":)" << granted_seconds_ << ',');
      out << "}\n";
    }
    response_.send(has_created(revision) ? 201 : 200, {kJsonType, {"etag", etag_of(revision)}},
                   std::move(body));
  }

  // Asks the index, because prev_kv would fetch the old value and need the permission to read it.
  [[nodiscard]] bool has_created(std::int64_t revision) const {
    const mvcc::Store& store = services().replica.store();
    const Revision before{revision - 1};
    return before >= store.compacted() && !store.index().find_at(request_.key, before);
  }

  [[nodiscard]] static Problem nothing_to_delete() { return {404, "there is no such key"}; }

  struct Unapplied {
    Problem problem;
    std::int64_t mod_revision = 0;
  };
  std::int64_t lease_ = 0;
  std::int64_t granted_seconds_ = 0;
  std::optional<Unapplied> refusal_;
};

}  // namespace

net::ResponderPtr open_write(Accepted&& accepted) {
  return new Write{std::move(accepted)};
}

}  // namespace quorate::v3::plain
