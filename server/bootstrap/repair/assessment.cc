#include "server/bootstrap/repair/assessment.h"

#include <algorithm>
#include <set>
#include <utility>

#include "common/text/hex.h"

namespace quorate::repair {
namespace {

using bootstrap::Running;
using membership::Member;

constexpr const char* kIfLost =
    ". If quorum is permanently lost, start an intact member with --force-new-cluster or restore a "
    "snapshot";

Assessment refusal(std::string reason) {
  return {.kind = Assessment::Kind::refuse, .reason = std::move(reason)};
}

Assessment waiting(std::string reason) {
  return {.kind = Assessment::Kind::wait, .reason = std::move(reason)};
}

// A member has no name until it has started.
bool has_own_name(const Facts& facts, const Member& member) {
  return member.name.empty() ? member.peer_urls == facts.peer_urls : member.name == facts.name;
}

// Without an id, only the name and the address together tell that a cluster is the right one.
const Member* find_self(const Facts& facts, const std::vector<Member>& members) {
  const auto found = std::ranges::find_if(members, [&](const Member& member) {
    if (facts.member) return member.id == *facts.member;
    return has_own_name(facts, member) && member.peer_urls == facts.peer_urls;
  });
  return found == members.end() ? nullptr : &*found;
}

std::set<ClusterId> fitting_clusters(const Facts& facts, const std::vector<Running>& others) {
  std::set<ClusterId> clusters;
  for (const Running& other : others) {
    const bool fits = facts.cluster ? other.cluster == *facts.cluster
                                    : find_self(facts, other.members) != nullptr;
    if (fits) clusters.insert(other.cluster);
  }
  return clusters;
}

Assessment without_cluster(const Facts& facts, const std::vector<Running>& others) {
  if (!others.empty()) {
    return waiting(
        "only members of cluster " + to_hex(others.front().cluster) +
        " respond, and this data directory does not belong to that cluster. Check --data-dir");
  }
  if (facts.is_alone) return refusal("it is the only member of its cluster. Restore a snapshot");
  return waiting(std::string{"no other member responds"} + kIfLost);
}

void append(const std::vector<std::string>& urls, std::vector<std::string>& to) {
  to.insert(to.end(), urls.begin(), urls.end());
}

// The corrupt member counts among the voters, but never among those that serve.
Assessment count_voters(const Running& leader, MemberId self, const std::vector<Running>& others) {
  Assessment go{.kind = Assessment::Kind::repair, .cluster = leader.cluster, .member = self};
  std::size_t voters = 0;
  std::size_t serving = 0;
  for (const Member& member : leader.members) {
    if (!member.is_learner) ++voters;
    if (member.id == self) continue;
    append(member.peer_urls, go.peer_urls);
    const bool serves = std::ranges::any_of(others, [&](const Running& each) {
      return each.cluster == leader.cluster && each.member == member.id &&
             each.detail != Running::Detail::members && each.phase == Running::Phase::serving;
    });
    if (member.is_learner || !serves) continue;
    ++serving;
    append(member.client_urls, go.client_urls);
  }
  if (serving > voters / 2) return go;
  return waiting("only " + std::to_string(serving) + " of " + std::to_string(voters) +
                 " voters are serving besides this member; etcd members do not count" + kIfLost);
}

// The member joins again by its name and its flags, and only after it has given up its files.
std::optional<Assessment> hindrance_to_join(const Facts& facts, const Member& self,
                                            const std::vector<Member>& members) {
  if (!std::ranges::is_permutation(self.peer_urls, facts.peer_urls)) {
    return refusal(
        "--initial-advertise-peer-urls differs from its peer URLs in the cluster. Set the flag to "
        "what `quoratectl member list` shows");
  }
  std::size_t learners = 0;
  for (const Member& other : members) {
    if (other.id == self.id) continue;
    if (other.name == facts.name) return refusal("another member has its name. Set --name");
    if (other.is_learner && !is_exempt_from_limit(other, members)) ++learners;
  }
  if (learners < facts.learners_max) return {};
  return waiting(
      "the cluster has too many learners. Promote or remove one, or raise --max-learners");
}

}  // namespace

std::optional<std::string> obstacle(const Facts& facts) {
  if (facts.is_forced) return "--force-new-cluster is set, so its data must be kept";
  if (facts.has_mixed_files) return "its WAL and its backend belong to different clusters";
  if (facts.is_restored) {
    return "it was restored from a snapshot, and has not served since. Restore all members from "
           "the same snapshot";
  }
  if (facts.kept >= kKeptMax) {
    return "it was repaired " + std::to_string(facts.kept) +
           " times already. Check the disk and the memory. To allow more repairs, delete the "
           "directories kept-damaged-* in member/ and in the WAL directory";
  }
  return {};
}

const Running* leader_in(ClusterId cluster, const std::vector<Running>& others) {
  const Running* leader = nullptr;
  for (const Running& other : others) {
    if (other.cluster != cluster) continue;
    if (other.leads > (leader == nullptr ? Term{} : leader->leads)) leader = &other;
  }
  return leader;
}

Assessment decide(const Facts& facts, const std::vector<Running>& others) {
  if (auto reason = obstacle(facts)) return refusal(std::move(*reason));
  const std::set<ClusterId> clusters = fitting_clusters(facts, others);
  if (clusters.empty()) return without_cluster(facts, others);
  if (clusters.size() > 1) return waiting("two clusters list this member. Stop the wrong one");
  const Running* const leader = leader_in(*clusters.begin(), others);
  if (leader == nullptr) {
    return waiting(std::string{"the other members have no leader that runs this release"} +
                   kIfLost);
  }
  const Member* const self = find_self(facts, leader->members);
  if (self == nullptr) {
    return refusal(
        "it is no longer a member of its cluster. To rejoin, move its data directory away and "
        "start it with --join");
  }
  if (!has_own_name(facts, *self)) {
    return refusal("its files belong to member " + to_hex(self->id) + " (" + self->name +
                   "). Check --name, --data-dir and --wal-dir");
  }
  if (!self->is_learner && facts.is_read_replica) {
    return refusal("it is a voter, and would rejoin as a read replica. Remove --read-replica");
  }
  if (self->is_learner && !facts.is_to_vote && !facts.is_read_replica) {
    return refusal("it is a learner, and would rejoin as a voter. Remove it and add it again");
  }
  if (auto hindrance = hindrance_to_join(facts, *self, leader->members))
    return std::move(*hindrance);
  Assessment counted = count_voters(*leader, self->id, others);
  if (counted.kind != Assessment::Kind::repair || facts.has_space) return counted;
  return waiting("not enough disk space for a copy beside the corrupt files. Free some space");
}

}  // namespace quorate::repair
