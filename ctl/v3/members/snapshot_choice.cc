#include "ctl/v3/members/snapshot_choice.h"

#include <algorithm>
#include <tuple>

#include <fmt/format.h>

#include "common/client/errors.h"
#include "common/text/shell_word.h"
#include "ctl/v3/client/error_text.h"

namespace quorate::ctl::v3 {
namespace {

// The applied index also counts changes that make no revision, but etcd 3.3 does not report it.
auto rescue_rank(const Freshness& member) {
  const pb::StatusResponse status = member.status.value_or(pb::StatusResponse{});
  return std::tuple{member.is_connected, !member.is_corrupt(), status.header().revision(),
                    status.raftappliedindex(), !status.islearner()};
}

Failure no_current_member(const std::vector<Freshness>& members) {
  Failure failure{kExitInterrupted, "no member is known to have the latest writes"};
  for (const Freshness& member : members) {
    failure.after += fmt::format("  {}: {}\n", member.endpoint, member.problem());
  }
  const Freshness& best = *std::ranges::max_element(members, {}, rescue_rank);
  if (!best.is_connected) {
    failure.text = "no connection to any member. Check --endpoints";
    return failure;
  }
  failure.after +=
      fmt::format("To rescue data that may be stale, save from one member: --endpoints={}\n",
                  shell_word(best.endpoint));
  if (!best.status) {
    failure.after +=
        "A login with a password needs a quorum. Without one, stop a member and give its data "
        "directory to `snapshot restore`.\n";
  }
  return failure;
}

}  // namespace

// The members of a cluster have the same users. So a member that refuses the user is not passed
// over: it may be of the cluster that was meant, and the others not.
Outcome<> SnapshotChoice::check_cluster(const Freshness& member) {
  if (const Status& read = *member.read; !read && client::is_about_login(read.error().message)) {
    const bool is_of_password = client::mentions(read.error().message, client::kAuthFailed);
    return Failure{is_of_password ? kExitBadConnection : kExitInterrupted,
                   member.endpoint + ": " + error_text(read.error())};
  }
  if (!member.status) return {};
  if (!first_) first_ = member;
  const auto expected = first_->status->header().cluster_id();
  const auto found = member.status->header().cluster_id();
  if (found == expected) return {};
  return Failure{kExitInterrupted,
                 fmt::format("the endpoints belong to different clusters: {} to {:x}, and {} to "
                             "{:x}. Give the members of one cluster in --endpoints",
                             first_->endpoint, expected, member.endpoint, found)};
}

Outcome<std::string> SnapshotChoice::choose(const std::vector<Freshness>& members) {
  for (const Freshness& member : members) {
    if (const auto checked = check_cluster(member); !checked) return checked.error();
  }
  auto chosen = std::ranges::find_if(members, [](const Freshness& member) {
    return member.is_current() && !(member.status && member.status->islearner());
  });
  if (chosen == members.end()) chosen = std::ranges::find_if(members, &Freshness::is_current);
  if (chosen == members.end()) return no_current_member(members);
  return chosen->endpoint;
}

}  // namespace quorate::ctl::v3
