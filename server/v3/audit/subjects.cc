#include "server/v3/audit/subjects.h"

#include <map>
#include <utility>

#include "common/wire.h"
#include "proto/inspect.pb.h"
#include "proto/rpc.pb.h"
#include "proto/v3election.pb.h"
#include "proto/v3lock.pb.h"

namespace quorate::v3 {
namespace {

namespace etcdpb = etcdserverpb;
using Shown = ShownField::Type;
using ShownFields = std::vector<ShownField>;

ShownField shown(std::string_view name, Shown type, int number, int inside = 0) {
  return {name, type, static_cast<std::uint32_t>(number), static_cast<std::uint32_t>(inside)};
}
ShownField shown_text(std::string_view name, int number, int inside = 0) {
  return shown(name, Shown::text, number, inside);
}
ShownField shown_choice(std::string_view name, int number, std::vector<std::string_view> choices,
                        int inside = 0) {
  ShownField field = shown(name, Shown::choice, number, inside);
  field.choices = std::move(choices);
  return field;
}
template <class Request>
ShownField shown_key(int inside = 0) {
  return shown_text("key", Request::kKeyFieldNumber, inside);
}
template <class Request>
ShownField shown_end(int inside = 0) {
  return shown_text("range_end", Request::kRangeEndFieldNumber, inside);
}
template <class Request>
ShownField shown_revision() {
  return shown("asked_revision", Shown::number, Request::kRevisionFieldNumber);
}
template <class Request>
ShownField shown_name(std::string_view as) {
  return shown_text(as, Request::kNameFieldNumber);
}
template <class Request>
ShownField shown_role() {
  return shown_text("role", Request::kRoleFieldNumber);
}
template <class Request>
ShownField shown_lease() {
  return shown("lease", Shown::lease, Request::kLeaseFieldNumber);
}
template <class Request>
ShownField shown_id(Shown type) {
  return shown({}, type, Request::kIDFieldNumber);
}
template <class Request>
ShownField shown_urls() {
  return shown("peer_urls", Shown::urls, Request::kPeerURLsFieldNumber);
}

// By the method's name. An empty operation stands for that name in lower case: "lease_grant".
using AuditRules = std::map<std::string_view, AuditRule>;
constexpr AuditKind kReads = AuditKind::read;
constexpr AuditKind kChanges = AuditKind::change;

AuditRules rules_of_keys() {
  const ShownFields range{shown_key<etcdpb::RangeRequest>(), shown_end<etcdpb::RangeRequest>(),
                          shown_revision<etcdpb::RangeRequest>()};
  using Delete = etcdpb::DeleteRangeRequest;
  using Grant = etcdpb::LeaseGrantRequest;
  return {
      {"Range", {"get", kReads, range}},
      {"RangeStream", {"get", kReads, range}},
      {"Put", {{}, kChanges, {shown_key<etcdpb::PutRequest>(), shown_lease<etcdpb::PutRequest>()}}},
      {"DeleteRange", {"delete", kChanges, {shown_key<Delete>(), shown_end<Delete>()}}},
      {"Compact", {{}, kChanges, {shown_revision<etcdpb::CompactionRequest>()}}},
      {"Watch", {{}, kReads}},
      {"LeaseGrant",
       {{},
        kChanges,
        {shown_id<Grant>(Shown::lease), shown("ttl", Shown::number, Grant::kTTLFieldNumber)}}},
      {"LeaseRevoke", {{}, kChanges, {shown_id<etcdpb::LeaseRevokeRequest>(Shown::lease)}}},
      {"LeaseKeepAlive", {{}, kReads}},
      {"LeaseTimeToLive", {{}, kReads, {shown_id<etcdpb::LeaseTimeToLiveRequest>(Shown::lease)}}},
      {"LeaseLeases", {"lease_list", kReads}},
      {"List", {{}, kReads, {shown_text("prefix", quoratepb::ListRequest::kPrefixFieldNumber)}}},
      {"Usage", {{}, kReads, {shown_text("prefix", quoratepb::UsageRequest::kPrefixFieldNumber)}}},
      {"History", {{}, kReads, {shown_key<quoratepb::HistoryRequest>()}}},
  };
}

AuditRules rules_of_queues() {
  using Campaign = v3electionpb::CampaignRequest;
  using Lock = v3lockpb::LockRequest;
  using v3electionpb::LeaderKey;
  const ShownFields election{shown_name<v3electionpb::LeaderRequest>("name")};
  return {
      {"Lock", {{}, AuditKind::wait, {shown_name<Lock>("name"), shown_lease<Lock>()}}},
      {"Unlock", {{}, kChanges, {shown_key<v3lockpb::UnlockRequest>()}}},
      {"Campaign", {{}, AuditKind::wait, {shown_name<Campaign>("name"), shown_lease<Campaign>()}}},
      {"Proclaim",
       {{}, kChanges, {shown_key<LeaderKey>(v3electionpb::ProclaimRequest::kLeaderFieldNumber)}}},
      {"Resign",
       {{}, kChanges, {shown_key<LeaderKey>(v3electionpb::ResignRequest::kLeaderFieldNumber)}}},
      {"Leader", {{}, kReads, election}},
      {"Observe", {{}, kReads, election}},
  };
}

AuditRules rules_of_members() {
  using Add = etcdpb::MemberAddRequest;
  using Update = etcdpb::MemberUpdateRequest;
  using Alarm = etcdpb::AlarmRequest;
  using Downgrade = etcdpb::DowngradeRequest;
  return {
      {"MemberAdd",
       {{},
        kChanges,
        {shown_urls<Add>(), shown("learner", Shown::flag, Add::kIsLearnerFieldNumber)}}},
      {"MemberRemove", {{}, kChanges, {shown_id<etcdpb::MemberRemoveRequest>(Shown::member)}}},
      {"MemberUpdate", {{}, kChanges, {shown_id<Update>(Shown::member), shown_urls<Update>()}}},
      {"MemberPromote", {{}, kChanges, {shown_id<etcdpb::MemberPromoteRequest>(Shown::member)}}},
      {"MemberList", {{}, kReads}},
      {"Alarm",
       {{},
        kChanges,
        {shown_choice("action", Alarm::kActionFieldNumber, {"list", "activate", "deactivate"}),
         shown({}, Shown::member, Alarm::kMemberIDFieldNumber),
         shown_choice("alarm", Alarm::kAlarmFieldNumber, {"", "NOSPACE", "CORRUPT"})}}},
      {"Status", {{}, kReads}},
      {"Defragment", {{}, AuditKind::event}},
      {"Hash", {{}, kReads}},
      {"HashKV", {"hash_kv", kReads}},
      {"Snapshot", {{}, AuditKind::event}},
      {"MoveLeader",
       {{}, kChanges, {shown({}, Shown::member, etcdpb::MoveLeaderRequest::kTargetIDFieldNumber)}}},
      {"Downgrade",
       {{},
        kChanges,
        {shown_choice("action", Downgrade::kActionFieldNumber, {"validate", "enable", "cancel"}),
         shown_text("version", Downgrade::kVersionFieldNumber)}}},
  };
}

AuditRules rules_of_users() {
  using GrantRole = etcdpb::AuthUserGrantRoleRequest;
  using RevokeRole = etcdpb::AuthUserRevokeRoleRequest;
  using Grant = etcdpb::AuthRoleGrantPermissionRequest;
  using Revoke = etcdpb::AuthRoleRevokePermissionRequest;
  using authpb::Permission;
  constexpr std::string_view kUser = "target_user";
  return {
      {"AuthStatus", {{}, kReads}},
      {"Authenticate",
       {"login", AuditKind::event, {shown_name<etcdpb::AuthenticateRequest>("user")}}},
      {"UserAdd", {{}, kChanges, {shown_name<etcdpb::AuthUserAddRequest>(kUser)}}},
      {"UserGet", {{}, kReads, {shown_name<etcdpb::AuthUserGetRequest>(kUser)}}},
      {"UserList", {{}, kReads}},
      {"UserDelete", {{}, kChanges, {shown_name<etcdpb::AuthUserDeleteRequest>(kUser)}}},
      {"UserChangePassword",
       {{}, kChanges, {shown_name<etcdpb::AuthUserChangePasswordRequest>(kUser)}}},
      {"UserGrantRole",
       {{}, kChanges, {shown_text(kUser, GrantRole::kUserFieldNumber), shown_role<GrantRole>()}}},
      {"UserRevokeRole", {{}, kChanges, {shown_name<RevokeRole>(kUser), shown_role<RevokeRole>()}}},
      {"RoleAdd", {{}, kChanges, {shown_name<etcdpb::AuthRoleAddRequest>("role")}}},
      {"RoleGet", {{}, kReads, {shown_role<etcdpb::AuthRoleGetRequest>()}}},
      {"RoleList", {{}, kReads}},
      {"RoleDelete", {{}, kChanges, {shown_role<etcdpb::AuthRoleDeleteRequest>()}}},
      {"RoleGrantPermission",
       {{},
        kChanges,
        {shown_name<Grant>("role"),
         shown_choice("permission", Permission::kPermTypeFieldNumber,
                      {"read", "write", "readwrite"}, Grant::kPermFieldNumber),
         shown_key<Permission>(Grant::kPermFieldNumber),
         shown_end<Permission>(Grant::kPermFieldNumber)}}},
      {"RoleRevokePermission",
       {{}, kChanges, {shown_role<Revoke>(), shown_key<Revoke>(), shown_end<Revoke>()}}},
  };
}

std::string snake_case(std::string_view name) {
  std::string text;
  for (const char c : name) {
    const bool is_upper = c >= 'A' && c <= 'Z';
    if (is_upper && !text.empty()) text += '_';
    text += is_upper ? static_cast<char>(c | 0x20) : c;
  }
  return text;
}

// Visits the occurrences that protobuf's parser would take: those with the right wire type.
template <class Visit>
void each_occurrence(std::string_view message, std::uint32_t number, wire::Type type, Visit visit) {
  for (wire::Reader reader{message}; const auto field = reader.next();) {
    if (field->number == number && field->type == type) visit(*field);
  }
}

// As in protobuf, the last occurrence counts, and the occurrences of a message are merged.
wire::Reader::Field last_occurrence(std::string_view request, const ShownField& wanted) {
  const auto type = wanted.type == Shown::text ? wire::Type::bytes : wire::Type::varint;
  wire::Reader::Field last;
  const auto search = [&](std::string_view message) {
    each_occurrence(message, wanted.number, type, [&](const auto& field) { last = field; });
  };
  if (wanted.inside == 0) {
    search(request);
  } else {
    each_occurrence(request, wanted.inside, wire::Type::bytes,
                    [&](const auto& holder) { search(holder.bytes); });
  }
  return last;
}

void add_urls(std::string_view request, const ShownField& wanted, audit::Fields& out) {
  std::vector<std::string> list;
  each_occurrence(request, wanted.number, wire::Type::bytes,
                  [&](const auto& field) { list.emplace_back(field.bytes); });
  out.urls(wanted.name, std::move(list));
}

void add_field(std::string_view request, const ShownField& wanted, Subject& subject) {
  audit::Fields& out = subject.fields;
  if (wanted.type == Shown::urls) return add_urls(request, wanted, out);
  const wire::Reader::Field found = last_occurrence(request, wanted);
  const auto number = static_cast<std::int64_t>(found.value);
  if (wanted.name == "user") {
    subject.login_name = found.bytes;
  } else if (wanted.name == "target_user") {
    subject.target_user = found.bytes;
  } else if (wanted.type == Shown::text) {
    out.text(wanted.name, found.bytes);
  } else if (wanted.type == Shown::number) {
    if (number != 0) out.number(wanted.name, number);
  } else if (wanted.type == Shown::flag) {
    out.flag(wanted.name, number != 0);
  } else if (wanted.type == Shown::lease) {
    out.lease(LeaseId{number});
  } else if (wanted.type == Shown::member) {
    out.member(MemberId{found.value});
  } else if (const auto value = static_cast<std::uint32_t>(number); value < wanted.choices.size()) {
    out.text(wanted.name, wanted.choices[value]);
    if (wanted.choices[value] == "list") subject.kind = AuditKind::read;
  }
}

}  // namespace

AuditRule audit_rule_of(const Method& method) {
  if (method.service == "grpc.health.v1.Health") return {{}, AuditKind::none};
  static const AuditRules rules = [] {
    AuditRules all = rules_of_keys();
    all.merge(rules_of_queues());
    all.merge(rules_of_members());
    all.merge(rules_of_users());
    return all;
  }();
  AuditRule rule{{}, method.service == kInspectService ? kReads : kChanges};
  if (const auto found = rules.find(method.name); found != rules.end()) rule = found->second;
  if (rule.operation.empty()) rule.operation = snake_case(method.name);
  return rule;
}

Subject subject_of(const AuditRule& rule, std::string_view request) {
  Subject subject{rule.kind};
  for (const ShownField& field : rule.fields) add_field(request, field, subject);
  return subject;
}

}  // namespace quorate::v3
