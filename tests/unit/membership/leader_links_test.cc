#include "server/membership/leader_links.h"

#include <functional>
#include <utility>
#include <vector>

#include <doctest/doctest.h>

using namespace quorate;
using namespace std::chrono_literals;
using membership::LeaderLinks;
using membership::LinkReport;

namespace {

// Members with the numbers from 0 on. The first three vote.
struct DialingMembers {
  static constexpr std::size_t kVoters = 3;
  static constexpr std::size_t kNobody = 99;

  explicit DialingMembers(std::size_t count) {
    for (std::size_t i = 0; i < count; ++i) rules.emplace_back(id_of(i), 1s);
  }

  static MemberId id_of(std::size_t member) { return MemberId{member + 1}; }
  // Each bit of `graph` says whether one member can dial one other.
  void connect(unsigned graph) {
    dials = [graph, others = rules.size() - 1](auto from, auto to) {
      return from != to && ((graph >> (others * from + to - (to > from ? 1 : 0))) & 1) != 0;
    };
  }
  [[nodiscard]] bool are_linked(std::size_t one, std::size_t other) const {
    return has_old_streams || dials(one, other) || dials(other, one);
  }
  [[nodiscard]] bool has_quorum(std::size_t voter) const {
    return are_linked(voter, (voter + 1) % kVoters) || are_linked(voter, (voter + 2) % kVoters);
  }
  [[nodiscard]] int dials_of(std::size_t member) const {
    int count = 0;
    for (std::size_t other = 0; other < rules.size(); ++other) {
      count += other != member && dials(member, other) ? 1 : 0;
    }
    return count;
  }
  // The members whose leases it could renew, and those to which it could send a snapshot.
  [[nodiscard]] int work_of(std::size_t member) const {
    int count = dials_of(member);
    for (std::size_t other = 0; other < rules.size(); ++other) {
      count += other != member && dials(other, member) ? 1 : 0;
    }
    return count;
  }

  [[nodiscard]] LinkReport report_of(std::size_t me) const {
    LinkReport report{id_of(me), can_lead && me < kVoters};
    for (std::size_t other = 0; other < rules.size(); ++other) {
      if (other == me) continue;
      if (dials(me, other)) report.dials.insert(id_of(other));
      if (has_old_streams || dials(other, me)) report.dialed_by.insert(id_of(other));
    }
    if (me == leader && lagging != kNobody) report.waiting.insert(id_of(lagging));
    if (me == lagging) report.can_lead = false;
    return report;
  }

  void tick(std::size_t me) {
    membership::LinkView view{are_linked(me, leader) || me == leader ? id_of(leader) : MemberId{}};
    for (std::size_t i = 0; i < rules.size(); ++i) {
      (i < kVoters ? view.voters : view.learners).insert(id_of(i));
    }
    view.reports[id_of(me)] = report_of(me);
    const auto step = rules[me].tick(view, term, id_of((me + 1) % kVoters), now);
    for (std::size_t other = 0; step.asks && other < rules.size(); ++other) {
      if (other == me || !dials(me, other) || etcd.contains(other)) continue;
      rules[me].heard(report_of(other));
    }
    if (step.successor == MemberId{}) return;
    ++attempts;
    if (do_transfers_fail) return;
    transfers.emplace_back(leader, step.successor.value() - 1);
    leader = transfers.back().second;
    term = term.next();
  }

  // Returns the number of transfers that were attempted.
  int run(std::chrono::seconds time) {
    attempts = 0;
    for (const auto end = now + time; now < end; now += 1s) {
      for (std::size_t me = 0; me < rules.size(); ++me) {
        if (!etcd.contains(me)) tick(me);
      }
    }
    return attempts;
  }

  std::vector<LeaderLinks> rules;
  std::function<bool(std::size_t, std::size_t)> dials = [](auto, auto to) { return to != 0; };
  std::set<std::size_t> etcd;
  bool has_old_streams = false;
  bool can_lead = true;
  bool do_transfers_fail = false;
  std::size_t lagging = kNobody;  // needs a snapshot
  std::size_t leader = 0;
  Term term{1};
  Clock::Steady now{};
  int attempts = 0;
  std::vector<std::pair<std::size_t, std::size_t>> transfers;  // from, to
};

// Calls `check` with the first leader and the members, once their leadership has come to rest.
void for_each_graph(std::size_t count, std::size_t lagging, bool has_old_streams,
                    const std::function<void(std::size_t, const DialingMembers&)>& check) {
  for (unsigned graph = 0; graph < 1U << (count * (count - 1)); ++graph) {
    for (std::size_t first = 0; first < DialingMembers::kVoters; ++first) {
      CAPTURE(graph);
      CAPTURE(first);
      DialingMembers members{count};
      members.connect(graph);
      members.has_old_streams = has_old_streams;
      members.lagging = lagging;
      members.leader = first;
      if (first == lagging || !members.has_quorum(first)) continue;
      if (members.run(5s) > 0 && members.run(5s) > 0) REQUIRE(members.run(5s) == 0);
      check(first, members);
    }
  }
}

void check_nobody_loses(const DialingMembers& members) {
  for (const auto& [from, to] : members.transfers) {
    REQUIRE(to < DialingMembers::kVoters);
    REQUIRE(to != members.lagging);
    REQUIRE(members.dials_of(to) > 0);
    REQUIRE(members.has_quorum(to));
    for (std::size_t other = 0; other < members.rules.size(); ++other) {
      if (other == from || other == to) continue;
      REQUIRE((members.dials(to, other) || !members.dials(from, other)));
      REQUIRE((members.are_linked(to, other) || !members.are_linked(from, other)));
    }
  }
}

}  // namespace

