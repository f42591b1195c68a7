// etcd 3.4 keeps the members and the cluster version as nodes of the v2 store. Each change of these
// nodes raises the v2 store's index, which clients see.
//
//   /0/members/<hex id>/raftAttributes   {"peerURLs":["http://a:2380"]}
//   /0/members/<hex id>/attributes       {"name":"a","clientURLs":["http://a:2379"]}
//   /0/removed_members/<hex id>
//   /0/version                           3.5.0
#pragma once

#include <optional>
#include <string_view>
#include <variant>
#include <vector>

#include "proto/membership.pb.h"
#include "server/membership/members.h"
#include "server/v2store/command.h"

namespace quorate::replica {

[[nodiscard]] v2store::Command added_key(const membership::Member& member);
[[nodiscard]] v2store::Command changed_key(const membership::Member& member);
[[nodiscard]] v2store::Command published_key(const membership::Member& member);
// What a member proposes about itself: published_key() with its membership::ExtraAttributes.
[[nodiscard]] v2store::Command publication(const membership::Member& member);
[[nodiscard]] std::vector<v2store::Command> keys_of_removal(MemberId id);
[[nodiscard]] v2store::Command version_key(std::string_view version);

// Members of etcd 3.4 and 3.5 publish themselves and set the version by writing these nodes.
// Translates such a write into the equivalent request. Returns nothing for any other command.
struct PublishedMember {
  membershippb::ClusterMemberAttrSetRequest request;
  membership::ExtraAttributes extra;
};
using Published = std::variant<PublishedMember, membershippb::ClusterVersionSetRequest>;
[[nodiscard]] std::optional<Published> published_by(const v2store::Command& command);

}  // namespace quorate::replica
