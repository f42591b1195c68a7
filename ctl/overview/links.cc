#include "ctl/overview/links.h"

#include <algorithm>
#include <cstdint>
#include <optional>

#include "common/text/hex.h"
#include "ctl/overview/metrics_page.h"
#include "ctl/overview/visit.h"

namespace quorate::ctl::overview {
namespace {

using Reached = std::vector<const Visit*>;

// Null unless the visit has a poll that lists the member.
const quoratepb::MemberView* polled_view(const Visit& visit, std::uint64_t member) {
  if (!visit.poll) return nullptr;
  const auto found = std::ranges::find(visit.poll->members(), member, &quoratepb::MemberView::id);
  return found == visit.poll->members().end() ? nullptr : &*found;
}

std::optional<bool> dial_in_poll(const Visit& visit, std::uint64_t from, std::uint64_t to) {
  const quoratepb::MemberView* const view = polled_view(visit, from);
  if (view == nullptr) return std::nullopt;
  if (std::ranges::count(view->cannot_dial(), to) > 0) return false;
  return std::ranges::count(view->dials(), to) > 0 ? std::optional{true} : std::nullopt;
}

// Each failed dial makes a peer inactive. etcd has no series for a peer that was never active.
std::optional<bool> dial_in_metrics(const Visit& visit, std::uint64_t to) {
  if (visit.metrics().empty()) return std::nullopt;
  return std::ranges::any_of(
      metrics_named(visit.metrics(), "etcd_network_active_peers"),
      [&](const Metric& peer) { return peer.label("Remote") == to_hex(to) && peer.value > 0; });
}

std::optional<bool> best_evidence(const Reached& visits, std::uint64_t from, std::uint64_t to) {
  const auto own = std::ranges::find(visits, from, &Visit::member_id);
  if (own != visits.end()) {
    if (const auto tried = dial_in_poll(**own, from, to)) return tried;
    // It would have tried. A broken link delays its poll, and the streams may not show it yet.
    if ((*own)->overview && !(*own)->poll) return std::nullopt;
  }
  std::optional<bool> stream;
  for (const Visit* visit : visits) {
    if (const auto told = dial_in_poll(*visit, from, to)) stream = *told && stream.value_or(true);
  }
  return stream || own == visits.end() ? stream : dial_in_metrics(**own, to);
}

// The streams of a frozen member stay open for seconds, so only a poll shows that it runs.
void vouch_for(const Reached& visits, MemberState& voter) {
  std::optional<bool> is_fit;
  for (const Visit* visit : visits) {
    const auto has_reached = dial_in_poll(*visit, visit->member_id(), voter.id);
    if (!has_reached) continue;
    const quoratepb::MemberView* const view = polled_view(*visit, voter.id);
    if (!is_fit) voter.is_connected = false;
    if (!*has_reached || view == nullptr) continue;
    is_fit = is_fit.value_or(true) && !view->unfit() && !view->disk_full() && !view->disk_stalled();
    voter.is_connected = true;
  }
  voter.is_vouched_for = is_fit == true;
  voter.is_unfit = is_fit == false;
}

}  // namespace

void add_links(const Reached& visits, std::vector<MemberState>& members) {
  for (MemberState& member : members) {
    if (!member.is_learner && !member.responds) vouch_for(visits, member);
  }
  const auto runs_as_voter = [](const MemberState& member) {
    return !member.is_learner && (member.responds || member.is_vouched_for);
  };
  for (MemberState& from : members) {
    for (const MemberState& to : members) {
      if (from.id == to.id || !runs_as_voter(from) || !runs_as_voter(to)) continue;
      if (const auto works = best_evidence(visits, from.id, to.id)) from.dials[to.id] = *works;
    }
  }
}

}  // namespace quorate::ctl::overview
