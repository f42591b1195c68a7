#include "common/findings/diagnosis.h"

#include <algorithm>
#include <functional>
#include <tuple>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "common/client/errors.h"
#include "common/findings/member_advice.h"
#include "common/findings/redundancy.h"
#include "common/findings/setup_findings.h"
#include "common/findings/space_advice.h"
#include "common/lag.h"
#include "common/slow_fsync.h"
#include "common/text/shown.h"

namespace quorate::findings {
namespace {

// A member that has no descriptors or memory for another client still serves its metrics.
bool rejects_clients(const MemberState& member) {
  return member.responds && member.has_leader && member.connect_failure == ConnectFailure::closed;
}

constexpr const char* kWaitingAdvice = "Its server log says what it is waiting for.";
constexpr const char* kSplitAdvice =
    "Clients with these endpoints see different data (split brain). If an address is wrong, "
    "correct --endpoints. If the machines should be one cluster, find out whose data is right: the "
    "cluster above may have started empty. Stop the others, and start them with --join and an "
    "empty data directory. If the right data has no leader, first start one member that has it "
    "with --force-new-cluster, once.";

std::string waiting_problem(const MemberState& machine) {
  return shown(machine.endpoint) +
         " is not a member yet: it is waiting to bootstrap or join a cluster.";
}

class Judge {
 public:
  explicit Judge(const ClusterState& state) : state_{state} {
    for (const MemberState& member : state.members) {
      if (member.is_learner) continue;
      voters_.push_back(&member);
      if (is_missing(member)) missing_.push_back(shown(member.name));
    }
  }

  Diagnosis run(std::int64_t certificate_days) {
    if (std::ranges::none_of(state_.members, &MemberState::responds)) {
      check_endpoints();
    } else {
      check_others();
      check_quorum();
      check_alarms();
      check_login();
      for (const MemberState& member : state_.members) check_member(member);
      check_links();
      check_redundancy();
      check_view();
      check_disks();
      check_space();
      add_space_findings(state_, diagnosis_.findings);
      add_setup_findings(state_, diagnosis_.findings);
    }
    add_certificate_findings(state_, certificate_days, diagnosis_.findings);
    std::ranges::stable_sort(diagnosis_.findings, std::greater{}, &Finding::health);
    if (!diagnosis_.findings.empty()) diagnosis_.health = diagnosis_.findings.front().health;
    if (diagnosis_.health == Health::healthy) diagnosis_.headline = "The cluster is healthy.";
    if (diagnosis_.health == Health::warning) {
      diagnosis_.headline = "The cluster works, but needs attention.";
    }
    return std::move(diagnosis_);
  }

 private:
  void add(Health health, const char* kind, std::string problem, std::string advice) {
    diagnosis_.findings.push_back({health, kind, std::move(problem), std::move(advice)});
  }
  void fail(const char* headline, const char* kind, std::string problem, std::string advice) {
    if (diagnosis_.headline.empty()) diagnosis_.headline = headline;
    add(Health::failing, kind, std::move(problem), std::move(advice));
  }

  [[nodiscard]] bool is_own_view() const { return !state_.viewer.empty(); }

  void check_endpoints();
  void check_others();
  void check_quorum();
  [[nodiscard]] std::string choose_survivor();
  void check_links();
  void check_redundancy();
  void check_alarms();
  void check_login();
  void check_member(const MemberState& member);
  void check_unreachable(const MemberState& member);
  [[nodiscard]] bool takes_joiners() const;
  [[nodiscard]] std::string advice_on_loss(const MemberState& member) const;
  void add_partial_view();
  void check_view();
  void check_disks();
  void check_space();

