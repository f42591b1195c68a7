#include "server/bootstrap/decision/decision.h"

#include <algorithm>
#include <optional>
#include <tuple>
#include <utility>

#include "common/text/comma_list.h"
#include "common/text/hex.h"

namespace quorate::bootstrap {
namespace {

using membership::Member;
using Data = Self::Data;
using Detail = Running::Detail;
using Phase = Running::Phase;

Decision objection(Verdict verdict, std::string reason) {
  return {.verdict = verdict, .reason = std::move(reason), .is_mistake = true};
}

// ---- One report

// "m1 at http://a:2380, of cluster 1a2b ("blue")"
std::string introduced(const Running& other) {
  if (other.cluster == ClusterId{}) return "the member at " + other.name;
  return (other.name.empty() ? "a member" : other.name) + " at " + other.heard_at +
         ", of cluster " + to_hex(other.cluster) +
         (other.cluster_name.empty() ? "" : " (\"" + other.cluster_name + "\")");
}

bool has_url(const Member& member, const std::vector<Url>& urls) {
  const auto texts = url_texts(urls);
  return std::ranges::find_first_of(member.peer_urls, texts) != member.peer_urls.end();
}

bool has_started(const Running& member) {
  return member.phase >= Phase::started;
}

bool is_alone(const Running& member) {
  return member.members.size() == 1 && member.members[0].id == member.member;
}

// A cluster of one that has never had another member.
bool is_lone(const Running& member) {
  return is_alone(member) && member.removed.empty();
}

bool needs_no_vote(const Running& member) {
  return member.is_forced || is_alone(member);
}

// An earlier release does not tell whom it has removed, but its leader lists all members.
bool has_removed(const Running& teller, MemberId id) {
  if (teller.detail == Detail::all) return teller.removed.contains(id);
  return teller.leads != Term{} && teller.phase == Phase::serving && teller.find(id) == nullptr;
}

// A copy that was forced keeps the id of its original, but has removed all other members.
bool was_forced_from(const Running& copy, const Running& original) {
  return original.members.size() > 1 &&
         std::ranges::all_of(original.members, [&](const Member& each) {
           return each.id == copy.member || copy.removed.contains(each.id);
         });
}

// Restores without flags all get the same ids, so an equal cluster id is not enough.
bool are_one_group(const Running& a, const Running& b) {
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
    return each.leads == Term{} && (has_started(each) || !is_alone(each));
  };
  return (a_lists_b && may_lag(b)) || (b_lists_a && may_lag(a)) || a.find(a.member) == nullptr ||
         b.find(b.member) == nullptr;
}

// True if this member and the members of its group that pass the test are a majority of its voters.
template <class Test>
bool has_majority(const Running& member, const Survey& survey, Test test) {
  const auto count = std::ranges::count_if(member.members, [&](const Member& voter) {
    const auto responds = [&](const Running& each) {
      return each.member == voter.id && are_one_group(member, each) && test(each);
    };
    return !voter.is_learner &&
           (voter.id == member.member || std::ranges::any_of(survey.running, responds));
  });
  return 2 * static_cast<std::size_t>(count) > member.voters();
}

// ---- Two groups

// Which of two working groups goes on. Both must come to the same result, so only their lists of
// members count. A cluster that has never had a second member comes last. A forced member has
// removed a whole majority, which in turn has removed at most the few that were forced.
bool outranks(const Running& a, const Running& b) {
  const auto rank = [](const Running& own, const Running& other) {
    const auto thrown_out = std::ranges::count_if(
        own.members, [&](const Member& each) { return other.removed.contains(each.id); });
    std::set<MemberId> ids;  // two forced copies of one member may differ only in their learners
    for (const Member& each : own.members) ids.insert(each.id);
    return std::tuple{!is_lone(own),
                      thrown_out,
                      own.voters(),
                      own.cluster,
                      own.members.at(0).id,
                      is_alone(own) ? url_texts(own.peer_urls) : own.members.at(0).peer_urls,
                      ids};
  };
  return !a.members.empty() && !b.members.empty() && rank(a, b) > rank(b, a);
}

// Which of two members that need no vote starts: the one with the newer log, then the first by
// name.
bool starts_before(const Running& a, const Running& b) {
  return std::tie(a.last_term, a.last_index, b.name, b.process) >
         std::tie(b.last_term, b.last_index, a.name, a.process);
}

// ---- A machine without data

Decision choose_cluster(const Self& self, const Survey& survey) {
  const ClusterId wanted = self.report.cluster;
  std::vector<const Running*> fitting;
  const Running* stranger = nullptr;
  bool has_unknown = false;
  for (const Running& each : survey.running) {
    if (each.phase == Phase::yielding) continue;
    if (each.cluster == ClusterId{}) {
      has_unknown = true;
    } else if (wanted == ClusterId{} ? fits_token(each, self.token) : each.cluster == wanted) {
      fitting.push_back(&each);
    } else {
      stranger = &each;
    }
  }
  // A member without a stored name may belong to a cluster whose other members have one.
  if (stranger != nullptr) {
    std::erase_if(fitting, [&](const Running* each) {
      return each->cluster_name.empty() && are_one_group(*each, *stranger);
    });
  }
  Decision chosen{.verdict = Verdict::join};
  for (const Running* each : fitting) {
    for (const Running* other : fitting) {
      const bool is_same = other->cluster == each->cluster && other->member == each->member &&
                           other->process == each->process;
      if (is_same || are_one_group(*each, *other)) continue;
      std::string reason = "--join leads to several clusters: " + introduced(*each) + ", and " +
                           introduced(*other) +
                           ". Stop the members of one, or take their addresses out of --join";
      if (other->cluster == each->cluster && other->member == each->member) {
        reason +=
            ". If one is a forced copy of the other, give the copy its own peer URL with "
            "`quoratectl member update`";
      }
      return objection(Verdict::wait, std::move(reason));
    }
    chosen.cluster = each->cluster;
    if (!each->cluster_name.empty()) chosen.cluster_name = each->cluster_name;
  }
  if (!fitting.empty() || has_unknown) return chosen;
  if (stranger == nullptr) return {.verdict = Verdict::wait};
  const std::string own = wanted == ClusterId{}
                              ? "this machine has --initial-cluster-token=" + self.token
                              : "this machine belongs to cluster " + to_hex(wanted);
  return objection(Verdict::wait, "--join leads to " + introduced(*stranger) + ", but " + own +
                                      ". Correct the token, or take that address out of --join");
}

Decision judge_listed(const Self& self, const Survey& survey) {
  const MemberId id = self.report.member;
  if (has_run(id, survey)) {
    // etcd needs the same steps to bring such a member back, but its message does not name them.
    return objection(Verdict::refuse,
                     "member " + to_hex(id) + " has already been bootstrapped, but " +
                         self.data_dir +
                         " does not hold its data. Check --data-dir. If the data is gone, start "
                         "with --join and a client URL of the other members, in place of "
                         "--initial-cluster");
  }
  // Empty founders would elect a leader while a restored one loads its data.
  for (const Running& each : survey.running) {
    if (each.phase != Phase::claiming || each.last_term != Term{1} || each.find(id) == nullptr) {
      continue;
    }
    return {.verdict = Verdict::wait, .reason = introduced(each) + ", is loading its data"};
  }
  return {};
}

// ---- A machine with data

// A restart may leave the flags out, so their defaults contradict nothing.
bool has_other_name(const Running& me, const Member& stored) {
  return me.name != "default" && !stored.name.empty() && stored.name != me.name;
}

bool has_other_urls(const Running& me, const Member& stored) {
  return me.peer_urls.at(0).text() != "http://localhost:2380" && !has_url(stored, me.peer_urls);
}

bool differs_from_data(const Running& me) {
  const Member* const stored = me.find(me.member);
  return stored != nullptr && (has_other_name(me, *stored) || has_other_urls(me, *stored));
}

class Judge {
 public:
  Judge(const Self& self, const Survey& survey) : self_{self}, me_{self.report}, survey_{survey} {
    for (const Running& each : survey.running) {
      if (each.process != me_.process) others_.push_back(&each);
    }
  }

