#include "server/raft/configuration.h"

#include <algorithm>
#include <iterator>
#include <utility>

namespace quorate::raft {

bool is_joint(const ConfState& conf) {
  return !conf.voters_outgoing.empty() || !conf.learners_next.empty() || conf.auto_leave;
}

Status check_conf(const ConfState& conf) {
  const auto invalid = [](const char* what) { return Error{Code::failed_precondition, what}; };
  if (is_joint(conf)) return invalid("an unfinished joint change, which Quorate does not support");
  for (const auto* ids : {&conf.voters, &conf.learners}) {
    if (!std::ranges::is_sorted(*ids)) return invalid("members that are not sorted");
    if (std::ranges::adjacent_find(*ids) != ids->end()) return invalid("a repeated member");
  }
  for (const MemberId learner : conf.learners) {
    if (is_voter(conf, learner)) return invalid("a repeated member");
  }
  if (is_member(conf, MemberId{})) return invalid("a member without id");
  return {};
}

ConfState sorted(ConfState conf) {
  std::ranges::sort(conf.voters);
  std::ranges::sort(conf.learners);
  return conf;
}

Result<ConfState> changed(ConfState conf, const ConfChange& change) {
  if (change.member == MemberId{} || change.type == ConfChangeType::update) return conf;
  std::erase(conf.voters, change.member);
  std::erase(conf.learners, change.member);
  if (change.type == ConfChangeType::add_voter) conf.voters.push_back(change.member);
  if (change.type == ConfChangeType::add_learner) conf.learners.push_back(change.member);
  if (conf.voters.empty()) return Error{Code::failed_precondition, "removed all voters"};
  return sorted(std::move(conf));
}

bool is_voter(const ConfState& conf, MemberId id) {
  return std::ranges::find(conf.voters, id) != conf.voters.end();
}

bool is_member(const ConfState& conf, MemberId id) {
  return is_voter(conf, id) || std::ranges::find(conf.learners, id) != conf.learners.end();
}

std::vector<MemberId> all_members(const ConfState& conf) {
  std::vector<MemberId> members;
  std::ranges::merge(conf.voters, conf.learners, std::back_inserter(members));
  return members;
}

}  // namespace quorate::raft
