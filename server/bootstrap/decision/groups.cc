#include "server/bootstrap/decision/groups.h"

#include <algorithm>
#include <set>
#include <tuple>

namespace quorate::bootstrap {
namespace {

bool is_only_member(const Running& member) {
  return member.members.size() == 1 && member.members[0].id == member.member;
}

}  // namespace

Shape shape_of(const Running& member) {
  if (is_only_member(member)) return member.removed.empty() ? Shape::single : Shape::last;
  const membership::Member* const self = member.find(member.member);
  const bool votes = self != nullptr && !self->is_learner;
  return votes && member.voters() == 1 ? Shape::sole_voter : Shape::several;
}

bool stands_alone(const Running& member) {
  return member.is_forced || is_only_member(member);
}

bool has_started(const Running& member) {
  return member.phase >= Running::Phase::started;
}

bool has_url(const membership::Member& member, const std::vector<Url>& urls) {
  return std::ranges::any_of(
      urls, [&](const Url& url) { return std::ranges::count(member.peer_urls, url.text()) > 0; });
}

bool has_removed(const Running& teller, MemberId id) {
  return teller.removed.contains(id);
}

// A copy that was forced keeps the id of its original, but has removed all other members.
bool was_forced_from(const Running& copy, const Running& original) {
  return original.members.size() > 1 &&
         std::ranges::all_of(original.members, [&](const membership::Member& each) {
           return each.id == copy.member || copy.removed.contains(each.id);
         });
}

// Restores without flags all get the same ids, so an equal cluster id is not enough.
bool are_one_group(const Running& a, const Running& b) {
  if (a.is_unknown() || b.is_unknown()) return false;
  if (a.cluster != b.cluster || a.member == b.member) return false;
  if (has_removed(a, b.member) || has_removed(b, a.member)) return false;
  const bool a_lists_b = a.find(b.member) != nullptr;
  const bool b_lists_a = b.find(a.member) != nullptr;
  if (a_lists_b && b_lists_a) return true;
  if (!a.cluster_name.empty() && !b.cluster_name.empty() && a.cluster_name != b.cluster_name) {
    return false;
  }
  // A member that lags may not know of a later one yet, and a new one may know nobody.
  const auto may_lag = [](const Running& each) {
    return each.leads == Term{} && (has_started(each) || !is_only_member(each));
  };
  return (a_lists_b && may_lag(b)) || (b_lists_a && may_lag(a)) || a.find(a.member) == nullptr ||
         b.find(b.member) == nullptr;
}

bool has_majority(const Running& member, const Probe& probe,
                  const std::function<bool(const Running&)>& test) {
  const auto count = std::ranges::count_if(member.members, [&](const membership::Member& voter) {
    const auto responds = [&](const Running& each) {
      return each.member == voter.id && are_one_group(member, each) && test(each);
    };
    return !voter.is_learner &&
           (voter.id == member.member || std::ranges::any_of(probe.running, responds));
  });
  return 2 * static_cast<std::size_t>(count) > member.voters();
}

bool works(const Running& member, const Probe& probe) {
  if (member.is_unknown()) return member.phase == Running::Phase::serving;
  if (member.detail == Running::Detail::all) return member.leader != MemberId{};
  return has_majority(member, probe, has_started);
}

bool has_run(MemberId id, const Probe& probe) {
  return std::ranges::any_of(probe.running, [&](const Running& each) {
    const membership::Member* const member = each.find(id);
    return member != nullptr && !member->client_urls.empty();
  });
}

bool fits_token(const Running& member, std::string_view token) {
  const std::string name = cluster_name_in(token);
  return name.empty() || member.cluster_name.empty() || member.cluster_name == name;
}

// Only the member lists count. A single server comes last. A forced member has removed a whole
// majority, which in turn has removed at most the few that were forced.
//
// A replaced member does not count. Example: a repair gives the first machine a new id. Then it
// loses its disk, and bootstraps an empty cluster with its old id, which the others have removed.
bool outranks(const Running& a, const Running& b) {
  const auto rank = [](const Running& own, const Running& other) {
    const auto thrown_out = std::ranges::count_if(own.members, [&](const membership::Member& each) {
      return other.removed.contains(each.id) &&
             std::ranges::count(other.members, each.peer_urls, &membership::Member::peer_urls) == 0;
    });
    std::set<MemberId> ids;  // two forced copies of one member may differ only in their learners
    for (const membership::Member& each : own.members) ids.insert(each.id);
    return std::tuple{shape_of(own) != Shape::single,
                      thrown_out,
                      own.voters(),
                      own.cluster,
                      own.members.at(0).id,
                      is_only_member(own) ? url_texts(own.peer_urls) : own.members.at(0).peer_urls,
                      ids};
  };
  return !a.members.empty() && !b.members.empty() && rank(a, b) > rank(b, a);
}

bool starts_before(const Running& a, const Running& b) {
  return std::tie(a.last_term, a.last_index, b.name, b.process) >
         std::tie(b.last_term, b.last_index, a.name, a.process);
}

}  // namespace quorate::bootstrap