  [[nodiscard]] Decision decide() const {
    if (auto found = judge_flags()) return *std::move(found);
    if (auto found = judge_identity()) return *std::move(found);
    if (auto found = judge_removal()) return *std::move(found);
    if (auto found = judge_working_rivals()) return *std::move(found);
    if (auto found = judge_going_alone()) return *std::move(found);
    Decision decision = remarks();
    decision.overruled = overruled();
    return decision;
  }

 private:
  using Finding = std::optional<Decision>;

  // ---- The flags against the data

  [[nodiscard]] Finding judge_flags() const {
    if (has_started(me_)) return {};
    if (me_.is_forced) {
      if (!self_.was_forced || is_alone(me_)) return {};
      return objection(
          Verdict::refuse,
          "--force-new-cluster was already set at the last start, and the cluster has other "
          "members now. Start without the flag. If those members are lost for good too, delete " +
              self_.data_dir + "/member/forced and start with the flag again");
    }
    if (self_.data == Data::unused && is_lone(me_) && self_.expected > 1) return discard();
    const Member* const stored = me_.find(me_.member);
    if (stored == nullptr || stored->name == me_.name) return {};
    for (const Member& other : me_.members) {
      if (other.name != me_.name || other.peer_urls != url_texts(me_.peer_urls)) continue;
      return objection(Verdict::refuse,
                       "data directory " + self_.data_dir + " belongs to member " +
                           to_hex(me_.member) + " (" + stored->name +
                           "), but --name and --initial-advertise-peer-urls are those of member " +
                           to_hex(other.id) + " (" + other.name +
                           "). Use that member's own directory. If it is lost, " + how_to_join());
    }
    return {};
  }

