// Looks at the cluster, takes the step that replace_plan.h chooses, and looks again.
#include "ctl/v3/members/replace_command.h"

#include <algorithm>
#include <chrono>
#include <map>
#include <optional>
#include <ostream>
#include <set>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "common/client/errors.h"
#include "common/text/comma_list.h"
#include "common/text/shell_word.h"
#include "common/text/url.h"
#include "ctl/shell/text/go_number.h"
#include "ctl/shell/typed_values.h"
#include "ctl/v3/client_command.h"
#include "ctl/v3/members/adding.h"
#include "ctl/v3/members/contacts.h"
#include "ctl/v3/members/replace_note.h"
#include "ctl/v3/members/replace_plan.h"
#include "ctl/v3/rounded_id.h"

namespace quorate::ctl::v3 {
namespace {

constexpr std::chrono::milliseconds kLookInterval{500};
// One lost response is no reason to remove a member, or to give up.
constexpr int kLooksToBelieve = 4;
// A machine that joins is at first a learner without a name, like one that was never started.
constexpr int kLooksToStart = 20;
// A leader needs some seconds to count a dead member as unreachable, and may have to be elected
// first.
constexpr std::chrono::seconds kUndecidedMax{10};
// etcd refuses changes for five seconds after a member has connected, and an election takes time.
constexpr std::chrono::seconds kFailingMax{60};

bool is_lasting_refusal(const Error& error) {
  return error.code == Code::permission_denied || error.code == Code::unimplemented ||
         error.code == Code::invalid_argument || error.code == Code::unauthenticated ||
         is(error, client::kTooManyLearners);
}

class Replacer {
 public:
  Replacer(Context& context, ClientConfig config, Replacement wish)
      : context_{context}, contacts_{context, std::move(config)}, wish_{std::move(wish)} {}

  Outcome<> run();

 private:
  using Kind = ReplaceStep::Kind;

  // These three return true once the replacement is complete.
  Outcome<bool> look_and_step();
  Outcome<bool> take(const ReplaceStep& step);
  Outcome<bool> endure(const std::string& error);

  std::vector<SeenMember> seen_members();
  bool is_undecided(const SeenMember& old);
  Outcome<> check_names(std::vector<SeenMember> members, bool has_old);
  bool is_believed(const ReplaceStep& step);
  void explain(const ReplaceStep& step);
  void explain_join();
  Status change(const ReplaceStep& step, Client& client);
  void say(const std::string& line);

