#include "server/membership/leader_links.h"

#include <algorithm>
#include <compare>
#include <utility>

#include "common/json/reader.h"
#include "common/json/writer.h"

namespace quorate::membership {
namespace {

// A healthy member may pause this long between two dials.
constexpr std::chrono::nanoseconds kRoundTimeMin = std::chrono::seconds{1};
// A failed transfer blocks writes for an election timeout, so it is seldom repeated.
constexpr std::chrono::minutes kTransferRetryPause{1};

// A member's missing connections, the worst kind first.
struct LinkFaults {
  int waiting_not_dialed = 0;
  int total = 0;
  int not_dialed = 0;
  auto operator<=>(const LinkFaults&) const = default;
};

// All links of a successor are known, so a link that nobody has reported counts for the leader.
bool can_dial(const LinkView& view, MemberId from, MemberId to) {
  if (view.reports.contains(from)) return view.reports.at(from).dials.contains(to);
  return !view.reports.contains(to) || view.reports.at(to).dialed_by.contains(from);
}

bool are_linked(const LinkView& view, MemberId one, MemberId other) {
  return can_dial(view, one, other) || can_dial(view, other, one);
}

std::set<MemberId> others_than(const LinkView& view, MemberId member) {
  std::set<MemberId> others = view.voters;
  others.insert(view.learners.begin(), view.learners.end());
  others.erase(member);
  return others;
}

bool is_waiting(const LinkView& view, MemberId member) {
  return view.reports.contains(view.leader) &&
         view.reports.at(view.leader).waiting.contains(member);
}

LinkFaults faults_of(const LinkView& view, MemberId member) {
  LinkFaults faults;
  for (const MemberId other : others_than(view, member)) {
    if (!can_dial(view, other, member)) ++faults.total;
    if (can_dial(view, member, other)) continue;
    ++faults.total;
    ++faults.not_dialed;
    if (is_waiting(view, other)) ++faults.waiting_not_dialed;
  }
  return faults;
}

// A voter without any link to the leader is down or cut off, which is not the leader's fault.
bool fails_at_work(const LinkView& view) {
  const auto cannot_dial_leader = [&](MemberId voter) {
    return voter != view.leader && !can_dial(view, voter, view.leader) &&
           can_dial(view, view.leader, voter);
  };
  return std::ranges::any_of(view.voters, cannot_dial_leader) ||
         faults_of(view, view.leader).waiting_not_dialed > 0;
}

// Followers look too. The leader may be etcd, may dial nobody, or may trust its old streams.
bool suspects_leader(const LinkView& view, MemberId self) {
  if (view.leader == self) return fails_at_work(view);
  return view.leader != MemberId{} && view.voters.contains(self) &&
         !(can_dial(view, self, view.leader) && can_dial(view, view.leader, self));
}

// True if the voter can take over, and no other member would lose by the change.
bool can_succeed(const LinkView& view, const LinkReport& voter) {
  const auto loses = [&](MemberId other) {
    return other != voter.id &&
           ((can_dial(view, view.leader, other) && !can_dial(view, voter.id, other)) ||
            (are_linked(view, view.leader, other) && !are_linked(view, voter.id, other)));
  };
  return voter.can_lead && !is_waiting(view, voter.id) && !voter.dials.empty() &&
         are_linked(view, view.leader, voter.id) &&
         std::ranges::none_of(others_than(view, view.leader), loses);
}

}  // namespace

std::string LinkReport::to_json() const {
  const auto number = [](MemberId member) { return member.value(); };
  return json::Object{}
      .add("id", id.value())
      .add("canLead", can_lead)
      .add("dials", json::each(dials, number))
      .add("dialedBy", json::each(dialed_by, number))
      .add("waiting", json::each(waiting, number))
      .text();
}

std::optional<LinkReport> LinkReport::from_json(std::string_view text) {
  const json::Value report = json::Value::parse(text);
  const auto id = report["id"].as<std::uint64_t>();
  if (!id) return std::nullopt;
  const auto members = [&](std::string_view name) {
    std::set<MemberId> ids;
    for (const json::Value& each : report[name].elements()) ids.emplace(each.get<std::uint64_t>());
    return ids;
  };
  return LinkReport{MemberId{*id}, report["canLead"].get<bool>(), members("dials"),
                    members("dialedBy"), members("waiting")};
}

MemberId better_leader(const LinkView& view) {
  if (!fails_at_work(view)) return {};
  MemberId best = view.leader;
  for (const auto& [id, report] : view.reports) {
    if (can_succeed(view, report) && faults_of(view, id) < faults_of(view, best)) best = id;
  }
  return best == view.leader ? MemberId{} : best;
}

LeaderLinks::LeaderLinks(MemberId self, std::chrono::nanoseconds election_timeout)
    : self_{self}, round_time_{std::max(election_timeout, kRoundTimeMin)} {}

LeaderLinks::Step LeaderLinks::tick(LinkView view, Term term, MemberId heir, Clock::Steady now) {
  const bool is_new_term = std::exchange(term_, term) != term;
  const bool is_suspicious = suspects_leader(view, self_);
  if (is_new_term) retry_ = {};
  if (is_new_term || !is_suspicious) round_end_.reset();
  if (!is_suspicious || (round_end_ && now < *round_end_)) return {};

  const bool has_asked = std::exchange(round_end_, now + round_time_).has_value();
  view.reports.merge(std::exchange(reports_, {}));
  const MemberId successor = has_asked ? successor_in(view, heir) : MemberId{};
  rounds_with_successor_ = successor == MemberId{} ? 0 : rounds_with_successor_ + 1;
  // Links come back one by one after an outage, so a second round must agree. The leader acts
  // before its followers, because two different transfers at once would split the vote.
  const int rounds_needed = view.leader == self_ ? 2 : 3;
  if (rounds_with_successor_ < rounds_needed || now < retry_) return {.asks = true};
  retry_ = now + kTransferRetryPause;
  return {.asks = true, .successor = successor};
}

// If no voter reports, as etcd does not, the leader acts only on the plainest evidence: it dials
// several voters, and none dials it. A single voter may be the one whose DNS is broken.
MemberId LeaderLinks::successor_in(const LinkView& view, MemberId heir) const {
  int dialed_voters = 0;
  for (const MemberId voter : view.voters) {
    if (voter == self_) continue;
    if (view.reports.contains(voter) || can_dial(view, voter, self_)) return better_leader(view);
    if (can_dial(view, self_, voter)) ++dialed_voters;
  }
  return view.leader == self_ && dialed_voters > 1 ? heir : MemberId{};
}

}  // namespace quorate::membership