  // ---- Is this machine the member whose id it has?

  [[nodiscard]] Finding judge_identity() const {
    if (needs_no_vote(me_)) return {};
    if (self_.data == Data::restored && has_run(me_.member, survey_)) return refuse_restored();
    const Member* const listed = newest_list().find(me_.member);
    if (listed == nullptr) return {};
    const auto is_there = [&](const Running& each) {
      return std::ranges::count(listed->peer_urls, each.heard_at) > 0;
    };
    const std::string origin =
        "data directory " + self_.data_dir + " is that of member " + described(*listed);
    for (const Running* twin : others_) {
      if (twin->cluster != me_.cluster || twin->member != me_.member || !is_there(*twin)) continue;
      if (has_started(me_) && !has_started(*twin)) continue;
      if (was_forced_from(me_, *twin) && !works(*twin, survey_)) continue;
      return objection(Verdict::refuse,
                       origin + ", which is running. If this machine is a clone, " + how_to_join());
    }
    const bool is_reached = std::ranges::any_of(survey_.running, [&](const Running& each) {
      return each.process == me_.process && is_there(each);
    });
    if (has_started(me_) || is_reached) return {};
    if (!has_other_name(me_, *listed) || !has_other_urls(me_, *listed)) return {};
    return objection(
        Verdict::yield,
        origin + ", but this machine has another name and another peer URL. If it " +
            "is a clone, " + how_to_join() + ". If the member has moved here, run " +
            update_command(me_.member, me_.peer_urls) +
            ". If the others are no majority, first start with --name=" + listed->name);
  }

  // The word of one member is not enough: a forced member has removed all others.
  [[nodiscard]] Finding judge_removal() const {
    if (needs_no_vote(me_)) return {};
    const auto tells = [&](const Running* other) {
      return claims_removal(*other) && !self_.overruled.contains(other->member);
    };
    const bool is_told =
        (self_.is_rejected && self_.overruled.empty()) || std::ranges::any_of(others_, tells);
    if (!is_told || does_own_group_work()) return {};
    const bool can_begin_anew = me_.members.empty() && !me_.join.empty() && !has_started(me_);
    return can_begin_anew ? discard() : Decision{.verdict = Verdict::removed};
  }

  [[nodiscard]] bool claims_removal(const Running& other) const {
    return other.cluster == me_.cluster && !is_stranger(other) && has_removed(other, me_.member);
  }

