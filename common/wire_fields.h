// The field numbers of etcd's messages, for code that uses wire.h without a generated header. The
// names are those of proto/. An enumerator without a number is the field after the one before it.
// tests/unit/common/wire_fields_test.cc holds each number to the generated one.
#pragma once

#include <cstdint>

namespace quorate::wire {

struct KeyValue {
  enum : std::uint32_t { kKey = 1, kCreateRevision, kModRevision, kVersion, kValue, kLease };
};
struct Event {
  enum : std::uint32_t { kType = 1, kKv, kPrevKv };
};
struct ResponseHeader {
  enum : std::uint32_t { kClusterId = 1, kMemberId, kRevision, kRaftTerm };
};
struct PutRequest {
  enum : std::uint32_t { kKey = 1, kValue, kLease, kPrevKv, kIgnoreValue, kIgnoreLease };
};
struct WatchResponse {
  enum : std::uint32_t {
    kHeader = 1,
    kWatchId,
    kCreated,
    kCanceled,
    kCompactRevision,
    kCancelReason,
    kFragment,
    kEvents = 11
  };
};
struct Lease {
  enum : std::uint32_t { kID = 1, kTTL, kRemainingTTL };
};
struct LeaseKeepAliveRequest {
  enum : std::uint32_t { kID = 1 };
};
struct LeaseKeepAliveResponse {
  enum : std::uint32_t { kID = 2, kTTL };
};
struct LeaseTimeToLiveRequest {
  enum : std::uint32_t { kID = 1, kKeys };
};
struct LeaseTimeToLiveResponse {
  enum : std::uint32_t { kHeader = 1, kID, kTTL, kGrantedTTL, kKeys };
};
struct LeaseInternalRequest {
  enum : std::uint32_t { kLeaseTimeToLiveRequest = 1 };
};
struct LeaseInternalResponse {
  enum : std::uint32_t { kLeaseTimeToLiveResponse = 1 };
};
struct RequestV2 {
  enum : std::uint32_t {
    kID = 1,
    kMethod,
    kPath,
    kVal,
    kDir,
    kPrevValue,
    kPrevIndex,
    kPrevExist,
    kExpiration,
    kWait,
    kSince,
    kRecursive,
    kSorted,
    kQuorum,
    kTime,
    kStream,
    kRefresh
  };
};
struct Entry {
  enum : std::uint32_t { kType = 1, kTerm, kIndex, kData };
};
struct ConfState {
  enum : std::uint32_t { kVoters = 1, kLearners, kVotersOutgoing, kLearnersNext, kAutoLeave };
};
struct SnapshotMetadata {
  enum : std::uint32_t { kConfState = 1, kIndex, kTerm };
};
struct Snapshot {
  enum : std::uint32_t { kData = 1, kMetadata };
};
struct Message {
  enum : std::uint32_t {
    kType = 1,
    kTo,
    kFrom,
    kTerm,
    kLogTerm,
    kIndex,
    kEntries,
    kCommit,
    kSnapshot,
    kReject,
    kRejectHint,
    kContext
  };
};

}  // namespace quorate::wire
