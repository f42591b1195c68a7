// The methods of etcd's API and of proto/inspect.proto that our clients call. A method knows the
// types of its messages, so `client.call(rpc::kRange, request, deadline)` needs no more.
#pragma once

#include <string_view>

#include "proto/rpc.pb.h"

namespace quoratepb {
class ActivityRequest;
class ActivityResponse;
class HistoryRequest;
class HistoryResponse;
class ListRequest;
class ListResponse;
class OverviewRequest;
class OverviewResponse;
class RevisionAtRequest;
class RevisionAtResponse;
class TimesRequest;
class TimesResponse;
class UsageRequest;
class UsageResponse;
}  // namespace quoratepb

namespace quorate::rpc {

namespace pb = etcdserverpb;

// yes: the method only reads. A call may be repeated when the server is unavailable, even if the
// server had begun to process it.
enum class Repeat : bool { no, yes };

struct Route {
  std::string_view path;
  Repeat repeat;
};

template <class Request, class Response>
struct Method : Route {
  constexpr explicit Method(std::string_view full_name, Repeat may_repeat = Repeat::no)
      : Route{full_name, may_repeat} {}
};

inline constexpr Method<pb::RangeRequest, pb::RangeResponse> kRange{"/etcdserverpb.KV/Range",
                                                                    Repeat::yes};
inline constexpr Method<pb::RangeRequest, pb::RangeStreamResponse> kRangeStream{
    "/etcdserverpb.KV/RangeStream"};
inline constexpr Method<pb::PutRequest, pb::PutResponse> kPut{"/etcdserverpb.KV/Put"};
inline constexpr Method<pb::DeleteRangeRequest, pb::DeleteRangeResponse> kDeleteRange{
    "/etcdserverpb.KV/DeleteRange"};
inline constexpr Method<pb::TxnRequest, pb::TxnResponse> kTxn{"/etcdserverpb.KV/Txn"};
inline constexpr Method<pb::CompactionRequest, pb::CompactionResponse> kCompact{
    "/etcdserverpb.KV/Compact"};

inline constexpr Method<pb::WatchRequest, pb::WatchResponse> kWatch{"/etcdserverpb.Watch/Watch"};

inline constexpr Method<pb::LeaseGrantRequest, pb::LeaseGrantResponse> kLeaseGrant{
    "/etcdserverpb.Lease/LeaseGrant"};
inline constexpr Method<pb::LeaseRevokeRequest, pb::LeaseRevokeResponse> kLeaseRevoke{
    "/etcdserverpb.Lease/LeaseRevoke"};
inline constexpr Method<pb::LeaseKeepAliveRequest, pb::LeaseKeepAliveResponse> kLeaseKeepAlive{
    "/etcdserverpb.Lease/LeaseKeepAlive"};
inline constexpr Method<pb::LeaseTimeToLiveRequest, pb::LeaseTimeToLiveResponse> kLeaseTimeToLive{
    "/etcdserverpb.Lease/LeaseTimeToLive", Repeat::yes};
inline constexpr Method<pb::LeaseLeasesRequest, pb::LeaseLeasesResponse> kLeaseLeases{
    "/etcdserverpb.Lease/LeaseLeases", Repeat::yes};

inline constexpr Method<pb::MemberAddRequest, pb::MemberAddResponse> kMemberAdd{
    "/etcdserverpb.Cluster/MemberAdd"};
inline constexpr Method<pb::MemberRemoveRequest, pb::MemberRemoveResponse> kMemberRemove{
    "/etcdserverpb.Cluster/MemberRemove"};
inline constexpr Method<pb::MemberUpdateRequest, pb::MemberUpdateResponse> kMemberUpdate{
    "/etcdserverpb.Cluster/MemberUpdate"};
inline constexpr Method<pb::MemberListRequest, pb::MemberListResponse> kMemberList{
    "/etcdserverpb.Cluster/MemberList", Repeat::yes};
inline constexpr Method<pb::MemberPromoteRequest, pb::MemberPromoteResponse> kMemberPromote{
    "/etcdserverpb.Cluster/MemberPromote"};

inline constexpr Method<pb::AlarmRequest, pb::AlarmResponse> kAlarm{
    "/etcdserverpb.Maintenance/Alarm", Repeat::yes};
inline constexpr Method<pb::StatusRequest, pb::StatusResponse> kStatus{
    "/etcdserverpb.Maintenance/Status", Repeat::yes};
inline constexpr Method<pb::DefragmentRequest, pb::DefragmentResponse> kDefragment{
    "/etcdserverpb.Maintenance/Defragment"};
inline constexpr Method<pb::HashKVRequest, pb::HashKVResponse> kHashKV{
    "/etcdserverpb.Maintenance/HashKV", Repeat::yes};
inline constexpr Method<pb::SnapshotRequest, pb::SnapshotResponse> kSnapshot{
    "/etcdserverpb.Maintenance/Snapshot"};
inline constexpr Method<pb::MoveLeaderRequest, pb::MoveLeaderResponse> kMoveLeader{
    "/etcdserverpb.Maintenance/MoveLeader"};
inline constexpr Method<pb::DowngradeRequest, pb::DowngradeResponse> kDowngrade{
    "/etcdserverpb.Maintenance/Downgrade"};

inline constexpr Method<pb::AuthEnableRequest, pb::AuthEnableResponse> kAuthEnable{
    "/etcdserverpb.Auth/AuthEnable"};
inline constexpr Method<pb::AuthDisableRequest, pb::AuthDisableResponse> kAuthDisable{
    "/etcdserverpb.Auth/AuthDisable"};
inline constexpr Method<pb::AuthStatusRequest, pb::AuthStatusResponse> kAuthStatus{
    "/etcdserverpb.Auth/AuthStatus"};
inline constexpr Method<pb::AuthenticateRequest, pb::AuthenticateResponse> kAuthenticate{
    "/etcdserverpb.Auth/Authenticate"};
inline constexpr Method<pb::AuthUserAddRequest, pb::AuthUserAddResponse> kUserAdd{
    "/etcdserverpb.Auth/UserAdd"};
inline constexpr Method<pb::AuthUserGetRequest, pb::AuthUserGetResponse> kUserGet{
    "/etcdserverpb.Auth/UserGet", Repeat::yes};
inline constexpr Method<pb::AuthUserListRequest, pb::AuthUserListResponse> kUserList{
    "/etcdserverpb.Auth/UserList", Repeat::yes};
inline constexpr Method<pb::AuthUserDeleteRequest, pb::AuthUserDeleteResponse> kUserDelete{
    "/etcdserverpb.Auth/UserDelete"};
inline constexpr Method<pb::AuthUserChangePasswordRequest, pb::AuthUserChangePasswordResponse>
    kUserChangePassword{"/etcdserverpb.Auth/UserChangePassword"};
inline constexpr Method<pb::AuthUserGrantRoleRequest, pb::AuthUserGrantRoleResponse> kUserGrantRole{
    "/etcdserverpb.Auth/UserGrantRole"};
inline constexpr Method<pb::AuthUserRevokeRoleRequest, pb::AuthUserRevokeRoleResponse>
    kUserRevokeRole{"/etcdserverpb.Auth/UserRevokeRole"};
inline constexpr Method<pb::AuthRoleAddRequest, pb::AuthRoleAddResponse> kRoleAdd{
    "/etcdserverpb.Auth/RoleAdd"};
inline constexpr Method<pb::AuthRoleGetRequest, pb::AuthRoleGetResponse> kRoleGet{
    "/etcdserverpb.Auth/RoleGet", Repeat::yes};
inline constexpr Method<pb::AuthRoleListRequest, pb::AuthRoleListResponse> kRoleList{
    "/etcdserverpb.Auth/RoleList", Repeat::yes};
inline constexpr Method<pb::AuthRoleDeleteRequest, pb::AuthRoleDeleteResponse> kRoleDelete{
    "/etcdserverpb.Auth/RoleDelete"};
inline constexpr Method<pb::AuthRoleGrantPermissionRequest, pb::AuthRoleGrantPermissionResponse>
    kRoleGrantPermission{"/etcdserverpb.Auth/RoleGrantPermission"};
inline constexpr Method<pb::AuthRoleRevokePermissionRequest, pb::AuthRoleRevokePermissionResponse>
    kRoleRevokePermission{"/etcdserverpb.Auth/RoleRevokePermission"};

inline constexpr Method<quoratepb::ListRequest, quoratepb::ListResponse> kList{
    "/quoratepb.Inspect/List", Repeat::yes};
inline constexpr Method<quoratepb::UsageRequest, quoratepb::UsageResponse> kUsage{
    "/quoratepb.Inspect/Usage"};
inline constexpr Method<quoratepb::HistoryRequest, quoratepb::HistoryResponse> kHistory{
    "/quoratepb.Inspect/History", Repeat::yes};
inline constexpr Method<quoratepb::TimesRequest, quoratepb::TimesResponse> kTimes{
    "/quoratepb.Inspect/Times", Repeat::yes};
inline constexpr Method<quoratepb::RevisionAtRequest, quoratepb::RevisionAtResponse> kRevisionAt{
    "/quoratepb.Inspect/RevisionAt", Repeat::yes};
inline constexpr Method<quoratepb::OverviewRequest, quoratepb::OverviewResponse> kOverview{
    "/quoratepb.Inspect/Overview"};
inline constexpr Method<quoratepb::ActivityRequest, quoratepb::ActivityResponse> kActivity{
    "/quoratepb.Inspect/Activity"};

}  // namespace quorate::rpc
