#include "server/bootstrap/join/joiner.h"

#include <algorithm>
#include <utility>

#include "common/client/errors.h"
#include "common/ensure.h"
#include "common/text/comma_list.h"
#include "common/text/hex.h"
#include "server/membership/reach.h"

namespace quorate::join {
namespace {

using bootstrap::described;
using bootstrap::Running;
using membership::Member;
using Kind = Step::Kind;

// Each refused MemberAdd is an entry of the cluster's log, and can hold up a promotion.
constexpr std::chrono::seconds kRetryWhenFull{30};

constexpr std::string_view kLostMajority =
    ". If a majority of the members has lost its data, as when one of two was wiped, start a "
    "remaining member once with --force-new-cluster; this machine then joins it";

std::string remove_command(const Member& member) {
  return "`quoratectl member remove " + to_hex(member.id) + "`";
}

bool has_started(const Member& member) {
  return !member.name.empty() || !member.client_urls.empty();
}

const Member* find_in(const MemberList& list, MemberId id) {
  const auto found = std::ranges::find(list.members, id, &Member::id);
  return found == list.members.end() ? nullptr : &*found;
}

std::string why_full(const MemberList& list, const std::set<MemberId>& learners) {
  std::string why = "waiting for its turn: the cluster has reached --max-learners";
  for (const Member& member : list.members) {
    if (!learners.contains(member.id)) continue;
    why +=
        ". If learner " + described(member) + " is permanently lost, run " + remove_command(member);
  }
  return why;
}

// Nothing if the same call may succeed later.
std::optional<std::string> login_advice(const Error& error) {
  if (mentions(error.message, client::kAuthFailed)) {
    return "Check --join-user and its password, or --root-password-file. Spaces in the first line "
           "of --join-password-file are part of the password";
  }
  const bool is_nobody =
      mentions(error.message, client::kUserEmpty) || mentions(error.message, client::kUserNotFound);
  if (error.code != Code::permission_denied && !is_nobody) return {};
  return "Joining requires the root role: set --root-password-file, or --join-user and "
         "--join-password-file, or --join-cert and --join-key";
}

bool is_only_local(const std::vector<std::string>& texts) {
  return std::ranges::all_of(texts, [](const std::string& text) {
    const auto url = Url::parse(text);
    return url && membership::is_local(*url);
  });
}

// Every member must reach every other, so either all are on one machine, or none says localhost.
std::optional<std::string> why_unreachable(const std::vector<std::string>& own_urls,
                                           const MemberList& list) {
  const bool is_local = is_only_local(own_urls);
  for (const Member& member : list.members) {
    if (!has_started(member) || is_only_local(member.peer_urls) == is_local) continue;
    if (is_local) {
      return "member " + described(member) + " could never reach this machine at " +
             join_commas(own_urls) + ". Set --listen-peer-urls to this machine's address";
    }
    return "this machine could never reach member " + described(member) +
           ". Give that member an address of its machine: run `quoratectl member update " +
           to_hex(member.id) + " --peer-urls=URL`, and restart it with --listen-peer-urls=URL";
  }
  return {};
}

Step refuse(std::string reason) {
  return {.kind = Kind::refuse, .reason = std::move(reason)};
}

Step remove(MemberId member, std::string why) {
  return {.kind = Kind::remove, .reason = std::move(why), .member = member};
}

Step enter(ClusterId cluster, MemberId member, Term term = {}) {
  return {.kind = Kind::enter, .cluster = cluster, .member = member, .term = term};
}

}  // namespace

Joiner::Joiner(Machine machine, const Clock& clock)
    : machine_{std::move(machine)},
      clock_{clock},
      begun_at_{clock.now()},
      list_{Error{Code::unavailable, {}}} {
  std::sort(machine_.peer_urls.begin(), machine_.peer_urls.end());
}

// ---- The outcomes of the steps

// If --join names a proxy, only the list of the members leads to their peer ports.
std::vector<Url> Joiner::begin_probe() {
  asked_at_ = clock_.now();
  std::vector<Url> urls;
  if (list_ && choice_.cluster == ClusterId{}) bootstrap::add_peer_urls(list_->members, urls);
  return urls;
}

Step Joiner::asked(bootstrap::Probe probe) {
  choice_ = bootstrap::decide({.report = {.cluster = machine_.cluster},
                               .data = bootstrap::Self::Data::none,
                               .token = machine_.token},
                              probe);
  if (choice_.is_mistake) {
    list_ = Error{Code::unavailable, {}};
    return wait(choice_.reason);
  }
  probe_ = std::move(probe);
  std::erase_if(probe_.running, [&](const Running& each) {
    return each.cluster != choice_.cluster || each.phase == Running::Phase::yielding;
  });
  return {.kind = Kind::list, .cluster = choice_.cluster};
}

Step Joiner::listed(Result<MemberList> list) {
  const bool had_list = list_.has_value();
  list_ = std::move(list);
  if (!list_) {
    const Step step = failed("list the members", list_.error());
    return step.kind == Kind::refuse ? step : without_majority();
  }
  if (auto why = why_unreachable(url_texts(machine_.peer_urls), *list_)) return refuse(*why);
  if (list_->cluster != choice_.cluster) {
    if (!had_list) return {};
    return wait("no member of cluster " + to_hex(list_->cluster) +
                " responds at its peer URL: " + described(probe_.unreachable));
  }
  if (find_in(*list_, own_) == nullptr) own_ = {};
  if (refusal_) return own_ == MemberId{} ? *refusal_ : remove(own_, refusal_->reason);
  if (const Member* const old = namesake()) return judge_namesake(*old);
  const Member* const holder = holder_of_urls(list_->members);
  if (holder == nullptr) return add();
  if (!is_unstarted_self(*holder)) return wait_for_url(*holder);
  return holder->id == own_ ? await_earlier() : judge_unstarted(*holder);
}

Step Joiner::added(const Result<MemberList>& list) {
  ENSURE(list_.has_value());  // only a list leads to the step `add`
  if (!list && mentions(list.error().message, client::kTooManyLearners)) {
    learners_at_refusal_ = counted_learners();
    refused_at_ = clock_.now();
    return wait(learners_at_refusal_.empty() ? "" : why_full(*list_, learners_at_refusal_));
  }
  // After a lost response, the next list shows whether the learner was added.
  if (!list) return failed("add a learner", list.error());
  list_ = list;
  const Member* const self = holder_of_urls(list_->members);
  if (self == nullptr || !is_unstarted_self(*self)) return wait({});
  own_ = self->id;
  added_at_ = clock_.now();
  earlier_.clear();
  for (const Member& member : list_->members) {
    if (!has_started(member) && member.id != own_) earlier_.insert(member.id);
  }
  return namesake() == nullptr ? await_earlier() : Step{};
}

Step Joiner::removed(const Status& status) {
  if (status || status.error().code == Code::not_found) return {};
  return failed("remove a member", status.error());
}

// ---- A new learner

Step Joiner::add() {
  const bool is_still_full = !learners_at_refusal_.empty() &&
                             learners_at_refusal_ == counted_learners() &&
                             clock_.now() < refused_at_ + kRetryWhenFull;
  return is_still_full ? wait(why_full(*list_, learners_at_refusal_)) : Step{.kind = Kind::add};
}

// A member has no name until it runs. So two new machines of one name can both add a learner, and
// the later one must wait to see the name of the earlier one. It does not wait for ever: that
// machine may never start.
Step Joiner::await_earlier() {
  const bool is_any_nameless = std::ranges::any_of(earlier_, [&](MemberId id) {
    const Member* const member = find_in(*list_, id);
    return member != nullptr && !has_started(*member);
  });
  if (is_any_nameless && clock_.now() < added_at_ + machine_.silence_here()) {
    return wait("waiting for a member that was added earlier to start");
  }
  return enter(list_->cluster, own_);
}

// ---- A member of this machine's name

// That this machine cannot reach the old member proves nothing: a partition may lie between the
// two. Only the leader says that a member is unreachable.
Step Joiner::judge_namesake(const Member& old) {
  const membership::Contact* const contact = contact_with(old.id);
  if (is_heard_again(contact) || std::ranges::count(probe_.running, old.id, &Running::member) > 0) {
    return refuse_name(old);
  }
  const std::string has_name = "member " + described(old) + " has this machine's name";
  const std::string if_gone = ". If that member is permanently lost, run " + remove_command(old);
  const bool is_here = &old == holder_of_urls(list_->members);
  if (!is_here && old.id == machine_.name_taken_by) {
    return wait(has_name + ", and was running when this machine first tried to join" + if_gone);
  }
  if (leader() == nullptr) {
    return wait(has_name +
                ", and is removed only if it is unreachable, but the leader cannot confirm that: " +
                "it does not respond at its peer URL, or is etcd" + if_gone);
  }
  const auto needed = is_here ? machine_.silence_here() : machine_.silence_elsewhere();
  if (contact == nullptr || contact->silent < needed) {
    const auto seconds = std::chrono::ceil<std::chrono::seconds>(needed).count();
    return wait(has_name + "; waiting to see whether that member stays unreachable for " +
                std::to_string(seconds) + " s" + if_gone);
  }
  return hindrance_after_removal(old).value_or(remove(old.id, has_name + ", and is unreachable"));
}

// The messages of a machine that was wiped may have been under way for a moment. And a leader
// counts no silence while it is paused, so its first report afterwards dates a message too late.
// Only a member that the leader hears once more after such a report is known to run.
bool Joiner::is_heard_again(const membership::Contact* contact) {
  const auto moment = machine_.silence_here();
  if (contact == nullptr || !contact->is_heard || contact->silent >= moment) return false;
  const Clock::Steady heard_at = asked_at_ - contact->silent;
  if (heard_at <= begun_at_ + moment) return false;
  if (!namesake_reported_at_) namesake_reported_at_ = clock_.now();
  return heard_at > *namesake_reported_at_ + machine_.election_timeout;
}

// A learner that waits for its promotion is no hindrance. It may be waiting for this very removal.
std::optional<Step> Joiner::hindrance_after_removal(const Member& old) const {
  const Member* const holder = holder_of_urls(list_->members);
  if (holder != nullptr && holder != &old) {
    return is_unstarted_self(*holder) ? std::nullopt : std::optional{wait_for_url(*holder)};
  }
  const auto staying = std::ranges::count_if(leader()->members, [&](const Member& each) {
    const membership::Contact* const contact = contact_with(each.id);
    const bool is_passing = each.auto_promote && contact != nullptr && contact->is_heard &&
                            contact->silent < machine_.silence_here();
    return each.is_learner && each.id != old.id && !is_passing &&
           !is_exempt_from_limit(each, leader()->members);
  });
  const bool has_capacity = std::ranges::all_of(probe_.running, [&](const Running& each) {
    return each.detail != Running::Detail::all || std::cmp_less(staying, each.learners_max);
  });
  return has_capacity ? std::nullopt : std::optional{wait(why_full(*list_, counted_learners()))};
}

// A learner that never starts would keep the next machine from joining, so remove it first.
Step Joiner::refuse_name(const Member& other) {
  refusal_ = refuse("member " + described(other) +
                    " is running, so two machines claim one name. Give this machine another " +
                    "--name. To replace that member, run " + remove_command(other));
  refusal_->member = other.id;
  if (own_ != MemberId{}) return remove(own_, refusal_->reason);
  const Member* const holder = holder_of_urls(list_->members);
  if (holder != nullptr && is_unstarted_self(*holder)) {
    refusal_->reason += ". To cancel this machine's join, run " + remove_command(*holder);
  }
  return *refusal_;
}

// ---- A member with this machine's peer URLs that has not published its name

// An operator has added it, or this machine before an interruption. It may even have run, and lost
// its disk before it published its name. The leader then still counts on the entries that it
// acknowledged. An earlier leader cannot commit anything with those entries.
Step Joiner::judge_unstarted(const Member& own) {
  const std::string was_added = "member " + described(own) + " was added for this machine";
  if (bootstrap::has_run(own.id, probe_)) return wait({});
  if (leader() == nullptr) {
    const bool may_be_etcd =
        std::ranges::count(probe_.running, Running::Detail::members, &Running::detail) > 0;
    if (may_be_etcd) return enter(list_->cluster, own.id);  // as etcd itself would
    return wait(was_added + ", but the leader does not respond at its peer URL");
  }
  // The messages of an earlier process need a moment to arrive.
  const membership::Contact* const contact = contact_with(own.id);
  const bool is_quiet = contact != nullptr && contact->silent >= machine_.election_timeout;
  if (!is_quiet || asked_at_ < begun_at_ + machine_.election_timeout) {
    return wait(was_added + "; checking that it has never run");
  }
  const bool may_have_voted = machine_.may_have_founded && !own.is_learner;
  if (!may_have_voted && !contact->has_acknowledged) {
    // A deposed leader may still count the acknowledgements of an earlier process with this id.
    // Begin in the present leader's term, so that the member ignores the deposed leader.
    return enter(list_->cluster, own.id, leader()->leads);
  }
  return remove(own.id, "member " + described(own) + " has run on this machine, and lost its data");
}

// `member add` to a single member costs the majority until the new voter runs. Taking that id is
// safe: of two voters, the other one has every committed entry, and its vote decides.
Step Joiner::without_majority() const {
  std::string why = "cannot list the members: " + list_.error().message;
  if (mentions(list_.error().message, client::kNoLeader) ||
      mentions(list_.error().message, client::kNotCaughtUp)) {
    why += kLostMajority;
  }
  if (probe_.running.empty()) return wait(why);
  const Running& other = probe_.running.front();
  const Member* const own = holder_of_urls(other.members);
  const Member* const voter = other.find(other.member);
  const bool are_two_voters = other.voters() == 2 && own != nullptr && !own->is_learner &&
                              voter != nullptr && !voter->is_learner;
  const bool do_all_agree = std::ranges::all_of(
      probe_.running, [&](const Running& each) { return each.members == other.members; });
  if (are_two_voters && do_all_agree && is_unstarted_self(*own) && other.leads == Term{}) {
    return enter(other.cluster, own->id);
  }
  return wait(why);
}

// ---- Small questions

Step Joiner::wait(std::string why) const {
  return {.pause = machine_.election_timeout / 2, .reason = std::move(why)};
}

Step Joiner::wait_for_url(const Member& holder) const {
  const auto moved = std::ranges::find(probe_.running, holder.id, &Running::member);
  if (moved != probe_.running.end() && !moved->peer_urls.empty()) {
    return wait("member " + described(holder) +
                " has this machine's peer URL, but runs elsewhere. Run " +
                bootstrap::update_command(holder.id, moved->peer_urls));
  }
  return wait("member " + described(holder) +
              " has this machine's peer URL. If this machine is that member, start it with that "
              "member's --name and peer URLs. If that member is permanently lost, run " +
              remove_command(holder));
}

Step Joiner::failed(const std::string& what, const Error& error) const {
  const std::string why = "cannot " + what + ": " + error.message;
  const auto advice = login_advice(error);
  return advice ? refuse(why + ". " + *advice) : wait(why);
}

// A leader that was cut off does not know of its successor, but its term is older than the list's.
const Running* Joiner::leader() const {
  const auto found = std::ranges::find_if(probe_.running, [&](const Running& each) {
    return each.leads != Term{} && each.leads >= list_->term;
  });
  return found == probe_.running.end() ? nullptr : &*found;
}

const membership::Contact* Joiner::contact_with(MemberId member) const {
  if (leader() == nullptr) return nullptr;
  const auto found = leader()->contacts.find(member);
  return found == leader()->contacts.end() ? nullptr : &found->second;
}

// The learners that count for --max-learners. Only a report tells which are read replicas.
std::set<MemberId> Joiner::counted_learners() const {
  std::set<MemberId> ids;
  for (const Member& member : list_->members) {
    const Member* const told = leader() == nullptr ? nullptr : leader()->find(member.id);
    const bool is_exempt = told != nullptr && is_exempt_from_limit(*told, leader()->members);
    if (member.is_learner && !is_exempt) ids.insert(member.id);
  }
  return ids;
}

// Of several members with this machine's name, the one at its address comes first.
const Member* Joiner::namesake() const {
  const Member* const holder = holder_of_urls(list_->members);
  if (holder != nullptr && holder->name == machine_.name) return holder;
  const auto found = std::ranges::find(list_->members, machine_.name, &Member::name);
  return found == list_->members.end() ? nullptr : &*found;
}

const Member* Joiner::holder_of_urls(const std::vector<Member>& members) const {
  const auto found = std::ranges::find_if(members, [&](const Member& member) {
    return std::ranges::any_of(machine_.peer_urls, [&](const Url& url) {
      return std::ranges::count(member.peer_urls, url.text()) > 0;
    });
  });
  return found == members.end() ? nullptr : &*found;
}

bool Joiner::is_unstarted_self(const Member& member) const {
  return !has_started(member) &&
         std::ranges::is_permutation(member.peer_urls, url_texts(machine_.peer_urls));
}

}  // namespace quorate::join