  Context& context_;
  Contacts contacts_;
  Replacement wish_;
  const ReplaceNote note_{wish_};
  const EventLoop::Instant began_ = std::chrono::steady_clock::now();
  bool are_names_checked_ = false;
  bool has_left_note_ = false;
  bool has_shown_start_line_ = false;
  pb::MemberListResponse list_;
  std::optional<std::uint64_t> committed_;  // at the look before
  std::pair<Kind, std::uint64_t> last_step_{};
  int same_steps_ = 0;
  std::map<std::uint64_t, int> nameless_looks_;  // by learner
  std::optional<EventLoop::Instant> failing_since_;
  std::set<std::string> said_;
};

Outcome<> Replacer::run() {
  const Deadline until = context_.has_deadline_flag() ? context_.deadline() : std::nullopt;
  for (;;) {
    const auto is_done = look_and_step();
    if (!is_done) return is_done.error();
    if (*is_done) return {};
    const auto now = std::chrono::steady_clock::now();
    if (until && now >= *until) {
      return Failure{kExitError, "--command-timeout has expired; run the same command to resume"};
    }
    (void)context_.loop().run_until([] { return false; }, now + kLookInterval);
  }
}

std::string names_of(const std::vector<SeenMember>& members) {
  std::vector<std::string> names;
  names.reserve(members.size());
  for (const SeenMember& member : members) {
    names.push_back(label_of(member) + (member.is_unreachable ? " [unreachable]" : ""));
  }
  return fmt::format("{}", fmt::join(names, ", "));
}

Outcome<bool> Replacer::look_and_step() {
  auto list = contacts_.look();
  const bool is_first = list_.members().empty();
  if (!list) return is_first ? Outcome<bool>{list.error()} : endure(list.error().text);
  list_ = std::move(*list);
  const std::vector<SeenMember> members = seen_members();
  const auto step = next_step(members, wish_);
  if (!step) return Failure{kExitError, step.error().message};
  const auto id = parse_uint(wish_.old_word, 16);
  const auto is_old = [&](const SeenMember& member) {
    return member.name == wish_.old_word || (id && member.id == *id);
  };
  const auto old = std::ranges::find_if(members, is_old);
  const bool has_old = old != members.end();
  if (has_old && is_undecided(*old)) return false;
  if (has_old && is_first && old->is_learner && contacts_.is_read_replica(old->id)) {
    return Failure{kExitError,
                   fmt::format("{} is a read replica, and this command would put a voter in its "
                               "place; nothing was changed",
                               label_of(*old)),
                   fmt::format("Start the new machine with --join and --read-replica, and run "
                               "`quoratectl member remove {:x}`.\n",
                               old->id)};
  }
  if (!std::exchange(are_names_checked_, true)) {
    if (const auto checked = check_names(members, has_old); !checked) return checked.error();
  }
  // Once the old member is gone, its name may come to stand for the new one. No member has id 0.
  if (!has_old) wish_.old_word = "00";
  return is_believed(*step) ? take(*step) : false;
}

// True while the leader may not have noticed yet that the old member is dead.
bool Replacer::is_undecided(const SeenMember& old) {
  if (old.responds || old.is_unreachable || old.is_learner) return false;
  if (std::chrono::steady_clock::now() - began_ < kUndecidedMax) {
    say(fmt::format("{} does not respond here. Asking the leader whether it is unreachable.",
                    label_of(old)));
    return true;
  }
  say(
      fmt::format("{}, so {} keeps its vote for now. If it is permanently lost, run `quoratectl "
                  "member remove {:x}`.",
                  contacts_.find(contacts_.best()->status.leader()) != nullptr
                      ? "The leader does not report it as unreachable"
                      : "The leader does not respond here",
                  label_of(old), old.id));
  return false;
}

// Refuses names that look like a mistake, unless an earlier run has begun with the same names.
Outcome<> Replacer::check_names(std::vector<SeenMember> members, bool has_old) {
  for (SeenMember& member : members) {
    if (member.name == wish_.new_name) member.uptime = contacts_.uptime_of(member.id);
  }
  const Status first_run = has_old ? check_first_run(members, wish_) : Status{};
  if (has_old && first_run) return {};
  const auto is_noted = note_.is_there(*contacts_.best()->client, context_.deadline());
  if (!is_noted) return Failure{kExitError, error_text(is_noted.error())};
  const std::string old = shell_word(wish_.old_word);
  const std::string fresh = shell_word(wish_.new_name);
  if (*is_noted) {
    say(has_old ? "An earlier run has begun this replacement."
                : fmt::format("An earlier run has removed {}, so only the steps for {} remain.",
                              old, fresh));
    return {};
  }
  if (has_old) return Failure{kExitError, first_run.error().message};
  std::vector<NamedMember> named;
  named.reserve(members.size());
  for (const SeenMember& member : members) named.push_back({member.id, member.name});
  warn_of_rounded_member(context_, wish_.old_word, named);
  return Failure{kExitError,
                 fmt::format("no member has the name or the ID {}; nothing was changed. The "
                             "members are {}",
                             old, names_of(members)),
                 fmt::format("Check the name. If {} was removed before, and {} is still missing, "
                             "start {} with --join, or use `quoratectl member add`.\n",
                             old, fresh, fresh)};
}

std::vector<SeenMember> Replacer::seen_members() {
  const pb::StatusResponse& newest = contacts_.best()->status;
  const std::uint64_t goal =
      std::exchange(committed_, newest.raftindex()).value_or(newest.raftindex());
  std::vector<SeenMember> members;
  for (const pb::Member& listed : list_.members()) {
    const Contacts::Contact* const contact = contacts_.find(listed.id());
    members.push_back({.id = listed.id(),
                       .name = listed.name(),
                       .peer_urls = {listed.peerurls().begin(), listed.peerurls().end()},
                       .is_learner = listed.islearner(),
                       .responds = contact != nullptr,
                       .leads = listed.id() == newest.leader(),
                       .has_caught_up = contact != nullptr && contact->status.leader() != 0 &&
                                        contact->status.raftappliedindex() >= goal,
                       .is_unreachable = contacts_.is_unreachable(listed.id())});
    std::ranges::sort(members.back().peer_urls);
    if (contact == nullptr) continue;
    members.back().quota_bytes = contact->status.dbsizequota();
    members.back().used_bytes = contact->status.dbsizeinuse();
  }
  return members;
}

bool Replacer::is_believed(const ReplaceStep& step) {
  const std::pair now{step.kind, step.member.id};
  same_steps_ = std::exchange(last_step_, now) == now ? same_steps_ + 1 : 1;
  const bool rests_on_unreachable =
      step.kind == Kind::unsafe || (step.kind == Kind::remove && !step.member.responds);
  return !rests_on_unreachable || same_steps_ >= kLooksToBelieve;
}

Outcome<bool> Replacer::take(const ReplaceStep& step) {
  if (step.kind == Kind::unsafe) return Failure{kExitError, step.why};
  // The note comes before the first word, because the operator may interrupt at any time.
  if (step.kind != Kind::done &&
      (!std::exchange(has_left_note_, true) || step.kind == Kind::remove)) {
    note_.try_to_leave(*contacts_.best()->client, context_.deadline());
  }
  // The next run needs the note, because the leader may promote the restarted learner before it.
  if (step.kind == Kind::lacks_quota) return Failure{kExitError, step.why};
  explain(step);
  if (step.kind == Kind::done) return true;
  const pb::StatusResponse& asked = contacts_.best()->status;
  if (step.kind == Kind::move_leader && asked.header().member_id() != asked.leader()) {
    return endure("the leader does not respond");
  }
  Client& client = *contacts_.best()->client;
  const Status changed = change(step, client);
  if (!changed && is_lasting_refusal(changed.error()) &&
      !client.core().is_auth_retryable(changed.error())) {
    const bool is_full = mentions(changed.error().message, client::kTooManyLearners);
    return Failure{
        kExitError, error_text(changed.error()),
        is_full ? "`quoratectl member list` shows the learner; promote or remove it first.\n" : ""};
  }
  // A learner may take any time to catch up.
  if (changed || step.kind == Kind::promote) failing_since_.reset();
  return changed ? false : endure(error_text(changed.error()));
}

Outcome<bool> Replacer::endure(const std::string& error) {
  const auto now = std::chrono::steady_clock::now();
  if (!failing_since_) failing_since_ = now;
  if (now - *failing_since_ >= kFailingMax) {
    return Failure{kExitError, error, "Run the same command to resume.\n"};
  }
  say("  Not yet: " + error);
  return false;
}

void Replacer::explain(const ReplaceStep& step) {
  const std::string fresh = shell_word(wish_.new_name);
  const std::string member = label_of(step.member);
  switch (step.kind) {
    case Kind::add:
      return say(fmt::format("Adding {} as a learner. It has no vote until it runs.", fresh));
    case Kind::await_join:
      return explain_join();
    case Kind::await_start: {
      const std::string line = fmt::format(
          "Waiting for {} to start. Give it an empty data directory and these settings:", fresh);
      if (said_.contains(line)) return;
      say(line);
      show_start_settings(context_.out(), list_.members(), step.member.id, wish_.new_name,
                          fmt::format("{}", fmt::join(wish_.new_urls, ",")));
      context_.out() << std::endl;
      return;
    }
    case Kind::promote:
      return say(fmt::format("Promoting {} as soon as it has the leader's data.", member));
    case Kind::await_catch_up:
      if (step.member.responds) return say(fmt::format("Waiting for {} to catch up.", member));
      return say(fmt::format("Waiting for {} to respond at its client URL.", member));
    case Kind::move_leader:
      return say(
          fmt::format("Transferring leadership to {}, so that no election is needed.", member));
    case Kind::remove:
      return say(fmt::format("Removing {}. {}", member, step.why));
    case Kind::done:
      return say(fmt::format("Done: {} votes and has caught up.", member));
    case Kind::lacks_quota:
    case Kind::unsafe:
      return;
  }
}

void Replacer::explain_join() {
  const std::string fresh = shell_word(wish_.new_name);
  if (!std::exchange(has_shown_start_line_, true)) {
    const std::string token = contacts_.cluster_token();
    say(fmt::format(
        "Waiting for {0} to join. Start it with its own addresses, an empty data directory and\n"
        "  quorate --name {0} --join {1}{2} \\\n"
        "    --listen-client-urls http://ADDRESS:2379 --listen-peer-urls http://ADDRESS:2380",
        fresh, shell_word(join_commas(contacts_.best()->client->config().endpoints)),
        token.empty() ? "" : " --initial-cluster-token " + shell_word(token)));
    if (token.empty()) say("If the other members have an --initial-cluster-token, add that too.");
  }
  for (const pb::Member& other : list_.members()) {
    if (!other.islearner() || !other.name().empty()) continue;
    // A learner that the leader hears is running. Its snapshot may take any time.
    if (++nameless_looks_[other.id()] < kLooksToStart || !contacts_.is_unreachable(other.id())) {
      continue;
    }
    say(
        fmt::format("The learner {0:x} at {1} has not started yet. If that is the address of {2}, "
                    "wait. Otherwise it may keep {2} out: `quoratectl member remove {0:x}`.",
                    other.id(), fmt::join(other.peerurls(), ","), fresh));
  }
}

Status Replacer::change(const ReplaceStep& step, Client& client) {
  const auto status_of = [](const auto& response) {
    return response ? Status{} : Status{response.error()};
  };
  const Deadline deadline = context_.deadline();
  if (step.kind == Kind::add) {
    pb::MemberAddRequest request;
    for (const std::string& url : wish_.new_urls) request.add_peerurls(url);
    request.set_islearner(true);
    // With the mark, the learner gets its vote even if this command is interrupted.
    return status_of(add_with_mark(client, request, deadline));
  }
  if (step.kind == Kind::promote) {
    pb::MemberPromoteRequest request;
    request.set_id(step.member.id);
    return status_of(client.call(rpc::kMemberPromote, request, deadline));
  }
  if (step.kind == Kind::move_leader) {
    pb::MoveLeaderRequest request;
    request.set_targetid(step.member.id);
    return status_of(client.call(rpc::kMoveLeader, request, deadline));
  }
  if (step.kind != Kind::remove) return {};
  // The old name may soon be the new member's. With a zero in front, the id is nobody's name.
  wish_.old_word = fmt::format("0{:x}", step.member.id);
  pb::MemberRemoveRequest request;
  request.set_id(step.member.id);
  return status_of(client.call(rpc::kMemberRemove, request, deadline));
}

// Each line appears once, however often its step is repeated.
void Replacer::say(const std::string& line) {
  if (said_.insert(line).second) context_.out() << line << std::endl;
}

class MemberReplace final : public ClientCommand {
 public:
  MemberReplace()
      : ClientCommand{{.use = "replace <old name or ID> <new name> [options]",
                       .summary = "Replace a member with a new one, step by step",
                       .description = "Adds the new member, waits until it runs, promotes it and "
                                      "removes the old one, in the order that\n"
                                      "keeps the quorum safe. You may interrupt the command at any "
                                      "time, and run it again to resume.",
                       .examples =
                           "  quoratectl member replace m3 m4 # m4 joins with quorate --join\n"
                           "  quoratectl member replace m3 m4 --peer-urls=http://10.0.0.4:2380",
                       .group = Group::none,
                       .arguments = {cli::Argument::member}}} {
    flags().add("peer-urls", peer_urls_,
                "the new member's peer URLs, comma separated; without them, wait for it to join");
  }

  Outcome<> run(Context& context, const std::vector<std::string>& args) override {
    if (args.size() != 2 || args[0].empty() || args[1].empty()) {
      return bad_args("member replace needs the old member's name or ID, and the new one's name");
    }
    if (args[1].find("://") != std::string::npos) {
      return bad_args(
          "the second argument is the new member's name; give its URL with --peer-urls");
    }
    if (auto usable = check_member_name(args[1]); !usable) return usable;
    Replacement wish{args[0], args[1], {}};
    if (!peer_urls_.empty()) {
      const auto urls = parse_urls(peer_urls_);
      if (!urls) return Failure{kExitError, urls.error().message};
      wish.new_urls = url_texts(*urls);
      std::ranges::sort(wish.new_urls);
    }
    auto config = context.client_config();
    if (!config) return config.error();
    if (context.printer().format() != OutputFormat::simple) {
      return Failure{kExitBadFeature, "member replace prints only text; omit --write-out"};
    }
    return Replacer{context, std::move(*config), std::move(wish)}.run();
  }

 private:
  std::string peer_urls_;
};

}  // namespace

std::unique_ptr<Command> make_member_replace() {
  return std::make_unique<MemberReplace>();
}

}  // namespace quorate::ctl::v3
