// The cluster itself as replicated state: its members and its version.
#include <utility>

#include "common/text/hex.h"
#include "common/version.h"
#include "proto/raft.pb.h"
#include "server/membership/member_json.h"
#include "server/replica/apply/cluster_keys.h"
#include "server/replica/apply/state_machine.h"

namespace quorate::replica {
namespace {

// These are etcd's messages and fields: scripts look for them.
void say_member_change(const raftpb::ConfChange& change, bool was_known,
                       const membership::Member& member, const Log& log) {
  const std::string id = to_hex(member.id);
  if (change.type() == raftpb::ConfChangeUpdateNode) {
    log.info("updated member",
             {{"updated-remote-peer-id", id}, {"updated-remote-peer-urls", member.peer_urls}});
  } else if (was_known) {
    log.info("promote member", {{"promoted-member-id", id}});
  } else {
    log.info("added member", {{"added-peer-id", id},
                              {"added-peer-peer-urls", member.peer_urls},
                              {"added-peer-is-learner", member.is_learner}});
  }
}

}  // namespace

Result<Applied> StateMachine::run(const Work& /*work*/,
                                  const membershippb::ClusterVersionSetRequest& request) {
  // Until the version is decided, entries may have had only the hash, which etcd 3.4 ignores.
  if (!is_decided(cluster_version_) && minor_of(request.ver()) == 4 &&
      access().store().respond(etcdserverpb::AuthUserListRequest{}).users_size() > 0) {
    log_.warn(
        "users were added before all initial members had started, so etcd 3.4 may accept an empty "
        "password for them: set each password again with `quoratectl user passwd`");
  }
  cluster_version_ = request.ver();
  change_bucket(Bucket::cluster, "clusterVersion", cluster_version_);
  enter({version_key(cluster_version_)});
  log_.info("set cluster version", {{"cluster-version", cluster_version_}});
  say_capabilities();
  return applied();
}

// Scripts that start etcd wait for this line. It names the minor version: "3.5".
void StateMachine::say_capabilities() const {
  log_.info("enabled capabilities for version",
            {{"cluster-version", cluster_version_.substr(0, cluster_version_.rfind('.'))}});
}

Result<Applied> StateMachine::run(const Work& /*work*/,
                                  const membershippb::ClusterMemberAttrSetRequest& request,
                                  membership::ExtraAttributes extra) {
  const MemberId id{request.member_id()};
  const auto& attributes = request.member_attributes();
  const bool is_member = members_.set_attributes(
      id, attributes.name(), {attributes.client_urls().begin(), attributes.client_urls().end()},
      extra);
  if (is_member) {
    save_member(id);
    align_v2_index();
    enter({published_key(*members_.find(id))});
  }
  return applied();
}

Result<Applied> StateMachine::run(const Work& /*work*/,
                                  const membershippb::DowngradeInfoSetRequest& request) {
  downgrade_ = {request.enabled(), request.ver()};
  change_bucket(Bucket::cluster, "downgrade", membership::to_json(downgrade_));
  log_.info(request.enabled() ? "enabled the downgrade" : "cancelled the downgrade",
            {{"target-version", downgrade_.target}});
  return applied();
}

Status StateMachine::change_members(const raftpb::ConfChange& change) {
  const MemberId id{change.node_id()};
  if (change.type() == raftpb::ConfChangeRemoveNode) {
    if (const auto* const member = members_.find(id)) {
      log_.info("removed member", {{"removed-remote-peer-id", to_hex(id)},
                                   {"removed-remote-peer-urls", member->peer_urls}});
    }
    if (Status removed = members_.remove(id); !removed) return removed;
    change_bucket(Bucket::members, to_hex(id), std::nullopt);
    change_bucket(Bucket::members_removed, to_hex(id), "removed");
    align_v2_index();
    enter(keys_of_removal(id));
    return {};
  }
  auto parsed = membership::parse_member(change.context());
  if (!parsed) return parsed.error();
  if (parsed->member.id != id) return Error{Code::data_loss, "a conf change names two members"};
  Status status;
  const bool is_known = members_.find(id) != nullptr;
  if (change.type() == raftpb::ConfChangeUpdateNode) {
    status = members_.update(id, std::move(parsed->member.peer_urls), parsed->member.is_learner);
  } else if (parsed->is_promotion) {
    status = members_.promote(id);
  } else {
    parsed->member.is_learner = change.type() == raftpb::ConfChangeAddLearnerNode;
    const std::size_t learners_max =
        membership::learners_max_of(*parsed, cluster_version_, options_.learners_max);
    status = members_.add(std::move(parsed->member), learners_max);
  }
  if (!status) return status;
  save_member(id);
  say_member_change(change, is_known, *members_.find(id), log_);
  enter({is_known ? changed_key(*members_.find(id)) : added_key(*members_.find(id))});
  return {};
}

void StateMachine::save_member(MemberId id) {
  change_bucket(Bucket::members, to_hex(id), membership::to_json(*members_.find(id)));
}

}  // namespace quorate::replica
