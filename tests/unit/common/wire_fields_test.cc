// This file compiles only if the hand-written field numbers are those of proto/.
#include "common/wire_fields.h"

#include <cstdint>

#include "proto/lease.pb.h"
#include "proto/raft.pb.h"
#include "proto/raft_internal.pb.h"

#define SAME_FIELD(package, message, name)                        \
  static_assert(std::uint32_t{quorate::wire::message::k##name} == \
                package::message::k##name##FieldNumber)

SAME_FIELD(mvccpb, KeyValue, Key);
SAME_FIELD(mvccpb, KeyValue, CreateRevision);
SAME_FIELD(mvccpb, KeyValue, ModRevision);
SAME_FIELD(mvccpb, KeyValue, Version);
SAME_FIELD(mvccpb, KeyValue, Value);
SAME_FIELD(mvccpb, KeyValue, Lease);

SAME_FIELD(mvccpb, Event, Type);
SAME_FIELD(mvccpb, Event, Kv);
SAME_FIELD(mvccpb, Event, PrevKv);

SAME_FIELD(etcdserverpb, ResponseHeader, ClusterId);
SAME_FIELD(etcdserverpb, ResponseHeader, MemberId);
SAME_FIELD(etcdserverpb, ResponseHeader, Revision);
SAME_FIELD(etcdserverpb, ResponseHeader, RaftTerm);

SAME_FIELD(etcdserverpb, PutRequest, Key);
SAME_FIELD(etcdserverpb, PutRequest, Value);
SAME_FIELD(etcdserverpb, PutRequest, Lease);
SAME_FIELD(etcdserverpb, PutRequest, PrevKv);
SAME_FIELD(etcdserverpb, PutRequest, IgnoreValue);
SAME_FIELD(etcdserverpb, PutRequest, IgnoreLease);

SAME_FIELD(etcdserverpb, WatchResponse, Header);
SAME_FIELD(etcdserverpb, WatchResponse, WatchId);
SAME_FIELD(etcdserverpb, WatchResponse, Created);
SAME_FIELD(etcdserverpb, WatchResponse, Canceled);
SAME_FIELD(etcdserverpb, WatchResponse, CompactRevision);
SAME_FIELD(etcdserverpb, WatchResponse, CancelReason);
SAME_FIELD(etcdserverpb, WatchResponse, Fragment);
SAME_FIELD(etcdserverpb, WatchResponse, Events);

SAME_FIELD(leasepb, Lease, ID);
SAME_FIELD(leasepb, Lease, TTL);
SAME_FIELD(leasepb, Lease, RemainingTTL);

SAME_FIELD(etcdserverpb, LeaseKeepAliveRequest, ID);

SAME_FIELD(etcdserverpb, LeaseKeepAliveResponse, ID);
SAME_FIELD(etcdserverpb, LeaseKeepAliveResponse, TTL);

SAME_FIELD(etcdserverpb, LeaseTimeToLiveRequest, ID);
SAME_FIELD(etcdserverpb, LeaseTimeToLiveRequest, Keys);

SAME_FIELD(etcdserverpb, LeaseTimeToLiveResponse, Header);
SAME_FIELD(etcdserverpb, LeaseTimeToLiveResponse, ID);
SAME_FIELD(etcdserverpb, LeaseTimeToLiveResponse, TTL);
SAME_FIELD(etcdserverpb, LeaseTimeToLiveResponse, GrantedTTL);
SAME_FIELD(etcdserverpb, LeaseTimeToLiveResponse, Keys);

SAME_FIELD(leasepb, LeaseInternalRequest, LeaseTimeToLiveRequest);

SAME_FIELD(leasepb, LeaseInternalResponse, LeaseTimeToLiveResponse);

SAME_FIELD(etcdserverpb, RequestV2, ID);
SAME_FIELD(etcdserverpb, RequestV2, Method);
SAME_FIELD(etcdserverpb, RequestV2, Path);
SAME_FIELD(etcdserverpb, RequestV2, Val);
SAME_FIELD(etcdserverpb, RequestV2, Dir);
SAME_FIELD(etcdserverpb, RequestV2, PrevValue);
SAME_FIELD(etcdserverpb, RequestV2, PrevIndex);
SAME_FIELD(etcdserverpb, RequestV2, PrevExist);
SAME_FIELD(etcdserverpb, RequestV2, Expiration);
SAME_FIELD(etcdserverpb, RequestV2, Wait);
SAME_FIELD(etcdserverpb, RequestV2, Since);
SAME_FIELD(etcdserverpb, RequestV2, Recursive);
SAME_FIELD(etcdserverpb, RequestV2, Sorted);
SAME_FIELD(etcdserverpb, RequestV2, Quorum);
SAME_FIELD(etcdserverpb, RequestV2, Time);
SAME_FIELD(etcdserverpb, RequestV2, Stream);
SAME_FIELD(etcdserverpb, RequestV2, Refresh);

SAME_FIELD(raftpb, Entry, Type);
SAME_FIELD(raftpb, Entry, Term);
SAME_FIELD(raftpb, Entry, Index);
SAME_FIELD(raftpb, Entry, Data);

SAME_FIELD(raftpb, ConfState, Voters);
SAME_FIELD(raftpb, ConfState, Learners);
SAME_FIELD(raftpb, ConfState, VotersOutgoing);
SAME_FIELD(raftpb, ConfState, LearnersNext);
SAME_FIELD(raftpb, ConfState, AutoLeave);

SAME_FIELD(raftpb, SnapshotMetadata, ConfState);
SAME_FIELD(raftpb, SnapshotMetadata, Index);
SAME_FIELD(raftpb, SnapshotMetadata, Term);

SAME_FIELD(raftpb, Snapshot, Data);
SAME_FIELD(raftpb, Snapshot, Metadata);

SAME_FIELD(raftpb, Message, Type);
SAME_FIELD(raftpb, Message, To);
SAME_FIELD(raftpb, Message, From);
SAME_FIELD(raftpb, Message, Term);
SAME_FIELD(raftpb, Message, LogTerm);
SAME_FIELD(raftpb, Message, Index);
SAME_FIELD(raftpb, Message, Entries);
SAME_FIELD(raftpb, Message, Commit);
SAME_FIELD(raftpb, Message, Snapshot);
SAME_FIELD(raftpb, Message, Reject);
SAME_FIELD(raftpb, Message, RejectHint);
SAME_FIELD(raftpb, Message, Context);
