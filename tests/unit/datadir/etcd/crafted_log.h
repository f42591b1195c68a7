// Writes etcd's WAL record by record, for the states that a real etcd reaches only by accident.
#pragma once

#include <string>
#include <string_view>
#include <utility>

#include "common/wire.h"
#include "proto/raft.pb.h"
#include "server/datadir/etcd/records.h"
#include "server/datadir/etcd/snap_file.h"

namespace quorate::datadir::etcd::testing {

class CraftedLog {
 public:
  static constexpr MemberId kMember{0xa1};
  static constexpr ClusterId kCluster{0xc1};

  CraftedLog() {
    begin_file();
    snapshot(0, 0);
  }

  void entry(std::uint64_t index, std::uint64_t term, std::string_view data = {},
             raftpb::EntryType type = raftpb::EntryNormal) {
    raftpb::Entry entry;
    entry.set_index(index);
    entry.set_term(term);
    entry.set_type(type);
    if (!data.empty()) entry.set_data(std::string{data});
    add(RecordType::entry, entry.SerializeAsString());
  }
  void entries(std::uint64_t first, std::uint64_t last, std::uint64_t term) {
    for (auto index = first; index <= last; ++index) entry(index, term);
  }
  void hard_state(std::uint64_t term, std::uint64_t vote, std::uint64_t commit) {
    raftpb::HardState state;
    state.set_term(term);
    state.set_vote(vote);
    state.set_commit(commit);
    add(RecordType::hard_state, state.SerializeAsString());
  }
  void snapshot(std::uint64_t index, std::uint64_t term) {
    add(RecordType::snapshot, encode_snapshot_record({Index{index}, Term{term}}));
  }
  void add(RecordType type, std::string_view data) { append_record(type, data, checksum_, bytes_); }

  [[nodiscard]] const std::string& bytes() const { return bytes_; }
  // Returns the file so far, and begins the next.
  std::string cut() {
    std::string file = std::exchange(bytes_, {});
    begin_file();
    return file;
  }

 private:
  void begin_file() {
    add(RecordType::checksum, {});
    std::string identity;
    wire::append_number(1, kMember.value(), identity);
    wire::append_number(2, kCluster.value(), identity);
    add(RecordType::identity, identity);
  }

  std::string bytes_;
  std::uint32_t checksum_ = 0;
};

// The data of a conf change for a member whose peer URL is http://mID:2380.
inline std::string change_data(raftpb::ConfChangeType type, std::uint64_t id,
                               std::string_view more_json = {}) {
  raftpb::ConfChange change;
  change.set_type(type);
  change.set_node_id(id);
  const std::string number = std::to_string(id);
  change.set_context(R"({"id":)" + number + R"(,"peerURLs":["http://m)" + number + R"(:2380"])" +
                     std::string{more_json} + "}");
  return change.SerializeAsString();
}

// A v2 store with the member kMember, as etcd 3.5 writes it.
inline constexpr std::string_view kCraftedDocument = R"({"Root":{"Path":"/","Children":{
  "0":{"Path":"/0","Children":{
    "version":{"Path":"/0/version","CreatedIndex":2,"ModifiedIndex":2,"Value":"3.5.0"},
    "members":{"Path":"/0/members","Children":{"a1":{"Path":"/0/members/a1","Children":{
      "raftAttributes":{"Path":"/0/members/a1/raftAttributes","CreatedIndex":1,"ModifiedIndex":1,
                        "Value":"{\"peerURLs\":[\"http://m161:2380\"]}","Children":null}}}}}}},
  "1":{"Path":"/1","Children":{}}}},"CurrentIndex":2,"CurrentVersion":2})";

}  // namespace quorate::datadir::etcd::testing
