#include "server/bootstrap/decision/rules.h"

#include <algorithm>
#include <array>

#include "common/ensure.h"
#include "server/bootstrap/decision/reasons.h"

namespace quorate::bootstrap {
namespace {

using Data = Self::Data;
constexpr auto kMistake = Rule::Cause::mistake;

// ---- What this machine is

bool is_anything(const Me& /*me*/) {
  return true;
}

bool is_empty(const Me& me) {
  return me.data == Data::none;
}

bool is_initial(const Me& me) {
  return me.data == Data::listed;
}

bool is_unused(const Me& me) {
  return me.is_starting() && me.is_single() && me.data == Data::unused;
}

// One member's word is not enough against a working group: a forced member has removed all others.
bool is_removed(const Me& me) {
  return !me.stands_alone() && me.is_told_removed && !me.group_works;
}

// It will be a majority by itself, so it claims the cluster before it starts (decision.h).
bool is_claimant(const Me& me) {
  return me.is_starting() && me.needs_no_vote();
}

bool lacks_leader(const Me& me) {
  return !me.is_starting() && !me.has_leader;
}

// ---- What it finds

// A machine that yields may never start.
template <Kind... kinds>
bool finds_a(const Me& /*me*/, const Other& it) {
  return ((it.kind == kinds) || ...) && !it.is_yielding();
}

// A running member does not exit for a copy that has not started, nor a forced copy for an original
// without a leader.
bool finds_original(const Me& me, const Other& it) {
  return it.kind == Kind::twin && it.has_my_url && (me.is_starting() || !it.is_starting()) &&
         (it.works || !it.is_my_original);
}

bool finds_unknown_at_work(const Me& /*me*/, const Other& it) {
  return it.kind == Kind::unknown && it.works;
}

// A working rival to which this machine must give way.
bool finds_winner(const Me& me, const Other& it) {
  if (it.kind != Kind::rival || !it.works) return false;
  if (it.is_left_behind && (!me.is_starting() || me.is_sole_voter())) return false;
  if (me.is_starting() && (me.is_forced || me.is_single())) return true;
  if (it.is_single() && !me.is_single()) return false;  // it may be empty, with --join forgotten
  if (!me.has_served() && !me.group_works) return true;
  return it.has_served() && it.outranks_me;  // before it serves, it may still give way itself
}

// Another member that needs no vote. A single server is no match for a voter with learners.
bool finds_claimant(const Me& me, const Other& it) {
  const auto is_above = [](const Standing& a, const Standing& b) {
    return a.is_sole_voter() && b.is_single() && !b.is_forced;
  };
  return finds_a<Kind::rival>(me, it) && it.needs_no_vote() && !is_above(me, it) &&
         !is_above(it, me);
}

// clang-format off
constexpr std::array kRules{
    // ---- No data, and --join or --bootstrap-expect
    Rule{"several-clusters", is_empty, finds_a<Kind::rival>,
         Action::wait, reasons::several_clusters, kMistake},
    Rule{"join", is_empty, finds_a<Kind::own, Kind::unknown>,
         Action::join},
    Rule{"wrong-cluster", is_empty, finds_a<Kind::stranger>,
         Action::wait, reasons::wrong_cluster, kMistake},
    Rule{"no-cluster", is_empty, nullptr,
         Action::wait},

    // ---- No data, and --initial-cluster
    Rule{"lost-data", [](const Me& me) { return is_initial(me) && me.has_run; }, nullptr,
         Action::refuse, reasons::lost_data, kMistake},
    // Empty members would elect a leader while a restored one loads its data.
    Rule{"restore-loading", is_initial, [](const Me&, const Other& it) { return it.is_loading; },
         Action::wait, reasons::restore_loading},
    Rule{"initial-member", is_initial, nullptr,
         Action::start},

    // ---- The flags against the data
    Rule{"forced-twice",
         [](const Me& me) { return me.is_forced && me.was_forced && me.shape > Shape::last; },
         nullptr,
         Action::refuse, reasons::forced_twice, kMistake},
    Rule{"unused-bootstrap",
         [](const Me& me) { return is_unused(me) && !me.is_forced && me.expects_others; },
         nullptr,
         Action::discard, reasons::unused},
    Rule{"wrong-directory",
         [](const Me& me) { return me.is_starting() && !me.is_forced && me.has_flags_of_peer; },
         nullptr,
         Action::refuse, reasons::wrong_directory, kMistake},

    // ---- Is this machine the member whose id it has?
    Rule{"partial-restore",
         [](const Me& me) { return !me.stands_alone() && me.data == Data::restored && me.has_run; },
         nullptr,
         Action::refuse, reasons::partial_restore, kMistake},
    Rule{"clone", is_anything, finds_original,
         Action::refuse, reasons::clone, kMistake},
    Rule{"moved",
         [](const Me& me) {
           return me.is_starting() && !me.stands_alone() && me.has_other_name &&
                  me.has_other_urls && !me.is_reached;
         },
         nullptr,
         Action::yield, reasons::moved, kMistake},
    Rule{"removed-empty",
         [](const Me& me) {
           return is_removed(me) && me.is_starting() && !me.has_members && me.has_join;
         },
         nullptr,
         Action::discard, reasons::unused},
    Rule{"removed", is_removed, nullptr,
         Action::removed, reasons::removed},
    Rule{"stale-voter", [](const Me& me) { return me.is_starting() && me.is_sole_voter(); },
         [](const Me&, const Other& it) { return it.kind == Kind::own && it.knows_more_voters; },
         Action::refuse, reasons::stale_voter, kMistake},

    // ---- Another group works
    Rule{"unused-join", [](const Me& me) { return is_unused(me) && me.has_join; },
         [](const Me& me, const Other& it) {
           return it.fits_token && (finds_winner(me, it) || finds_unknown_at_work(me, it));
         },
         Action::discard, reasons::unused},
    Rule{"unknown-cluster", [](const Me& me) { return me.needs_no_vote() && !me.has_served(); },
         finds_unknown_at_work,
         Action::refuse, reasons::unknown_cluster, kMistake},
    Rule{"split-brain", is_anything,
         [](const Me& me, const Other& it) {
           return finds_winner(me, it) &&
                  (!me.is_starting() || (me.needs_no_vote() && it.has_majority));
         },
         Action::refuse, reasons::split_brain, kMistake},
    // A follower notices the loss of its leader only after an election timeout. And the members of
    // a cluster may be restored one after the other.
    Rule{"rival-has-leader", is_anything, finds_winner,
         Action::yield, reasons::rival_has_leader, kMistake},

    // ---- This member needs no vote
    Rule{"rival-has-data",
         [](const Me& me) {
           return me.is_starting() && me.is_single() && !me.is_forced && me.has_join;
         },
         [](const Me& me, const Other& it) {
           return finds_a<Kind::rival, Kind::unknown>(me, it) && !it.stands_alone();
         },
         Action::yield, reasons::rival_has_data, kMistake},
    Rule{"rival-goes-first", is_claimant,
         [](const Me& me, const Other& it) {
           return finds_claimant(me, it) && (!it.is_starting() || it.starts_before_me);
         },
         Action::yield, reasons::rival_claims},
    Rule{"rival-must-yield", is_claimant, finds_claimant,
         Action::wait, reasons::rival_claims},
    Rule{"join-unreachable", [](const Me& me) { return me.is_unsure && !me.has_heard_all; },
         nullptr,
         Action::wait, reasons::join_unreachable, kMistake},
    // A rival may have started on seeing this member yield.
    Rule{"claim-again", [](const Me& me) { return is_claimant(me) && me.is_yielding(); }, nullptr,
         Action::wait},

    // ---- The member runs. What should the operator know?
    Rule{"wrong-peer-url",
         [](const Me& me) { return lacks_leader(me) && !me.stands_alone() && me.has_other_urls; },
         nullptr,
         Action::wait, reasons::wrong_peer_url, kMistake},
    Rule{"other-cluster", is_anything,
         [](const Me&, const Other& it) { return it.kind != Kind::own && it.works; },
         Action::start, reasons::other_cluster, kMistake},
    Rule{"never-reached",
         [](const Me& me) { return lacks_leader(me) && !me.has_members && me.is_listed; },
         nullptr,
         Action::wait, reasons::never_reached, kMistake},
    Rule{"empty-voters", [](const Me& me) { return lacks_leader(me) && me.has_empty_voters; },
         nullptr,
         Action::wait, reasons::empty_voters, kMistake},
    Rule{"no-leader", lacks_leader, nullptr,
         Action::wait, reasons::no_leader},
    Rule{"member", is_anything, nullptr,
         Action::start},
};
// clang-format on

}  // namespace

std::span<const Rule> all_rules() {
  return kRules;
}

Match first_match(const Me& me, std::span<const Other> others) {
  Match match;
  for (const Rule& rule : kRules) {
    if (!rule.is(me)) continue;
    const auto fits = [&](const Other& it) { return rule.finds != nullptr && rule.finds(me, it); };
    const auto found = std::ranges::find_if(others, fits);
    if (rule.finds != nullptr && found == others.end()) continue;
    match = {&rule, found == others.end() ? nullptr : &*found};
    break;
  }
  ENSURE(match.rule != nullptr);
  return match;
}

}  // namespace quorate::bootstrap
