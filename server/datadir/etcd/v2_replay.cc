#include "server/datadir/etcd/v2_replay.h"

#include <string>
#include <utility>

#include "common/ensure.h"
#include "common/text/hex.h"
#include "common/wire.h"
#include "proto/raft.pb.h"
#include "proto/raft_internal.pb.h"
#include "server/membership/member_json.h"
#include "server/raft/configuration.h"
#include "server/v2store/document/document.h"

namespace quorate::datadir::etcd {
namespace {

using replica::Bucket;
using replica::BucketChange;

using Internal = etcdserverpb::InternalRaftRequest;

constexpr std::uint32_t kVersionField = Internal::kClusterVersionSetFieldNumber;
constexpr std::uint32_t kAttributesField = Internal::kClusterMemberAttrSetFieldNumber;

const v2store::Directory* directory_at(const v2store::Store& store, std::string_view path) {
  const v2store::Node* const node = store.tree().find(path);
  return node == nullptr ? nullptr : v2store::as_directory(*node);
}

// The nodes below a member are JSON objects, each with some fields of the member. See
// replica/apply/cluster_keys.h.
Result<membership::Member> member_in(const v2store::Node& node) {
  const auto id = parse_hex(node.name());
  const v2store::Directory* const parts = v2store::as_directory(node);
  const Error unsound{Code::data_loss, "member " + std::string{node.name()} + " is corrupt"};
  if (!id || parts == nullptr) return unsound;
  std::string json = "{";
  for (const v2store::Node& part : parts->children) {
    const std::string_view object = part.value.view();
    if (!object.starts_with('{') || !object.ends_with('}')) return unsound;
    if (object.size() > 2) json.append(object.substr(1, object.size() - 2)).append(",");
  }
  auto parsed = membership::parse_member(json + "\"id\":" + std::to_string(*id) + "}");
  if (!parsed || parsed->member.peer_urls.empty()) return unsound;
  return std::move(parsed->member);
}

Result<std::vector<BucketChange>> buckets_in(const v2store::Store& store) {
  std::vector<BucketChange> pairs;
  if (const auto* const members = directory_at(store, "/0/members")) {
    for (const v2store::Node& node : members->children) {
      const auto member = member_in(node);
      if (!member) return member.error();
      pairs.push_back({Bucket::members, to_hex(member->id), membership::to_json(*member)});
    }
  }
  if (const auto* const removed = directory_at(store, "/0/removed_members")) {
    for (const v2store::Node& node : removed->children) {
      pairs.push_back({Bucket::members_removed, std::string{node.name()}, "removed"});
    }
  }
  if (const v2store::Node* const version = store.tree().find("/0/version")) {
    pairs.push_back({Bucket::cluster, "clusterVersion", std::string{version->value.view()}});
  }
  return pairs;
}

bool changes_v2_store(std::string_view data) {
  if (v2store::request_in(data)) return true;
  const auto fields = request_fields(data);
  return fields.size() == 1 && (fields[0] == kVersionField || fields[0] == kAttributesField);
}

}  // namespace

std::vector<std::uint32_t> request_fields(std::string_view entry_data) {
  constexpr std::uint32_t kId = Internal::kIDFieldNumber;
  constexpr std::uint32_t kHeader = Internal::kHeaderFieldNumber;
  std::vector<std::uint32_t> numbers;
  wire::Reader reader{entry_data};
  while (const auto field = reader.next()) {
    if (field->number != kId && field->number != kHeader) numbers.push_back(field->number);
  }
  return numbers;
}

Status V2Replay::load(const SnapFile& snapshot) {
  v2store::Store loaded;
  if (const Status read = v2store::load_document(snapshot.document, loaded); !read) return read;
  auto buckets = buckets_in(loaded);
  if (!buckets) return buckets.error();
  replica::Restored state;
  state.buckets = std::move(*buckets);
  state.v2_store = [&loaded](v2store::Store& into) {
    into.restore(loaded);
    return Status{};
  };
  const auto restored = offline_.machine.restore_state(state);
  if (!restored) return restored.error();
  conf_ = snapshot.meta.conf;
  return {};
}

Status V2Replay::apply(const raft::Entry& entry) {
  if (entry.type != raft::EntryType::normal) {
    raftpb::ConfChange change;
    if (!replica::decode_change(entry, change)) {
      return Error{Code::data_loss, "it is a conf change that this version does not support"};
    }
    apply_change(std::move(change));
    return {};
  }
  if (!changes_v2_store(entry.data.view())) return {};
  const auto command = replica::decode_command(entry.data, offline_.clock.wall());
  if (!command) return command.error();
  using replica::Work;
  // A command that fails has failed in etcd, too.
  Work work{*command, entry.index, Work::Waiting::nobody};
  mvcc::Effort effort = mvcc::Effort::unlimited();
  ENSURE(offline_.machine.prepare(work, effort) == mvcc::Progress::done);  // it has no v3 keys
  (void)offline_.machine.apply(work);
  (void)offline_.machine.take_batch();  // only the final state is stored
  return {};
}

void V2Replay::add_absent_voter(MemberId self) {
  membership::Member absent;
  absent.id = MemberId{self == MemberId{1} ? 2U : 1U};
  absent.peer_urls = {"http://127.0.0.1:0"};
  raftpb::ConfChange change;
  change.set_type(raftpb::ConfChangeAddNode);
  change.set_node_id(absent.id.value());
  change.set_context(membership::to_json(absent));
  apply_change(std::move(change));
}

// The WAL does not say whether etcd took a second learner. Up to 3.5 it never does. etcd 3.6 asks
// its --max-learners, also in a cluster of version 3.5. But the database records whom it took.
void V2Replay::apply_change(raftpb::ConfChange change) {
  if (change.type() == raftpb::ConfChangeAddLearnerNode) {
    if (auto parsed = membership::parse_member(change.context())) {
      parsed->learners_max = recorded_.contains(parsed->member.id) ? members().size() + 1 : 1;
      change.set_context(membership::to_json(*parsed));
    }
  }
  auto next = raft::changed(conf_, replica::to_raft_change(change));
  if (next && offline_.machine.change_members(change)) conf_ = std::move(*next);
}

Result<std::vector<BucketChange>> V2Replay::buckets() const {
  return buckets_in(v2_store());
}

}  // namespace quorate::datadir::etcd
