#include "ctl/overview/survivor.h"

#include <algorithm>
#include <tuple>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "ctl/overview/screen.h"

namespace quorate::ctl::overview {

// A commit index would not do: a follower learns of a commit after the client.
Survivor survivor_of(const ClusterState& state) {
  if (!state.others.empty()) return {};  // it is unknown which cluster is meant
  const auto rank = [](const MemberState& member) {
    return std::tuple{member.responds, !member.is_corrupt, member.position, !member.is_learner};
  };
  std::vector<std::string> positions;
  std::vector<std::string> unknown;
  for (const MemberState& member : state.members) {
    if (!member.responds) continue;
    if (!member.position) {
      unknown.push_back(shown(member.name));
      continue;
    }
    positions.push_back(fmt::format("{} at term {}, index {}{}", shown(member.name),
                                    member.position->term, member.position->index,
                                    member.is_corrupt ? " (corrupt)" : ""));
  }
  if (positions.size() + unknown.size() > 1 && !unknown.empty()) {
    return {
        .advice = fmt::format(
            " The Raft log of {} is unknown. To choose, stop the survivors, and compare them with "
            "`quoratectl snapshot status DATA-DIR`.",
            fmt::join(unknown, " and "))};
  }
  const std::string& name = std::ranges::max_element(state.members, {}, rank)->name;
  std::string advice = fmt::format(" Of the members that respond, choose {}.", shown(name));
  if (!positions.empty())
    advice += fmt::format(" Last Raft entries: {}.", fmt::join(positions, "; "));
  return {name, advice};
}

}  // namespace quorate::ctl::overview