  // Their word stays void while this member's group lacks a majority, as it does during a restart.
  [[nodiscard]] std::set<MemberId> overruled() const {
    std::set<MemberId> all = self_.overruled;
    for (const Running* other : others_) {
      if (needs_no_vote(*other) && claims_removal(*other) && does_own_group_work()) {
        all.insert(other->member);
      }
    }
    return all;
  }

  // ---- Other groups

  [[nodiscard]] Finding judge_working_rivals() const {
    for (const Running* rival : others_) {
      if (!is_rival(*rival) || !works(*rival, survey_) || is_left_behind(*rival)) continue;
      if (!must_give_way(*rival)) continue;
      const bool is_joinable = !me_.join.empty() && fits_token(*rival, self_.token);
      if (self_.data == Data::unused && is_lone(me_) && !has_started(me_) && is_joinable) {
        return discard();
      }
      // A follower notices the loss of its leader only after an election timeout. And the members
      // of a cluster may be restored one after the other.
      const bool is_final =
          rival->cluster == ClusterId{} || has_majority(*rival, survey_, has_started);
      const bool may_wait = !has_started(me_) && (!is_final || !needs_no_vote(me_));
      return objection(may_wait ? Verdict::yield : Verdict::refuse, why_not_beside(*rival));
    }
    return {};
  }

  // After `member remove m4`, m4 still lists all four members and names m1 as its leader, until it
  // learns of the removal. Unlike the majority that a forced member has removed, it has no leader
  // or no majority outside this member's group.
  [[nodiscard]] bool is_left_behind(const Running& other) const {
    if (!has_started(me_) || other.cluster != me_.cluster || !has_removed(me_, other.member)) {
      return false;
    }
    const auto is_outside = [&](const Running& each) { return me_.find(each.member) == nullptr; };
    return me_.find(other.leader) != nullptr || !has_majority(other, survey_, is_outside);
  }

  [[nodiscard]] bool must_give_way(const Running& rival) const {
    if (!has_started(me_) && needs_no_vote(me_) && (me_.is_forced || is_lone(me_))) return true;
    if (is_lone(rival) && !is_lone(me_)) return false;
    if (me_.phase != Phase::serving && !does_own_group_work()) return true;
    // Stopping a working cluster takes more evidence than an equal name.
    const bool is_certain = is_same_deployment(rival) || (is_lone(me_) && !is_lone(rival));
    return is_certain && outranks(rival, me_);
  }

  [[nodiscard]] std::string why_not_beside(const Running& rival) const {
    if (me_.is_forced) {
      return "--force-new-cluster is refused: --join leads to " + introduced(rival) +
             ", which works. Start without the flag. If that cluster has removed this member, " +
             how_to_join();
    }
    if (self_.data == Data::restored) {
      return "this member was restored from a snapshot, but " + introduced(rival) +
             ", serves without it. To go back to the snapshot: stop all members, and restore the " +
             "first one or all together. To keep the data of the others: " + how_to_join();
    }
    // The rival may be an empty server whose --join was forgotten.
    const char* const to_keep_own =
        is_lone(rival) ? "To keep the data of this machine, stop that server, start this one, and "
                         "then give that server --join. "
                       : "";
    return "this member would be a second cluster: " + introduced(rival) + ", serves without it. " +
           to_keep_own + "To give up the data of this machine and become a member there, " +
           how_to_join() + ". To keep two clusters, give each its own --join";
  }

  // ---- A member that needs no vote

  [[nodiscard]] Finding judge_going_alone() const {
    if (has_started(me_) || !needs_no_vote(me_)) return {};
    Finding found;
    for (const Running* rival : others_) {
      if (!is_rival(*rival) || rival->phase == Phase::yielding) continue;
      if (!needs_no_vote(*rival)) {
        if (me_.is_forced || !is_lone(me_) || me_.join.empty()) continue;
        return objection(Verdict::yield,
                         "--join leads to " + introduced(*rival) +
                             ", which has data, but no leader now. Start its other members, or " +
                             "stop it if the data of this machine is the one to keep");
      }
      const std::string reason = introduced(*rival) + ", is starting as a cluster of one too";
      if (has_started(*rival) || starts_before(*rival, me_)) {
        return Decision{.verdict = Verdict::yield, .reason = reason};
      }
      found = Decision{.verdict = Verdict::wait, .reason = reason};
    }
    if (!found && is_unsure() && !survey_.has_heard_all) {
      std::vector<Silence> silent = survey_.silent;
      std::erase_if(silent, [&](const Silence& each) {  // this member's own former peer URLs
        return std::ranges::count(me_.members[0].peer_urls, each.address) > 0;
      });
      found = objection(
          Verdict::wait,
          "this machine holds a cluster of one, but has --join, and has no response from " +
              described(silent) +
              ". Its cluster may run there. Start those machines, or take them out of --join");
    }
    if (!found && me_.phase == Phase::yielding) return Decision{.verdict = Verdict::wait};
    return found;
  }

