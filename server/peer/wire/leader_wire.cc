#include "server/peer/wire/leader_wire.h"

#include "common/etcd_error.h"
#include "common/wire.h"
#include "common/wire_fields.h"

namespace quorate::peer {
namespace {

using wire::LeaseKeepAliveResponse;
using wire::LeaseTimeToLiveRequest;
using wire::LeaseTimeToLiveResponse;

// Between members, etcd uses this text for kNotLearner.
constexpr std::string_view kNoLearnerInside = "membership: can only promote a learner member";

Error malformed_response() {
  return {Code::unavailable, "malformed response"};
}

// Returns the nested message in the field `number` of `body`.
Result<std::string_view> unwrap(std::string_view body, std::uint32_t number) {
  wire::Reader reader{body};
  std::string_view inner;
  while (const auto field = reader.next()) {
    if (field->number == number) inner = field->bytes;
  }
  if (!reader.is_valid()) return malformed_response();
  return inner;
}

}  // namespace

std::string renewed_response(LeaseId id, std::int64_t ttl) {
  std::string body;
  wire::append_number(LeaseKeepAliveResponse::kID, id.value(), body);
  wire::append_number(LeaseKeepAliveResponse::kTTL, ttl, body);
  return body;
}

Result<std::int64_t> parse_renewed(std::string_view body) {
  wire::Reader reader{body};
  std::int64_t ttl = 0;
  while (const auto field = reader.next()) {
    if (field->number == LeaseKeepAliveResponse::kTTL)
      ttl = static_cast<std::int64_t>(field->value);
  }
  if (!reader.is_valid()) return malformed_response();
  return ttl;
}

std::string lease_question(LeaseId id) {
  std::string inner;
  wire::append_number(LeaseTimeToLiveRequest::kID, id.value(), inner);
  std::string body;
  wire::append_bytes(wire::LeaseInternalRequest::kLeaseTimeToLiveRequest, inner, body);
  return body;
}

Result<LeaseAsked> parse_lease_question(std::string_view body) {
  const auto inner = unwrap(body, wire::LeaseInternalRequest::kLeaseTimeToLiveRequest);
  if (!inner) return inner.error();
  LeaseAsked asked;
  wire::Reader reader{*inner};
  while (const auto field = reader.next()) {
    if (field->number == LeaseTimeToLiveRequest::kID)
      asked.id = LeaseId{static_cast<std::int64_t>(field->value)};
    if (field->number == LeaseTimeToLiveRequest::kKeys) asked.wants_keys = field->value != 0;
  }
  if (!reader.is_valid()) return malformed_response();
  return asked;
}

std::string lease_response(const LeaseAsked& asked, const replica::LeaseView& lease) {
  std::string inner;
  // The member that serves the client fills the header.
  wire::append_bytes(LeaseTimeToLiveResponse::kHeader, {}, inner);
  wire::append_number(LeaseTimeToLiveResponse::kID, asked.id.value(), inner);
  wire::append_number(LeaseTimeToLiveResponse::kTTL, lease.remaining.value_or(-1), inner);
  wire::append_number(LeaseTimeToLiveResponse::kGrantedTTL, lease.granted, inner);
  if (asked.wants_keys && lease.visit_keys) {
    lease.visit_keys([&](std::string_view key) {
      wire::append_bytes(LeaseTimeToLiveResponse::kKeys, key, inner);
    });
  }
  std::string body;
  wire::append_bytes(wire::LeaseInternalResponse::kLeaseTimeToLiveResponse, inner, body);
  return body;
}

Result<replica::LeaseView> parse_lease(std::string_view body) {
  const auto inner = unwrap(body, wire::LeaseInternalResponse::kLeaseTimeToLiveResponse);
  if (!inner) return inner.error();
  replica::LeaseView lease{.remaining = 0};
  wire::Reader reader{*inner};
  while (const auto field = reader.next()) {
    const auto value = static_cast<std::int64_t>(field->value);
    if (field->number == LeaseTimeToLiveResponse::kTTL) lease.remaining = value;
    if (field->number == LeaseTimeToLiveResponse::kGrantedTTL) lease.granted = value;
  }
  if (!reader.is_valid()) return malformed_response();
  if (*lease.remaining < 0) lease.remaining.reset();
  return lease;
}

PromotionRefusal promotion_refusal(const Error& error) {
  if (error.code == Code::not_found) return {404, "membership: ID not found"};
  if (error == etcd_error::kNotLearner()) return {412, std::string{kNoLearnerInside}};
  if (error == etcd_error::kLearnerNotInSync()) return {412, error.message};
  return {500, error.message};
}

Error promotion_error(int status, const std::string& text) {
  if (status == 404) return etcd_error::kMemberNotFound();
  if (text == kNoLearnerInside) return etcd_error::kNotLearner();
  if (text == etcd_error::kLearnerNotInSync.whole) return etcd_error::kLearnerNotInSync();
  return {Code::unavailable, text};
}

}  // namespace quorate::peer
