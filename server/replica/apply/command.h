// A command is one request as a log entry: the caller's identity and the request. The request's
// bytes go into the entry unchanged, and are parsed only once. Requests of the v2 API have their
// own entry format: see server/v2store/command.h.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <variant>

#include "common/clock.h"
#include "common/id.h"
#include "common/result.h"
#include "common/shared_bytes.h"
#include "proto/membership.pb.h"
#include "proto/raft_internal.pb.h"
#include "proto/rpc.pb.h"
#include "server/auth/identity.h"
#include "server/mvcc/times/revision_authors.h"
#include "server/raft/types.h"
#include "server/replica/apply/put_view.h"
#include "server/replica/apply/txn_ptr.h"
#include "server/v2store/command.h"

namespace raftpb {
class ConfChange;
}

namespace quorate::replica {

// The leader revokes an expired lease in root's name, as etcd does. So a further field of the
// header tells an expiry from a client's revocation. etcd skips that field. The numbers are in the
// log.
enum class Initiator : std::uint8_t { unstated = 0, client = 1, expiry = 2 };

struct CommandHeader {
  RequestId id;        // pairs the applied entry with the call that waits for it
  auth::Identity who;  // anonymous while authentication is off
  Initiator initiator = Initiator::unstated;
};

// A v2 request, shared by the waiting caller and the state machine.
using V2CommandPtr = std::shared_ptr<const v2store::Command>;

// etcd sends some reads through the log, such as the list of users. Only the member that proposed
// one needs its result, so applying it does nothing. Quorate never proposes one.
struct LoggedRead {};

// One alternative for each kind of entry, in the order of kFields in command.cc. Before you add
// one, see membership::kCommandLevel.
using Request =
    std::variant<PutView, etcdserverpb::DeleteRangeRequest, TxnPtr, etcdserverpb::CompactionRequest,
                 etcdserverpb::LeaseGrantRequest, etcdserverpb::LeaseRevokeRequest,
                 etcdserverpb::AlarmRequest, etcdserverpb::LeaseCheckpointRequest,
                 etcdserverpb::AuthEnableRequest, etcdserverpb::AuthDisableRequest,
                 etcdserverpb::InternalAuthenticateRequest, etcdserverpb::AuthUserAddRequest,
                 etcdserverpb::AuthUserDeleteRequest, etcdserverpb::AuthUserChangePasswordRequest,
                 etcdserverpb::AuthUserGrantRoleRequest, etcdserverpb::AuthUserRevokeRoleRequest,
                 etcdserverpb::AuthRoleAddRequest, etcdserverpb::AuthRoleDeleteRequest,
                 etcdserverpb::AuthRoleGrantPermissionRequest,
                 etcdserverpb::AuthRoleRevokePermissionRequest,
                 membershippb::ClusterVersionSetRequest, membershippb::ClusterMemberAttrSetRequest,
                 membershippb::DowngradeInfoSetRequest, V2CommandPtr, LoggedRead>;

struct Command {
  CommandHeader header;
  Request request;
  SharedBytes data;  // the entry's data; a PutView points into it
};

// Builds a command and its entry's data (etcdserverpb.InternalRaftRequest) from the request's own
// bytes. The fields are in ascending order, as other members write them. Then comes the time, if
// any (entry_time.h).
// Requires: `wire` is what `request` was parsed from.
[[nodiscard]] Command make_command(CommandHeader header, Request request, std::string_view wire,
                                   std::optional<Clock::Wall> time = {});
// The same for a v2 request. A write of the cluster's own nodes gets a form that every etcd
// from 3.4 to 3.7 applies.
[[nodiscard]] Command make_command(v2store::Command request);
// The size of the data that make_command() would build, without the time.
[[nodiscard]] std::size_t encoded_size(const CommandHeader& header, const Request& request,
                                       std::size_t wire_size);

// The name points into the command.
[[nodiscard]] mvcc::Author author_of(const Command& command);

// etcd's name for the alternative of Request with this index, for metrics: "Put".
[[nodiscard]] std::string_view kind_name(std::size_t index);

// Returns the request id in an entry's data, or 0 if there is none. Cheap.
[[nodiscard]] RequestId command_id(std::string_view data);

// Decodes an entry's data. An entry of a kind that this version does not know gives an error.
// `now` stands in for the time that etcd's own v2 requests lack.
[[nodiscard]] Result<Command> decode_command(SharedBytes data, Clock::Wall now = {});
// The same for an entry that changes the members. False if this version does not know its form.
[[nodiscard]] bool decode_change(const raft::Entry& entry, raftpb::ConfChange& change);
[[nodiscard]] raft::ConfChange to_raft_change(const raftpb::ConfChange& change);

}  // namespace quorate::replica