  // True if nothing shows that --join was meant for the cluster of one in this data directory.
  [[nodiscard]] bool is_unsure() const {
    if (has_started(me_) || me_.is_forced || !is_lone(me_) || me_.join.empty()) return false;
    return self_.data != Data::used || !has_url(me_.members[0], me_.peer_urls) ||
           std::ranges::count(survey_.listed, me_.peer_urls.at(0)) == 0;
  }

  // ---- What else the operator should know

  [[nodiscard]] Decision remarks() const {
    const bool lacks_leader = has_started(me_) && me_.leader == MemberId{};
    const Member* const listed = newest_list().find(me_.member);
    if (lacks_leader && !is_alone(me_) && listed != nullptr && has_other_urls(me_, *listed)) {
      return objection(Verdict::wait, "no leader reaches this member: its cluster knows it as " +
                                          described(*listed) + ". If it has moved here, run " +
                                          update_command(me_.member, me_.peer_urls));
    }
    for (const Running* other : others_) {
      const bool is_foreign = !are_one_group(me_, *other) && other->cluster != ClusterId{};
      if (!is_foreign || !works(*other, survey_)) continue;
      return objection(Verdict::start,
                       introduced(*other) + ", serves a cluster without this member. If it is a " +
                           "copy of this cluster, stop it. Otherwise take it out of --join");
    }
    if (!lacks_leader) return {};
    if (me_.members.empty() && listed != nullptr) {
      return objection(Verdict::wait, "no leader has reached this member, " + described(*listed) +
                                          ". Check that the others can connect to that peer URL");
    }
    if (2 * empty_voters() >= me_.voters() && !me_.members.empty()) {
      return objection(Verdict::wait,
                       "this member has no leader, and too many of the other voters have no data. "
                       "Start one member with data once with --force-new-cluster; the machines "
                       "without data then join it");
    }
    std::string reason = "this member has no leader";
    if (!survey_.silent.empty()) reason += "; no response from " + described(survey_.silent);
    return {.verdict = Verdict::wait, .reason = std::move(reason)};
  }

  // ---- Small questions

  // The voters at whose peer URLs a machine without data waits.
  [[nodiscard]] std::size_t empty_voters() const {
    return static_cast<std::size_t>(std::ranges::count_if(me_.members, [&](const Member& member) {
      return !member.is_learner && std::ranges::any_of(survey_.waiting, [&](const Waiting& each) {
        return !each.promise && has_url(member, each.machine.peer_urls);
      });
    }));
  }

  [[nodiscard]] bool is_stranger(const Running& other) const {
    if (is_lone(me_)) {
      return !fits_token(other, self_.token == kDefaultToken ? me_.cluster_name : self_.token);
    }
    return !me_.cluster_name.empty() && !other.cluster_name.empty() &&
           me_.cluster_name != other.cluster_name;
  }

  [[nodiscard]] bool is_same_deployment(const Running& other) const {
    return other.cluster == me_.cluster || (!me_.join.empty() && other.join == me_.join);
  }

  [[nodiscard]] bool is_rival(const Running& other) const {
    if (is_unsure()) return true;
    // A twin that is its own majority is a second cluster. judge_identity() deals with any other.
    const bool is_twin =
        other.cluster == me_.cluster && other.member == me_.member && other.voters() != 1;
    if (!needs_no_vote(me_) && (is_twin || are_one_group(me_, other))) return false;
    if (has_started(me_) && are_one_group(me_, other)) return false;
    if (is_stranger(other) && !(me_.is_forced && are_one_group(me_, other))) return false;
    if (is_same_deployment(other) || (is_lone(me_) && !me_.is_forced)) return true;
    const bool has_same_name = !me_.cluster_name.empty() && me_.cluster_name != kDefaultToken &&
                               me_.cluster_name == other.cluster_name;
    return has_same_name || std::ranges::any_of(other.members, [&](const Member& each) {
             return each.name == me_.name && has_url(each, me_.peer_urls);
           });
  }

