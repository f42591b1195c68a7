#include "server/replica/apply/command.h"

#include <algorithm>
#include <array>
#include <type_traits>
#include <utility>

#include "common/ensure.h"
#include "common/parse_message.h"
#include "common/wire.h"
#include "proto/raft.pb.h"
#include "server/auth/go_message.h"
#include "server/replica/apply/cluster_keys.h"
#include "server/replica/base/entry_time.h"

namespace quorate::replica {
namespace {

using etcdserverpb::RequestHeader;
using Internal = etcdserverpb::InternalRaftRequest;

constexpr std::uint32_t kHeaderField = Internal::kHeaderFieldNumber;
constexpr std::uint32_t kInitiatorField = 1000;  // of the header, far from the numbers of etcd

// Field numbers of InternalRaftRequest, in the order of the variant's alternatives. The last two
// alternatives have no number here.
constexpr std::size_t kKinds = std::variant_size_v<Request> - 2;
constexpr std::array<std::uint32_t, kKinds> kFields{Internal::kPutFieldNumber,
                                                    Internal::kDeleteRangeFieldNumber,
                                                    Internal::kTxnFieldNumber,
                                                    Internal::kCompactionFieldNumber,
                                                    Internal::kLeaseGrantFieldNumber,
                                                    Internal::kLeaseRevokeFieldNumber,
                                                    Internal::kAlarmFieldNumber,
                                                    Internal::kLeaseCheckpointFieldNumber,
                                                    Internal::kAuthEnableFieldNumber,
                                                    Internal::kAuthDisableFieldNumber,
                                                    Internal::kAuthenticateFieldNumber,
                                                    Internal::kAuthUserAddFieldNumber,
                                                    Internal::kAuthUserDeleteFieldNumber,
                                                    Internal::kAuthUserChangePasswordFieldNumber,
                                                    Internal::kAuthUserGrantRoleFieldNumber,
                                                    Internal::kAuthUserRevokeRoleFieldNumber,
                                                    Internal::kAuthRoleAddFieldNumber,
                                                    Internal::kAuthRoleDeleteFieldNumber,
                                                    Internal::kAuthRoleGrantPermissionFieldNumber,
                                                    Internal::kAuthRoleRevokePermissionFieldNumber,
                                                    Internal::kClusterVersionSetFieldNumber,
                                                    Internal::kClusterMemberAttrSetFieldNumber,
                                                    Internal::kDowngradeInfoSetFieldNumber};

// etcd's tests propose this request. proto/ leaves it out.
constexpr std::uint32_t kDowngradeVersionTestField = 9900;
constexpr std::array<std::uint32_t, 7> kLoggedReadFields{
    Internal::kRangeFieldNumber,        Internal::kAuthStatusFieldNumber,
    Internal::kAuthUserGetFieldNumber,  Internal::kAuthUserListFieldNumber,
    Internal::kAuthRoleListFieldNumber, Internal::kAuthRoleGetFieldNumber,
    kDowngradeVersionTestField};

std::size_t header_size(const CommandHeader& header) {
  return wire::number_size(RequestHeader::kIDFieldNumber, header.id.value()) +
         (header.who.username.empty()
              ? 0
              : wire::bytes_size(RequestHeader::kUsernameFieldNumber, header.who.username.size())) +
         wire::number_size(RequestHeader::kAuthRevisionFieldNumber, header.who.revision.value()) +
         wire::number_size(kInitiatorField, static_cast<std::uint64_t>(header.initiator));
}

char* put_header(const CommandHeader& header, char* at) {
  at = wire::put_varint(wire::tag(kHeaderField, wire::Type::bytes), at);
  at = wire::put_varint(header_size(header), at);
  at = wire::put_number(RequestHeader::kIDFieldNumber, header.id.value(), at);
  if (!header.who.username.empty())
    at = wire::put_bytes(RequestHeader::kUsernameFieldNumber, header.who.username, at);
  at = wire::put_number(RequestHeader::kAuthRevisionFieldNumber, header.who.revision.value(), at);
  return wire::put_number(kInitiatorField, static_cast<std::uint64_t>(header.initiator), at);
}

// False if the bytes are not a valid header.
bool decode_header(std::string_view bytes, CommandHeader& header) {
  wire::Reader reader{bytes};
  while (const auto field = reader.next()) {
    if (field->number == RequestHeader::kIDFieldNumber) header.id = RequestId{field->value};
    if (field->number == RequestHeader::kUsernameFieldNumber) header.who.username = field->bytes;
    if (field->number == RequestHeader::kAuthRevisionFieldNumber)
      header.who.revision = auth::AuthRevision{field->value};
    if (field->number == kInitiatorField &&
        field->value <= static_cast<std::uint64_t>(Initiator::expiry)) {
      header.initiator = static_cast<Initiator>(field->value);
    }
  }
  return reader.is_valid();
}

template <std::size_t Kind>
bool parse_as(std::string_view bytes, Request& out) {
  auto& request = out.emplace<Kind>();
  using Kept = std::decay_t<decltype(request)>;
  if constexpr (std::is_same_v<Kept, PutView>) {
    return parse_put(bytes, request);
  } else if constexpr (std::is_same_v<Kept, TxnPtr>) {
    request = parse_txn(bytes);
    return request != nullptr;
  } else {
    return auth::parse_go_message(bytes, request);
  }
}

template <std::size_t... Kinds>
bool parse_kind(std::size_t kind, std::string_view bytes, Request& out,
                std::index_sequence<Kinds...>) {
  return ((kind == Kinds && parse_as<Kinds>(bytes, out)) || ...);
}

std::size_t kind_of_field(std::uint32_t number) {
  std::size_t kind = 0;
  while (kind < kFields.size() && kFields[kind] != number) ++kind;
  return kind;
}

// etcd 3.4 knows only the v2 request, and 3.7 only the newer one. Each crashes on an entry with
// just the other, and a member that has not started yet may be either. So the entry holds both: up
// to 3.6 etcd applies the field `v2` and looks no further, and 3.7 skips that field.
std::string in_both_forms(const v2store::Command& command, const Published& published) {
  etcdserverpb::InternalRaftRequest newer;
  newer.mutable_header()->set_id(command.id.value());
  if (const auto* const member = std::get_if<PublishedMember>(&published)) {
    *newer.mutable_cluster_member_attr_set() = member->request;
  } else {
    *newer.mutable_cluster_version_set() =
        std::get<membershippb::ClusterVersionSetRequest>(published);
  }
  std::string data;
  wire::append_bytes(Internal::kV2FieldNumber, v2store::encode_command(command), data);
  return data + newer.SerializeAsString();
}

raft::ConfChangeType raft_type_of(raftpb::ConfChangeType type) {
  switch (type) {
    case raftpb::ConfChangeRemoveNode:
      return raft::ConfChangeType::remove;
    case raftpb::ConfChangeUpdateNode:
      return raft::ConfChangeType::update;
    case raftpb::ConfChangeAddLearnerNode:
      return raft::ConfChangeType::add_learner;
    default:
      return raft::ConfChangeType::add_voter;
  }
}

}  // namespace

std::size_t encoded_size(const CommandHeader& header, const Request& request,
                         std::size_t wire_size) {
  return wire::bytes_size(kFields[request.index()], wire_size) +
         wire::bytes_size(kHeaderField, header_size(header));
}

Command make_command(CommandHeader header, Request request, std::string_view wire,
                     std::optional<Clock::Wall> time) {
  Command command{std::move(header), std::move(request), {}};
  const std::uint32_t field = kFields[command.request.index()];
  const std::size_t size =
      encoded_size(command.header, command.request, wire.size()) + (time ? kEntryTimeBytes : 0);
  const char* copy = nullptr;  // of the request's bytes
  command.data = SharedBytes::make(size, [&](char* at) {
    const char* end = at + size;
    // Keep the fields in ascending order: the header's number lies between those of the requests.
    if (field > kHeaderField) at = put_header(command.header, at);
    at = wire::put_bytes(field, wire, at);
    copy = at - wire.size();
    if (field < kHeaderField) at = put_header(command.header, at);
    if (time) at = put_entry_time(*time, at);
    ENSURE(at == end);
  });
  if (auto* put = std::get_if<PutView>(&command.request)) {
    ENSURE(parse_put({copy, wire.size()}, *put));
  }
  return command;
}

Command make_command(v2store::Command request) {
  Command command;
  command.header.id = request.id;
  const auto published = published_by(request);
  command.data = SharedBytes{published ? in_both_forms(request, *published)
                                       : v2store::encode_command(request)};
  command.request = std::make_shared<const v2store::Command>(std::move(request));
  return command;
}

mvcc::Author author_of(const Command& command) {
  using Kind = mvcc::Author::Kind;
  const CommandHeader& header = command.header;
  const std::string& user = header.who.username;
  if (header.initiator == Initiator::expiry) return {Kind::expiry};
  const bool may_be_expiry =
      header.initiator == Initiator::unstated &&
      std::holds_alternative<etcdserverpb::LeaseRevokeRequest>(command.request) &&
      (user.empty() || user == auth::kRoot);
  if (may_be_expiry) return {Kind::unknown};
  return {user.empty() ? Kind::no_auth : Kind::user, user};
}

std::string_view kind_name(std::size_t index) {
  static constexpr auto kNames = std::to_array<std::string_view>({"Put",
                                                                  "DeleteRange",
                                                                  "Txn",
                                                                  "Compaction",
                                                                  "LeaseGrant",
                                                                  "LeaseRevoke",
                                                                  "Alarm",
                                                                  "LeaseCheckpoint",
                                                                  "AuthEnable",
                                                                  "AuthDisable",
                                                                  "Authenticate",
                                                                  "AuthUserAdd",
                                                                  "AuthUserDelete",
                                                                  "AuthUserChangePassword",
                                                                  "AuthUserGrantRole",
                                                                  "AuthUserRevokeRole",
                                                                  "AuthRoleAdd",
                                                                  "AuthRoleDelete",
                                                                  "AuthRoleGrantPermission",
                                                                  "AuthRoleRevokePermission",
                                                                  "ClusterVersionSet",
                                                                  "ClusterMemberAttrSet",
                                                                  "DowngradeInfoSet",
                                                                  "V2",
                                                                  "unknown"});
  static_assert(kNames.size() == std::variant_size_v<Request>);
  return kNames[index];
}

RequestId command_id(std::string_view data) {
  if (const auto request = v2store::request_in(data)) return v2store::request_id(*request);
  wire::Reader reader{data};
  while (const auto field = reader.next()) {
    if (field->number != kHeaderField) continue;
    CommandHeader header;
    return decode_header(field->bytes, header) ? header.id : RequestId{};
  }
  return {};
}

Result<Command> decode_command(SharedBytes data, Clock::Wall now) {
  if (const auto request = v2store::request_in(data.view())) {
    auto decoded = v2store::decode_command(*request, now);
    if (!decoded) return decoded.error();
    return Command{{decoded->id, {}},
                   std::make_shared<const v2store::Command>(std::move(*decoded)),
                   std::move(data)};
  }
  Command command;
  bool is_known = false;
  wire::Reader reader{data.view()};
  while (const auto field = reader.next()) {
    if (field->type != wire::Type::bytes) continue;
    if (field->number == kHeaderField) {
      if (decode_header(field->bytes, command.header)) continue;
      return Error{Code::data_loss, "the header of a Raft log entry cannot be parsed"};
    }
    const std::size_t kind = kind_of_field(field->number);
    if (kind == kFields.size()) {
      if (std::ranges::count(kLoggedReadFields, field->number) == 0) continue;
      command.request = LoggedRead{};
      is_known = true;
      continue;
    }
    if (!parse_kind(kind, field->bytes, command.request, std::make_index_sequence<kKinds>{})) {
      return Error{Code::data_loss, "a request in the Raft log cannot be parsed"};
    }
    is_known = true;
  }
  if (!reader.is_valid()) return Error{Code::data_loss, "a Raft log entry cannot be parsed"};
  if (!is_known) return Error{Code::unimplemented, "a Raft log entry has an unknown type"};
  command.data = std::move(data);
  return command;
}

bool decode_change(const raft::Entry& entry, raftpb::ConfChange& change) {
  return entry.type == raft::EntryType::conf_change && parse_message(entry.data.view(), change);
}

raft::ConfChange to_raft_change(const raftpb::ConfChange& change) {
  return {raft_type_of(change.type()), MemberId{change.node_id()}};
}

}  // namespace quorate::replica
