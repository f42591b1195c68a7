#include "ctl/v3/members/replace_plan.h"

#include <algorithm>
#include <optional>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "common/small_quota.h"
#include "common/text/shell_word.h"
#include "ctl/shell/text/member_name.h"

namespace quorate::ctl::v3 {
namespace {

using StepKind = ReplaceStep::Kind;
using SeenMembers = std::vector<SeenMember>;

constexpr std::chrono::hours kOldVoterUptime{24};

bool fits_new(const SeenMember& member, const Replacement& wish) {
  if (wish.new_urls.empty()) return member.name == wish.new_name;
  return member.peer_urls == wish.new_urls && (member.name.empty() || member.name == wish.new_name);
}

// True if the new member cannot be in the cluster beside this one.
bool is_in_the_way(const SeenMember& member, const Replacement& wish) {
  const auto is_wanted = [&](const std::string& url) {
    return std::ranges::binary_search(wish.new_urls, url);
  };
  return member.name == wish.new_name || std::ranges::any_of(member.peer_urls, is_wanted);
}

// Null if the old member is gone. In `replace m3 m3`, one member may fit both descriptions. It is
// the old one only if it is an unreachable voter, or a second run would replace the new member
// again.
Result<const SeenMember*> find_old(const SeenMembers& members, const Replacement& wish) {
  std::vector<NamedMember> named;
  for (const SeenMember& member : members) {
    const bool is_new = fits_new(member, wish) && (!member.is_unreachable || member.is_learner);
    named.push_back({member.id, is_new ? std::string{} : member.name});
  }
  const auto id = find_member(wish.old_word, named);
  if (!id) return id.error();
  const SeenMember* const nobody = nullptr;
  return *id ? &*std::ranges::find(members, **id, &SeenMember::id) : nobody;
}

// Null if the new member has not been added.
Result<const SeenMember*> find_new(const SeenMembers& members, const Replacement& wish,
                                   const SeenMember* old) {
  const SeenMember* found = nullptr;
  for (const SeenMember& member : members) {
    if (&member == old || !is_in_the_way(member, wish)) continue;
    if (found != nullptr || !fits_new(member, wish)) {
      return Error{Code::invalid_argument,
                   fmt::format("the member {} at {} already has the name or a peer URL of the new "
                               "member; choose another, or remove that member first",
                               label_of(member), fmt::join(member.peer_urls, ","))};
    }
    found = &member;
  }
  return found;
}

ReplaceStep retire(const SeenMembers& members, const SeenMember& old, std::string why) {
  if (old.is_learner) return {StepKind::remove, old, "It is a learner, and has no vote to lose."};
  std::vector<const SeenMember*> present;
  std::vector<std::string> absent;
  for (const SeenMember& member : members) {
    if (member.is_learner || member.id == old.id) continue;
    if (member.responds) {
      present.push_back(&member);
    } else {
      absent.push_back(label_of(member));
    }
  }
  if (present.empty() && absent.empty()) {
    return {StepKind::unsafe, old,
            fmt::format("{} is the only voter, so it must run until the new member votes; give "
                        "the new member another name and other peer URLs",
                        label_of(old))};
  }
  if (present.size() <= absent.size()) {
    return {StepKind::unsafe, old,
            fmt::format("without {}, too few voters would respond; first start or replace {}. If "
                        "they run, add their client URLs to --endpoints",
                        label_of(old), fmt::join(absent, ", "))};
  }
  // A voter may respond although it has no leader, or is stalled.
  const auto helping =
      static_cast<std::size_t>(std::ranges::count_if(present, &SeenMember::has_caught_up));
  if (!old.is_unreachable && 2 * helping <= present.size() + absent.size()) {
    return {StepKind::await_catch_up,
            **std::ranges::find(present, false, &SeenMember::has_caught_up)};
  }
  if (!old.leads) return {StepKind::remove, old, std::move(why)};
  const auto heir = std::ranges::find_if(present, &SeenMember::has_caught_up);
  if (heir == present.end()) return {StepKind::await_catch_up, *present.front()};
  return {StepKind::move_leader, **heir};
}

std::optional<ReplaceStep> quota_refusal(const SeenMembers& members, const SeenMember* fresh) {
  if (fresh == nullptr || !fresh->is_learner) return std::nullopt;
  const auto leader = std::ranges::find_if(members, &SeenMember::leads);
  if (leader == members.end() || leader->quota_bytes == 0) return std::nullopt;
  // The learner may not have all the data yet.
  const std::int64_t data_bytes = std::max(leader->used_bytes, fresh->used_bytes);
  if (!is_quota_too_small(data_bytes, fresh->quota_bytes, leader->quota_bytes)) {
    return std::nullopt;
  }
  return ReplaceStep{
      StepKind::lacks_quota, *fresh,
      fmt::format("the data exceeds the quota of {}, so as a voter it would stop all writes. "
                  "Restart it with --quota-backend-bytes={}, as the leader has, and run this "
                  "command again",
                  label_of(*fresh), leader->quota_bytes)};
}

ReplaceStep advance(const SeenMember* fresh, const Replacement& wish) {
  if (fresh == nullptr) return {wish.new_urls.empty() ? StepKind::await_join : StepKind::add};
  if (fresh->name.empty()) return {StepKind::await_start, *fresh};
  if (fresh->is_learner) return {StepKind::promote, *fresh};
  return {fresh->has_caught_up ? StepKind::done : StepKind::await_catch_up, *fresh};
}

}  // namespace

Result<ReplaceStep> next_step(const SeenMembers& members, const Replacement& wish) {
  const auto found_old = find_old(members, wish);
  if (!found_old) return found_old.error();
  const SeenMember* const old = *found_old;
  const auto fresh = find_new(members, wish, old);
  if (!fresh) return fresh.error();
  if (auto refusal = quota_refusal(members, *fresh)) return std::move(*refusal);
  ReplaceStep step = advance(*fresh, wish);
  if (old == nullptr) return step;
  if (old->is_learner || old->is_unreachable) {
    return retire(members, *old, "The leader cannot reach it, so it only raises the quorum.");
  }
  if (step.kind == StepKind::done) return retire(members, *old, "The new member has taken over.");
  if (*fresh == nullptr && is_in_the_way(*old, wish)) {
    return retire(members, *old, "The new member needs its name or its address.");
  }
  return step;
}

// The operator may start the new machine first, and the leader may promote it before the command
// runs. That leaves an even number of voters, such as 3 + 1, and the new one has not run for long.
Status check_first_run(const SeenMembers& members, const Replacement& wish) {
  const auto old = find_old(members, wish);
  if (!old) return old.error();
  const auto found = find_new(members, wish, *old);
  if (!found) return found.error();
  const SeenMember* const fresh = *found;
  if (fresh == nullptr || fresh->is_learner || fresh->name.empty()) return {};
  if (*old == nullptr) {
    return Error{
        Code::invalid_argument,
        fmt::format("{} is both the old and the new member, and it is still reachable; nothing was "
                    "changed. To replace it, stop it first or give its ID as OLD",
                    label_of(*fresh))};
  }
  const bool is_even = std::ranges::count(members, false, &SeenMember::is_learner) % 2 == 0;
  if (is_even && fresh->uptime < kOldVoterUptime) return {};
  return Error{
      Code::invalid_argument,
      fmt::format("{} votes already, and {}; nothing was changed. Name a new member, or "
                  "run `quoratectl member remove {:x}` to continue without {}",
                  label_of(*fresh),
                  is_even ? "has run for more than a day" : "an even number of voters would remain",
                  (*old)->id, label_of(**old))};
}

std::string label_of(const SeenMember& member) {
  if (member.name.empty()) return fmt::format("{:x}", member.id);
  return fmt::format("{} ({:x})", shell_word(member.name), member.id);
}

}  // namespace quorate::ctl::v3