  // Members that have only started do not count. They may all be old disks that have come back.
  [[nodiscard]] bool does_own_group_work() const {
    const auto serves = [](const Running& each) { return each.phase == Phase::serving; };
    if (me_.phase == Phase::serving && me_.leader != MemberId{}) {
      const bool has_left = std::ranges::any_of(others_, [&](const Running* other) {
        return other->member == me_.leader && other->cluster == me_.cluster &&
               !are_one_group(me_, *other) && other->member != me_.member;
      });
      if (!has_left) return true;
    }
    return !needs_no_vote(me_) && has_majority(me_, survey_, serves);
  }

  // The leader knows of a change of address that this member has missed.
  [[nodiscard]] const Running& newest_list() const {
    const Running* newest = &me_;
    for (const Running* other : others_) {
      if (!are_one_group(me_, *other) || other->find(me_.member) == nullptr) continue;
      const bool is_better = newest == &me_ ? me_.leader == MemberId{} && works(*other, survey_)
                                            : other->leads > newest->leads;
      if (is_better) newest = other;
    }
    return *newest;
  }

  [[nodiscard]] std::string how_to_join() const {
    return "move " + self_.data_dir + " away, and start " +
           (me_.join.empty() ? "with --join, which names a client URL of the others" : "again");
  }

  [[nodiscard]] Decision discard() const {
    return {.verdict = Verdict::discard,
            .reason = "data directory " + self_.data_dir + " has never stored anything"};
  }

  [[nodiscard]] Decision refuse_restored() const {
    return objection(Verdict::refuse,
                     "this member was restored from a snapshot, but other members still run the "
                     "cluster from before. To go back to the snapshot: stop all members, and "
                     "restore all from the same snapshot. To keep the data of the others: " +
                         how_to_join());
  }

  const Self& self_;
  const Running& me_;
  const Survey& survey_;
  std::vector<const Running*> others_;
};

}  // namespace

Decision decide(const Self& self, const Survey& survey) {
  if (self.data == Data::none) return choose_cluster(self, survey);
  if (self.data == Data::listed) return judge_listed(self, survey);
  return Judge{self, survey}.decide();
}

bool must_ask_first(const Self& self) {
  const Running& me = self.report;
  if (me.join.empty() && whom_to_ask(self).empty()) return false;
  return needs_no_vote(me) || self.data == Data::restored || me.members.empty() ||
         differs_from_data(me);
}

// A forced member does not ask its former peers: it may be a copy that shall run beside them.
std::vector<Url> whom_to_ask(const Self& self) {
  const Running& me = self.report;
  std::vector<Url> urls;
  if (me.is_forced) return urls;
  const bool is_new = self.data == Data::listed || self.data == Data::restored;
  if (is_new || me.members.empty()) urls = self.listed;
  const bool has_doubt = is_new || self.is_rejected || differs_from_data(me);
  if (!is_alone(me) && (has_doubt || !me.join.empty())) add_peer_urls(me.members, urls);
  return urls;
}

bool fits_token(const Running& member, std::string_view token) {
  token = trimmed(token);  // as the stored name is
  return token.empty() || token == kDefaultToken || member.cluster_name.empty() ||
         member.cluster_name == token;
}

bool works(const Running& member, const Survey& survey) {
  if (member.detail == Detail::all) return member.leader != MemberId{};
  return member.cluster == ClusterId{} || has_majority(member, survey, has_started);
}

bool has_run(MemberId id, const Survey& survey) {
  return std::ranges::any_of(survey.running, [&](const Running& each) {
    const Member* const member = each.find(id);
    return member != nullptr && !member->client_urls.empty();
  });
}

}  // namespace quorate::bootstrap