  const ClusterState& state_;
  Voters voters_;
  std::vector<std::string> missing_;  // voters
  bool has_quorum_ = true;
  Diagnosis diagnosis_;
};

void Judge::check_endpoints() {
  for (const MemberState& member : state_.members) {
    if (member.is_waiting) {
      fail("No member responds.", "waiting", waiting_problem(member), kWaitingAdvice);
      continue;
    }
    fail("No member responds.", "unreachable",
         fmt::format("{} does not respond: {}.", shown(member.endpoint), shown(member.error)),
         member.error_advice);
  }
}

void Judge::check_others() {
  for (const OtherCluster& other : state_.others) {
    const std::string members =
        other.members.empty() ? "" : " It lists " + shown(listed(other.members)) + '.';
    fail("The endpoints belong to separate clusters.", "stray-endpoint",
         fmt::format("{} does not belong to the cluster above: {}.{}", shown(other.endpoint),
                     shown(other.difference), members),
         kSplitAdvice);
  }
}

void Judge::check_quorum() {
  // A learner may go on naming a leader that is dead. But a majority has confirmed any read.
  const auto any_voter = [&](auto test) {
    return std::ranges::any_of(state_.members, [&](const MemberState& member) {
      return !member.is_learner && std::invoke(test, member);
    });
  };
  has_quorum_ = any_voter(takes_part) || std::ranges::any_of(state_.members, [](const auto& each) {
                  return each.is_read_replica && each.serves == true;
                });
  // The viewer makes no read, and knows that it has a leader even while it starts.
  if (is_own_view()) has_quorum_ = any_voter(&MemberState::has_leader);
  if (has_quorum_) return;
  if (any_voter(rejects_clients)) {
    return fail("The cluster rejects new clients.", "unknown-quorum",
                "There is a leader, but no read could check the quorum.",
                "Connected clients may still be served.");
  }
  if (!any_voter(&MemberState::responds)) {
    std::string advice = is_own_view()
                             ? "Check that the voting members run."
                             : "Check that the voting members run, and name them in --endpoints.";
    // Without a login, a read replica looks like any learner.
    if (!state_.has_member_list ||
        std::ranges::any_of(state_.members, &MemberState::is_read_replica)) {
      advice +=
          " If they are permanently lost, start one read replica with --force-new-cluster, once. "
          "It may lack the newest writes." +
          choose_survivor();
    }
    return fail("The quorum is unknown: no voting member responds.", "unknown-quorum",
                "Only learners respond, and a learner cannot tell whether there is a quorum.",
                advice);
  }
  const char* headline = "The cluster is unavailable: it has no quorum.";
  const bool is_led = any_voter(&MemberState::has_leader);
  if (state_.has_member_list && 2 * missing_.size() >= voters_.size() && !missing_.empty()) {
    const std::size_t needed = voters_.size() / 2 + 1 - (voters_.size() - missing_.size());
    return fail(
        headline, "no-quorum",
        fmt::format("No {}: {} of {} members {} unreachable.", is_led ? "quorum" : "leader",
                    missing_.size(), voters_.size(), missing_.size() == 1 ? "is" : "are"),
        fmt::format("Bring back {}{}. If the data there is permanently lost, start one "
                    "remaining member with --force-new-cluster, once.",
                    needed > 1 && needed < missing_.size() ? fmt::format("{} of ", needed) : "",
                    listed(missing_, needed == 1 ? "or" : "and")) +
            choose_survivor());
  }
  std::string problem =
      is_led ? "There is a leader, but reads time out." : "No member has a leader.";
  if (is_own_view()) problem = shown(state_.viewer) + " has no leader.";
  fail(headline, "no-quorum", std::move(problem),
       "An election takes a few seconds, so try again. If this persists, check that a majority of "
       "the members runs, that they reach each other's peer URLs, and that their disks respond." +
           (state_.has_member_list ? ""
                                   : " If a majority is permanently lost, start one remaining "
                                     "member with --force-new-cluster, once." +
                                         choose_survivor()));
}

// Returns the advice.
std::string Judge::choose_survivor() {
  Survivor survivor = survivor_of(state_);
  diagnosis_.survivor = std::move(survivor.name);
  return std::move(survivor.advice);
}

// A voter that is not active has a finding of its own.
void Judge::check_links() {
  if (!has_quorum_) return;
  const char* const warning =
      can_lose_member(voters_) ? "" : "Stop no other member until this is fixed. ";
  Voters active = voters_;
  std::erase_if(active, [](const MemberState* voter) { return !is_active(*voter); });
  for (const MemberState* to : active) {
    std::vector<std::string> names;
    for (const MemberState* from : active) {
      if (can_dial(*from, *to) == false) names.push_back(shown(from->name));
    }
    if (names.empty()) continue;
    std::string of_leader;
    if (to->is_leader && active.size() == 2) {
      of_leader = undialed_leader_advice(*to, *active[active[0] == to ? 1 : 0]);
    }
    add(Health::warning, "peer-link",
        fmt::format("{} cannot dial {} at {}.", listed(names), shown(to->name),
                    shown(fmt::format("{}", fmt::join(to->peer_urls, ", ")))),
        fmt::format("{}If its peer URL has changed, run "
                    "`quoratectl member update {:x} --peer-urls=URL`. Otherwise check DNS, "
                    "firewalls and peer certificates; the server logs have the error.{}",
                    warning, to->id, of_leader));
  }
}

void Judge::check_redundancy() {
  if (!has_quorum_) diagnosis_.can_lose_member = false;
  if (!has_quorum_ || !state_.has_member_list) return;
  const bool can_lose = can_lose_member(voters_);
  std::vector<std::string> unknown;
  for (const MemberState* voter : voters_) {
    if (has_unknown_links(*voter, voters_)) unknown.push_back(shown(voter->name));
  }
  if (can_lose || unknown.empty()) diagnosis_.can_lose_member = can_lose;
  if (unknown.empty() || is_own_view()) return;
  if (!state_.revision) return;  // check_view() reports a missing login
  // No poll has vouched for such a voter. Its finding `not-reached` says so.
  const auto is_out_of_sight = [](const MemberState* voter) {
    return !is_active(*voter) && voter->is_connected == true;
  };
  if (std::ranges::any_of(voters_, is_out_of_sight)) return;
  add(Health::warning, "partial-view",
      fmt::format("It is unknown whether {} can dial the other voters.", listed(unknown)),
      "The cluster may not survive the loss of a member. Run this command where it reaches the "
      "client URLs of all members, or with a longer --command-timeout.");
}

void Judge::check_alarms() {
  const char* headline = "The cluster refuses writes.";
  const MemberState* fullest = fullest_of(state_);
  const bool has_space = fullest != nullptr && has_space_again(*fullest);
  const auto cause = small_quota_alarm(state_);
  std::vector<std::string> raisers;
  for (const MemberState& member : state_.members) {
    if (member.has_raised_nospace) raisers.push_back(shown(member.name));
  }
  for (const std::string& alarm : state_.alarms) {
    if (alarm == "NOSPACE" && cause) {
      fail(headline, "alarm", cause->problem, cause->advice);
    } else if (alarm == "NOSPACE" && has_space && is_own_view() && !raisers.empty()) {
      // The viewer knows only its own size and quota.
      fail(headline, "alarm",
           fmt::format("Alarm NOSPACE on {} is active, although {} is below its quota.",
                       listed(raisers), shown(state_.viewer)),
           "Run `quoratectl alarm disarm`. If the alarm returns, `quoratectl status` compares the "
           "members' quotas.");
    } else if (alarm == "NOSPACE" && has_space) {
      fail(headline, "alarm",
           "The data is below the quota again, but the alarm NOSPACE is still active.",
           "Run `quoratectl alarm disarm`.");
    } else if (alarm == "NOSPACE") {
      fail(headline, "alarm", "The data has reached the quota (alarm NOSPACE).",
           full_store_advice(state_));
    } else {
      fail(headline, "alarm", fmt::format("The members' data differs (alarm {}).", shown(alarm)),
           fmt::format("Find the member with `quoratectl alarm list`. {}, and run `quoratectl "
                       "alarm disarm`.",
                       takes_joiners() ? "Start it with --join and an empty data directory"
                                       : "Replace it with `quoratectl member replace`"));
    }
  }
}

void Judge::check_login() {
  if (state_.login_error.empty()) return;
  fail("The state of the cluster is unknown: authentication failed.", "login",
       fmt::format("Authentication failed: {}.", shown(state_.login_error)),
       "Authentication needs a quorum, and a voting member among --endpoints. If the members are "
       "only slow, raise --dial-timeout.");
}

// A leader of etcd cannot tell a joining machine that its former member is unreachable.
bool Judge::takes_joiners() const {
  return std::ranges::any_of(state_.members, [](const MemberState& member) {
    return member.is_leader && member.is_quorate;
  });
}

std::string Judge::advice_on_loss(const MemberState& member) const {
  const std::string remove = fmt::format("`quoratectl member remove {:x}`", member.id);
  if (!member.has_started || member.is_read_replica)
    return " If it is permanently lost, run " + remove + '.';
  return fmt::format(
      "{} If it is permanently lost, run `quoratectl member replace {:x} NEW-NAME{}`, or {} to "
      "continue without it.",
      takes_joiners() ? " If it has lost its disk, start it with --join and the client URL of "
                        "another member."
                      : "",
      member.id, takes_joiners() ? "" : " --peer-urls=URL", remove);
}

void Judge::check_unreachable(const MemberState& member) {
  const std::string name = shown(member.name);
  if (member.is_waiting) {
    const std::string lost = state_.has_member_list ? name + " has no data. " : "";
    return add(Health::warning, "waiting", lost + waiting_problem(member), kWaitingAdvice);
  }
  const std::string problem =
      is_own_view() ? fmt::format("{} is unreachable from {}.", name, shown(state_.viewer))
                    : fmt::format("{} does not respond at {}: {}.", name, shown(member.endpoint),
                                  shown(member.error));
  if (!state_.has_member_list) {
    return add(Health::warning, "unreachable", problem, member.error_advice);
  }
  const bool keeps_up = !member.is_unfit && !(member.lag > kLagEntriesMax);
  if (member.is_connected == true && member.has_started && keeps_up) {
    return add(Health::healthy, "not-reached", problem,
               fmt::format("The other members are connected to it.{} If clients should reach it "
                           "from here, check its --advertise-client-urls.",
                           member.is_vouched_for
                               ? ""
                               : " If it has only just stopped, they notice within seconds."));
  }
  const bool is_last =
      has_quorum_ && !member.is_learner && 2 * (missing_.size() + 1) >= voters_.size();
  std::string advice = is_last ? "The cluster stops if one more member fails. " : "";
  advice += member.has_started
                ? "Start it, or check its server log and its network."
                : "Start it with --join, or with the settings that `member add` has printed. If it "
                  "runs, check its server log and its peer certificate.";
  if (has_quorum_) advice += advice_on_loss(member);
  if (member.has_started) return add(Health::warning, "unreachable", problem, advice);
  add(Health::warning, "not-started", name + " was added, but has not started.", advice);
}

void Judge::check_member(const MemberState& member) {
  const std::string name = shown(member.name);
  if (!member.responds) return check_unreachable(member);
  if (member.is_corrupt) {
    add(Health::warning, "damaged", name + " has detected corruption in its data.",
        member.is_read_replica
            ? "Its server log has the details. Start it with --join and an empty data directory."
            : "Its server log has the details. Replace it with `quoratectl member replace`. If it "
              "is the only member, put the corrupt key again and compact, or restore a snapshot.");
  } else if (member.has_read_errors) {
    add(Health::warning, "disk", name + " cannot read its disk.",
        "Look for I/O errors in the kernel log. The member is ready again once it has read all "
        "of its data. If the errors stay, replace it with `quoratectl member replace`. If it is "
        "the only member, restore a snapshot.");
  }
  if (member.lacks_client_memory) {
    add(Health::warning, "client-memory",
        name + " delays reads, because slow clients hold all of its memory for responses.",
        "Look for clients that download long responses slowly, and let them paginate. Or raise "
        "the member's memory limit, or --client-memory-bytes.");
  } else if (member.clients_shed > 0) {
    add(Health::warning, "client-memory",
        fmt::format("{} has recently cut off {} {} to free memory.", name, member.clients_shed,
                    member.clients_shed == 1 ? "client" : "clients"),
        "Its server log has the reason and an address. Repair a stalled client, or raise the "
        "member's memory limit.");
  }
  if (rejects_clients(member)) {
    return add(Health::warning, "connections", name + " closes new client connections.",
               "If its server log says \"too many connections\", stop some clients, or raise its "
               "limit of open files or of memory.");
  }
  if (!has_quorum_) return;
  if (member.is_starting) {
    add(Health::warning, "starting", name + " is starting, and serves no clients yet.",
        "Wait until it has caught up. Its server log shows the progress.");
  } else if (!takes_part(member)) {
    add(Health::warning, "cut-off", name + " is running, but has no contact with a leader.",
        "Check that it and the other members reach each other's peer URLs, and check its server "
        "log.");
  } else if (member.lag > kLagEntriesMax) {
    add(Health::warning, "lag",
        fmt::format("{} is {} entries behind.", name, count_text(*member.lag)),
        "After a start it catches up by itself. If the lag grows, its disk or its network is too "
        "slow.");
  } else if (member.is_unfit && !member.is_corrupt && !member.has_read_errors) {
    add(Health::warning, "starting", name + " is not ready.",
        "It is starting, stopping or catching up. Check its server log.");
  } else if (member.is_learner && member.will_be_promoted) {
    add(Health::healthy, "learner", name + " is a learner, and does not vote yet.",
        promotion_advice(state_, member));
  } else if (member.is_learner && !member.is_read_replica && state_.has_member_list) {
    add(Health::healthy, "learner", name + " is a learner, and does not vote.",
        fmt::format("To give it a vote, run `quoratectl member promote {:x}`.", member.id));
  }
}

void Judge::add_partial_view() {
  const Health health = has_quorum_ ? Health::warning : Health::healthy;
  const char* what = state_.has_member_list ? "The alarms" : "The members and the alarms";
  if (!client::is_about_login(state_.view_error)) {
    return add(health, "partial-view",
               fmt::format("{} missing: {}.",
                           state_.has_member_list ? "The alarms are" : "The list of members is",
                           shown(state_.view_error)),
               state_.has_member_list ? "Try again with a longer --command-timeout."
                                      : "Name all members in --endpoints.");
  }
  const char* advice = mentions(state_.view_error, client::kPermissionDenied)
                           ? "Log in as root with --user."
                           : "Log in with --user.";
  if (!has_quorum_)
    advice = "Authentication needs a quorum. To see more, name all members in --endpoints.";
  if (!state_.login_error.empty()) advice = "To see more, name all members in --endpoints.";
  add(health, "partial-view", fmt::format("{} are visible only with credentials.", what), advice);
}

// What keeps us from seeing the whole cluster.
void Judge::check_view() {
  if (!state_.has_member_list || !state_.revision) add_partial_view();
  for (const MemberState& stray : state_.strays) {
    if (stray.responds) {
      add(Health::warning, "stray-endpoint",
          shown(stray.endpoint) + " responds, but not as a member of this cluster.", kSplitAdvice);
    } else if (stray.is_waiting) {
      add(Health::warning, "waiting", waiting_problem(stray), kWaitingAdvice);
    } else if (missing_.empty()) {  // otherwise it may be another address of a missing member
      add(Health::healthy, "stray-endpoint",
          fmt::format("{} does not respond: {}.", shown(stray.endpoint), shown(stray.error)),
          "Start the server there, or correct or remove this address in --endpoints.");
    }
  }
}

// Reads go on without the disk, so check_quorum() does not notice these.
void Judge::check_disks() {
  std::size_t full_voters = 0;
  std::size_t stalled_voters = 0;
  for (const MemberState& member : state_.members) {
    if (!member.is_learner && member.is_disk_full) ++full_voters;
    if (!member.is_learner && is_stalled(member)) ++stalled_voters;
  }
  const auto report = [this](bool stops_writes, std::string problem, const std::string& advice) {
    if (!stops_writes) return add(Health::warning, "disk", std::move(problem), advice);
    fail("The cluster does not accept writes.", "disk", std::move(problem), advice);
  };
  for (const MemberState& member : state_.members) {
    const std::string name = shown(member.name);
    if (member.is_disk_full) {
      report(!member.is_learner && full_voters == voters_.size(),
             fmt::format("The disk of {} is full, so it refuses puts.", name),
             full_disk_advice(member));
    } else if (is_stalled(member)) {
      report(!member.is_learner && 2 * stalled_voters >= voters_.size(),
             fmt::format("The WAL of {} has stalled for {} s.", name, member.wal_wait_seconds),
             "Check its disk, and whatever else uses that disk.");
    } else if (member.has_slow_fsyncs) {
      add(Health::warning, "disk",
          fmt::format("The disk of {} is slow: most fsyncs of the last minute took over {} ms, and "
                      "their mean is {}.",
                      name, kFsyncTimeMax.count(), latency_text(member.fsync_seconds)),
          "Each write waits for the disks of a majority. Check the volume's IOPS limit, and "
          "whatever else uses that disk.");
    }
  }
}

void Judge::check_space() {
  if (state_.alarms.contains("NOSPACE")) return;
  const MemberState* fullest = fullest_of(state_);
  if (fullest == nullptr || quota_share(*fullest) < kQuotaShareMax) return;
  const auto advice = nearly_full_advice(state_, *fullest);
  if (!advice) return;
  add(Health::warning, "space",
      fmt::format("{} uses {:.0f}% of its quota. At 100% the cluster refuses writes.",
                  shown(fullest->name), 100 * quota_share(*fullest)),
      *advice);
}

}  // namespace

Diagnosis judge(const ClusterState& state, std::int64_t certificate_days) {
  return Judge{state}.run(certificate_days);
}

std::string listed(std::vector<std::string> names, const char* word) {
  const std::string last = names.back();
  names.pop_back();
  return names.empty() ? last : fmt::format("{} {} {}", fmt::join(names, ", "), word, last);
}

const char* health_name(Health health) {
  if (health == Health::healthy) return "healthy";
  return health == Health::warning ? "warning" : "failing";
}

const char* level_name(const Finding& finding) {
  return finding.health == Health::healthy ? "remark" : health_name(finding.health);
}

std::string role_of(const MemberState& member) {
  if (!member.has_started) return "not started";
  if (member.is_waiting) return "waiting";
  if (!member.responds) return "unreachable";
  if (member.is_starting) return "starting";
  if (!member.has_leader) return "no leader";
  if (member.is_learner) return member.is_read_replica ? "read replica" : "learner";
  return member.is_leader ? "leader" : "follower";
}

double quota_share(const MemberState& member) {
  if (member.quota <= 0) return 0;
  return static_cast<double>(member.charged()) / static_cast<double>(member.quota);
}

bool can_raise_nospace(const MemberState& member) {
  return !member.is_learner || !member.is_quorate;
}

const MemberState* fullest_of(const ClusterState& state) {
  const auto fullest = std::ranges::max_element(state.members, {}, [](const MemberState& member) {
    return std::tuple{member.is_firsthand(), can_raise_nospace(member), quota_share(member),
                      member.charged()};
  });
  return fullest != state.members.end() && fullest->responds ? &*fullest : nullptr;
}

std::string ending_text(std::int64_t seconds_left) {
  return seconds_left > 0 ? "expires in " + span_text(seconds_left)
                          : "expired " + span_text(-seconds_left) + " ago";
}

}  // namespace quorate::findings
