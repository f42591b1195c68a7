#include "server/raft/configuration.h"

#include <doctest/doctest.h>

#include "server/raft/describe.h"
#include "tests/unit/raft/conf_change_text.h"
#include "tests/unit/raft/members.h"

using namespace quorate;
using namespace quorate::raft;
using namespace quorate::raft::testing;

namespace {

// The configuration in words, or why the change is refused.
std::string text_after(const ConfState& conf, std::string_view change) {
  const Result<ConfState> next = changed(conf, conf_change_from(change));
  return next ? raft::to_text(*next) : next.error().message;
}

// The voters among n1 to n5 whose bits are set.
std::vector<MemberId> members_of(unsigned bits) {
  std::vector<MemberId> members;
  for (unsigned bit = 0; bit < 5; ++bit) {
    if ((bits >> bit & 1) != 0) members.emplace_back(bit + 1);
  }
  return members;
}

bool holds_majority(const ConfState& conf, unsigned bits) {
  const auto votes = [&](MemberId id) { return is_voter(conf, id); };
  return is_majority(conf,
                     static_cast<std::size_t>(std::ranges::count_if(members_of(bits), votes)));
}

}  // namespace

TEST_CASE("single changes add, promote, demote and remove (thesis §4.1)") {
  const ConfState conf{.voters = {n2, n4}, .learners = {n3}};
  CHECK(text_after(conf, "add n1") == "(n1 n2 n4) learners(n3)");
  CHECK(text_after(conf, "learner n1") == "(n2 n4) learners(n1 n3)");
  CHECK(text_after(conf, "add n3") == "(n2 n3 n4)");
  CHECK(text_after(conf, "learner n4") == "(n2) learners(n3 n4)");
  CHECK(text_after(conf, "remove n2") == "(n4) learners(n3)");
  CHECK(text_after(conf, "remove n3") == "(n2 n4)");
}

TEST_CASE("changes that change nothing are allowed") {
  const ConfState conf{.voters = {n1}, .learners = {n2}};
  for (const char* change :
       {"add n1", "learner n2", "remove n3", "update n1", "update n3", "add n0", "remove n0"}) {
    CHECK(text_after(conf, change) == "(n1) learners(n2)");
  }
}

TEST_CASE("the first voters are added one by one, and the last voter cannot be removed") {
  CHECK(text_after({}, "add n1") == "(n1)");
  CHECK(text_after({.voters = {n1}}, "remove n1") == "removed all voters");
  CHECK(text_after({.voters = {n1}}, "learner n1") == "removed all voters");
  CHECK(text_after({}, "learner n1") == "removed all voters");
}

TEST_CASE("invalid configurations are recognised") {
  CHECK(check_conf({}).has_value());
  CHECK(check_conf({.voters = {n1, n3}, .learners = {n2}}).has_value());
  CHECK_FALSE(check_conf({.voters = {n2, n1}}).has_value());
  CHECK_FALSE(check_conf({.voters = {n1, n1}}).has_value());
  CHECK_FALSE(check_conf({.voters = {n1}, .learners = {n1}}).has_value());
  CHECK_FALSE(check_conf({.voters = {MemberId{}, n1}}).has_value());
}

TEST_CASE("each field of a joint configuration gets a refusal that names the cause") {
  for (const ConfState& conf : {ConfState{.voters = {n1}, .voters_outgoing = {n1, n2}},
                                ConfState{.voters = {n1}, .learners_next = {n2}},
                                ConfState{.voters = {n1}, .auto_leave = true}}) {
    const Status status = check_conf(conf);
    REQUIRE_FALSE(status.has_value());
    CHECK(status.error().message.find("joint") != std::string::npos);
  }
}

TEST_CASE("no two separate groups have the majorities before and after a change (thesis §4.1)") {
  for (unsigned voters = 1; voters < 32; ++voters) {
    const ConfState before{.voters = members_of(voters)};
    for (const MemberId id : members_of(31)) {
      for (const auto type : {ConfChangeType::add_voter, ConfChangeType::remove}) {
        const Result<ConfState> after = changed(before, {type, id});
        if (!after) continue;
        for (unsigned group = 0; group < 32; ++group) {
          CHECK_FALSE((holds_majority(before, group) && holds_majority(*after, ~group)));
        }
      }
    }
  }
}
