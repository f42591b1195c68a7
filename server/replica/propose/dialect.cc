#include "server/replica/propose/dialect.h"

#include <algorithm>
#include <limits>
#include <type_traits>
#include <utility>

#include "common/text/hex.h"
#include "common/version.h"
#include "common/wire.h"
#include "server/replica/apply/cluster_keys.h"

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

// During a downgrade to 3.5, the version is lowered before the etcds are replaced.
bool may_lack_v2(const StateMachine& state) {
  const std::string& version = state.cluster_version();
  return !is_decided(version) || minor_of(version) >= 6 ||
         (state.downgrade().is_enabled && minor_of(state.downgrade().target) == 5);
}

template <class Message>
std::string without_unknown_fields(Message copy) {
  copy.DiscardUnknownFields();
  return copy.SerializeAsString();
}

}  // namespace

Status may_propose_v2(const StateMachine& state) {
  if (!may_lack_v2(state)) return {};
  const auto others = state.members().without_level();
  if (others.empty()) return {};
  return Error{Code::failed_precondition,
               "etcdserver: member " + to_hex(others.front()) +
                   " may be an etcd without the v2 API; migrate that member to Quorate first"};
}

// The entry is an InternalRaftRequest with these fields:
//
//   v2      the request. Quorate applies the first such field, and looks no further.
//   v2      this member's attributes, unchanged. etcd 3.6 merges them over the request, and accepts
//           the result. Only at version 3.6.
//   range   etcd 3.7 skips the fields above, and passes over a read of another member.
//   header
//
// While the version is undecided, a founding member may still start as etcd 3.4 or 3.5, and get the
// whole log. It must apply the request, so the attributes are left out, although a founding etcd
// 3.6 then crashes. No form suits both, and a crash is better than a member that silently differs.
Command make_v2_command(const StateMachine& state, MemberId self, v2store::Command request) {
  const int minor = minor_of(state.cluster_version());
  if (minor == 4 || minor == 5) return make_command(std::move(request));
  constexpr std::uint32_t kV2Field = etcdserverpb::InternalRaftRequest::kV2FieldNumber;
  std::string data;
  wire::append_bytes(kV2Field, v2store::encode_command(request), data);
  if (minor == 6) {
    const membership::Member* const known = state.members().find(self);
    membership::Member removed;
    removed.id = self;
    v2store::Command attributes = published_key(known != nullptr ? *known : removed);
    attributes.id = request.id;
    wire::append_bytes(kV2Field, v2store::encode_command(attributes), data);
  }
  etcdserverpb::InternalRaftRequest read;
  read.mutable_range();
  read.mutable_header()->set_id(request.id.value());
  data += read.SerializeAsString();
  const CommandHeader header{request.id, {}};
  return {header, std::make_shared<const v2store::Command>(std::move(request)), SharedBytes{data}};
}

// For example, we take a known field with the wrong wire type for an unknown field. A put needs no
// encoding, because parse_put() is as strict as etcd.
std::optional<std::string> encoded_for_etcd(const StateMachine& state, const Request& request) {
  if (std::holds_alternative<PutView>(request) || minor_of(state.cluster_version()) >= 7) return {};
  const auto encode = []<class Kind>(const Kind& kind) -> std::optional<std::string> {
    if constexpr (std::is_same_v<Kind, TxnPtr>) {
      return without_unknown_fields(*kind);
    } else if constexpr (std::is_base_of_v<google::protobuf::Message, Kind>) {
      return without_unknown_fields(kind);
    } else {
      return {};
    }
  };
  return std::visit(encode, request);
}

auth::Identity identity_for_etcd(const StateMachine& state, auth::Identity who,
                                 const Request& request) {
  if (!std::holds_alternative<etcdserverpb::LeaseRevokeRequest>(request)) return who;
  const int minor = minor_of(state.cluster_version());
  if ((minor == 4 || minor == 5) && state.access().is_on() &&
      state.access().authorizer().may(who, auth::Action::change_auth)) {
    who.revision = auth::AuthRevision{std::numeric_limits<auth::AuthRevision::rep>::max()};
  }
  return who;
}

bool needs_plain_passwords(const StateMachine& state) {
  if (is_decided(state.cluster_version())) return minor_of(state.cluster_version()) < 5;
  return !state.members().without_level().empty();
}

std::size_t learner_limit(const StateMachine& state, std::size_t configured) {
  const int minor = minor_of(state.cluster_version());
  const bool is_limited = minor == 4 || (minor < 6 && !state.members().without_level().empty());
  if (is_limited) return std::min<std::size_t>(configured, 1);
  const auto all = state.members().list();
  const auto is_exempt = [&](const auto& each) { return is_exempt_from_limit(each, all); };
  return configured + static_cast<std::size_t>(std::ranges::count_if(all, is_exempt));
}

bool may_drop_ranges(const StateMachine& state) {
  return minor_of(state.cluster_version()) < 7;
}

bool needs_early_permission(const StateMachine& state, const Request& request) {
  if (std::holds_alternative<TxnPtr>(request)) return may_drop_ranges(state);
  const bool deletes = std::holds_alternative<etcdserverpb::DeleteRangeRequest>(request) ||
                       std::holds_alternative<etcdserverpb::LeaseRevokeRequest>(request);
  return deletes && minor_of(state.cluster_version()) < 6;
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