TEST_CASE("in every graph of dials, the leadership comes to rest, and never at a worse member") {
  for (const std::size_t count : {3U, 4U}) {
    for_each_graph(count, DialingMembers::kNobody, false, [](auto first, const auto& members) {
      check_nobody_loses(members);
      REQUIRE(members.work_of(members.leader) >= members.work_of(first));
      const bool is_dialed_by_voters =
          members.dials((first + 1) % 3, first) && members.dials((first + 2) % 3, first);
      if (is_dialed_by_voters) REQUIRE(members.leader == first);
    });
  }
}

TEST_CASE("in every graph of three voters, a lagging voter gets a leader that can dial it") {
  for_each_graph(3, 2, false, [](auto, const auto& members) {
    check_nobody_loses(members);
    if (members.are_linked(0, 1) && (members.dials(0, 2) || members.dials(1, 2))) {
      REQUIRE(members.dials(members.leader, 2));
    }
  });
}

TEST_CASE("in every graph with a lagging learner, a voter that dials everybody can take over") {
  for_each_graph(4, 3, false, [](auto, const auto& members) {
    check_nobody_loses(members);
    for (std::size_t voter = 0; voter < DialingMembers::kVoters; ++voter) {
      if (members.dials_of(voter) == 3) REQUIRE(members.dials(members.leader, 3));
    }
  });
}

TEST_CASE("the leadership comes to rest if old streams hide which dials fail") {
  for_each_graph(3, DialingMembers::kNobody, true, [](auto first, const auto& members) {
    if (members.leader != first) REQUIRE(members.dials_of(members.leader) > 0);
  });
}

TEST_CASE("the leadership leaves a member that nobody can dial") {
  DialingMembers members{3};
  SUBCASE("all members report") {}
  SUBCASE("the followers are etcd") {
    members.etcd = {1, 2};
  }
  SUBCASE("the leader is etcd") {
    members.etcd = {0};
  }
  SUBCASE("the leader's old streams stay open") {
    members.has_old_streams = true;
  }
  CHECK(members.run(5s) == 1);
  CHECK(members.leader != 0);
  CHECK(members.run(5min) == 0);
}

TEST_CASE("if one voter cannot dial the leader, the voter that dials both takes over") {
  DialingMembers members{3};
  members.dials = [](auto from, auto to) { return from != 1 || to != 0; };
  members.can_lead = false;
  CHECK(members.run(5min) == 0);
  members.can_lead = true;
  CHECK(members.run(5min) == 1);
  CHECK(members.leader == 2);
}

TEST_CASE("a member that dials nobody leads only until a snapshot is needed") {
  DialingMembers members{3};
  members.dials = [](auto from, auto) { return from != 0; };
  CHECK(members.run(5min) == 0);
  members.lagging = 1;
  CHECK(members.run(5s) == 1);
  CHECK(members.leader == 2);
  members.lagging = DialingMembers::kNobody;
  CHECK(members.run(5min) == 0);
}

TEST_CASE("a leader does not hand over to the only etcd that is up, which may have no DNS") {
  DialingMembers members{3};
  members.etcd = {1, 2};
  members.dials = [](auto from, auto to) { return from == 0 && to == 1; };
  CHECK(members.run(5min) == 0);
}

TEST_CASE("a leader stays if the voters cannot dial it only for a moment") {
  DialingMembers members{3};
  for (int second = 0; second < 20; ++second) {
    members.dials = [second](auto, auto to) { return to != 0 || second % 3 == 0; };
    CHECK(members.run(1s) == 0);
  }
}

TEST_CASE("a leader repeats a failed transfer once a minute") {
  DialingMembers members{3};
  members.etcd = {1, 2};
  members.do_transfers_fail = true;
  CHECK(members.run(3min) == 3);
}

TEST_CASE("a report of links has the same JSON in every release") {
  const std::string text =
      R"({"id":18446744073709551615,"canLead":true,"dials":[1,2],"dialedBy":[2],"waiting":[]})";
  const LinkReport report{MemberId{UINT64_MAX}, true, {MemberId{1}, MemberId{2}}, {MemberId{2}}};
  CHECK(report.to_json() == text);
  CHECK(LinkReport::from_json(text).value().to_json() == text);
}

TEST_CASE("a response without a report of links is ignored") {
  for (const char* const response : {"", "404 page not found", "{}", R"({"id":"x"})"}) {
    CHECK_FALSE(LinkReport::from_json(response).has_value());
  }
}
