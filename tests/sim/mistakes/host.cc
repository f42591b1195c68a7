// What a machine does. The steps are those of server/bootstrap/start.cc, join/join.cc and
// server/wiring/tasks/cluster_watch.cc.
#include <algorithm>
#include <utility>

#include "common/client/errors.h"
#include "common/text/hex.h"
#include "tests/sim/mistakes/world.h"

namespace quorate::sim::mistakes {

using namespace std::chrono_literals;
using bootstrap::Action;
using Phase = Running::Phase;
using Kind = join::Step::Kind;

namespace {

// Parsing would take a third of the simulation's time.
const Url& parsed(const std::string& text) {
  static std::map<std::string, Url> known;
  const auto found = known.find(text);
  return (found != known.end() ? found : known.emplace(text, Url::parse(text).value()).first)
      ->second;
}

}  // namespace

bool has_started(const Host& host) {
  return host.process && host.disk.data && host.process->phase >= Phase::started;
}

bool serves(const Host& host) {
  return has_started(host) && host.process->phase == Phase::serving &&
         host.process->leader != MemberId{};
}

void World::advance(Host& host) {
  if (!host.exists || clock_.now() < host.boots_at) return;
  if (!host.process) return boot(host);
  Process& process = *host.process;
  if (clock_.now() < process.due) return;
  if (host.release != Release::current) return;
  if (host.disk.data) return decide(host);
  process.joiner ? join(host) : found(host);
}

void World::boot(Host& host) {
  if (host.is_forced && !host.disk.data) return end(host, "--force-new-cluster needs data");
  Process& process = host.process.emplace(Process{bootstrap::ProcessId{rng_.next()}, clock_.now()});
  const bool is_repair = host.disk.set_aside.has_value();
  if (!host.disk.data && !host.has_join && !is_repair) return found_as_listed(host);
  if (host.release != Release::current) {
    process.phase = Phase::started;
    process.is_cleared = true;
  }
  if (host.disk.data) return;
  bootstrap::Waiting self{.machine = {{}, host.name, {host.url}},
                          .expected = host.expected,
                          .token = token_of(host.team)};
  if (host.expected == 0 || is_repair) {
    process.waiting = self;
    return begin_joining(host);
  }
  if (const auto& saved = host.disk.promise) {
    self.machine.incarnation = saved->machine.incarnation;
    self.promise = saved->promise;
    if (self.machine != saved->machine) return end(host, "its promise has another name or URL");
  }
  process.waiting = process.bootstrapper.emplace(std::move(self), rng_.fork()).report();
}

void World::end(Host& host, const std::string& why) {
  if (host.said != why) trace(host, "ends: " + why);
  if (has_started(host)) check_end(host);
  host.said = why;
  host.process.reset();
  host.boots_at = clock_.now() + std::chrono::seconds{rng_.between(2, 8)};  // by its supervisor
}

// ---- Probes

std::vector<Url> World::join_of(const Host& host) const {
  std::vector<Url> urls;
  if (host.disk.set_aside) bootstrap::add_peer_urls(host.disk.set_aside->members, urls);
  if (!host.has_join) return urls;
  for (const Host& each : hosts_) {
    if (each.exists && each.is_in_join && each.team == host.team) urls.push_back(each.url);
  }
  if (const auto stale = stale_.find(host.team); stale != stale_.end())
    urls.push_back(stale->second);
  return urls;
}

Host* World::at(const std::string& url, const Host& from) {
  const auto found = std::ranges::find(
      hosts_, url, [](const Host& each) -> auto& { return each.url.text(); });
  return found != hosts_.end() && found->process && found->side == from.side ? &*found : nullptr;
}

bootstrap::Self World::self_of(const Host& host) const {
  const Data& data = *host.disk.data;
  const Process& process = *host.process;
  return {.report = {.cluster = data.cluster,
                     .member = data.member,
                     .name = host.name,
                     .peer_urls = {host.url},
                     .phase = process.phase,
                     .members = data.members,
                     .removed = data.removed,
                     .leader = process.leader,
                     .leads = process.leads_since ? data.term : Term{},
                     .contacts = contacts_of(host),
                     .cluster_name = data.cluster_name,
                     .join = std::vector<std::string>(host.has_join ? 1 : 0, token_of(host.team)),
                     .is_forced = host.is_forced && !has_started(host),
                     .learners_max = 1,
                     .last_term = data.log.last_term(),
                     .last_index = data.log.last(),
                     .process = process.id},
          .data = has_started(host) ? bootstrap::Self::Data::used : data.kind,
          .token = token_of(host.team),
          .expected = host.expected,
          .was_forced = data.was_forced,
          .is_rejected = process.is_rejected,
          .overruled = process.overruled,
          .caller = process.caller};
}

Running World::report_of(const Host& host) const {
  Running all = self_of(host).report;
  if (host.release == Release::current) return all;
  return {.cluster = all.cluster,
          .member = all.member,
          .name = all.name,
          .peer_urls = all.peer_urls,
          .detail = Running::Detail::members,
          .members = all.members};
}

std::optional<bootstrap::Probe> World::probe(Host& host, std::vector<Url> also) {
  auto& questions = host.process->questions;
  if (!questions) {
    questions.emplace(Questions{});
    for (Url& url : also) questions->open.emplace_back(std::move(url), false);
    for (Url& url : join_of(host)) questions->open.emplace_back(std::move(url), true);
  }
  for (auto reads = rng_.between(2, 20); reads > 0 && !questions->open.empty(); --reads) {
    const auto [url, is_listed] = std::move(questions->open.back());
    questions->open.pop_back();
    read(host, url, is_listed);
  }
  if (!questions->open.empty()) return {};
  bootstrap::Probe heard = std::move(questions->probe);
  questions.reset();
  // The id in its metrics ties a client port to a peer port that a member list has led to.
  if (!has_login_) return heard;
  std::set<std::string> peer_ports;
  for (const Running& each : heard.running) peer_ports.insert(each.heard_at);
  std::erase_if(heard.running, [&](const Running& each) {
    const bool is_known = each.is_unknown() && peer_ports.contains(each.name);
    if (is_known) heard.listed.push_back(parsed(each.name));
    return is_known;
  });
  return heard;
}

void World::read(Host& host, const Url& url, bool is_listed) {
  Questions& questions = *host.process->questions;
  bootstrap::Probe& probe = questions.probe;
  const Host* const other = at(url.text(), host);
  if (is_listed && has_login_ && other != nullptr && other->release != Release::current) {
    return probe.running.push_back({.cluster = {},
                                    .name = url.text(),
                                    .detail = Running::Detail::none,
                                    .phase = serves(*other) ? Phase::serving : Phase::started});
  }
  if (!questions.asked.insert(url).second) return;
  if (other == nullptr) {
    probe.unreachable.push_back({url.text(), "silent"});
    probe.has_heard_all = probe.has_heard_all && !is_listed;
    return;
  }
  if (is_listed) probe.listed.push_back(url);
  if (!other->disk.data) return probe.waiting.push_back(other->process->waiting);
  probe.running.emplace_back(report_of(*other)).heard_at = url.text();
  for (const membership::Member& member : other->disk.data->members) {
    const Url& each = parsed(member.peer_urls[0]);
    if (!questions.asked.contains(each))
      questions.open.emplace(questions.open.begin(), each, false);
  }
}

// ---- Without data

void World::found(Host& host) {
  Process& process = *host.process;
  const auto heard = probe(host, process.bootstrapper->also_ask());
  if (!heard) return;
  const bootstrap::Actions actions = process.bootstrapper->step(*heard);
  process.waiting = process.bootstrapper->report();
  const auto& promise = process.waiting.promise;
  host.disk.promise = promise ? std::optional{process.waiting} : std::nullopt;
  if (actions.action == Action::wait) {
    host.said = actions.reason;
    process.due = clock_.now() + 400ms;
  } else if (actions.action == Action::join) {
    begin_joining(host);
  } else {
    Data data{.cluster = bootstrap::cluster_id_of(promise->initial_members),
              .member = bootstrap::member_id_of(process.waiting.machine, promise->initial_members),
              .cluster_name = token_of(host.team),
              .term = Term{1}};
    for (const bootstrap::Machine& initial_member : promise->initial_members) {
      data.members.push_back({bootstrap::member_id_of(initial_member, promise->initial_members),
                              initial_member.name,
                              url_texts(initial_member.peer_urls),
                              {}});
    }
    data.log.put({Term{1}, Index{1}});
    trace(host, "founds " + to_hex(data.cluster));
    host.disk = {std::move(data)};
    process.phase = Phase::started;
  }
}

// The ids follow from --initial-cluster, which names the first machines.
void World::found_as_listed(Host& host) {
  Data data{.cluster = ClusterId{2},
            .member = {},
            .cluster_name = layout_ == Layout::older ? "" : token_of(host.team),
            .term = Term{1}};
  data.log.put({Term{1}, Index{1}});
  for (std::uint64_t i = 0; i < (layout_ == Layout::older ? 3 : 1); ++i) {
    const std::string name = "m" + std::to_string(i);
    const std::string url = "http://" + name + "." + token_of(host.team) + ":2380";
    data.members.push_back({MemberId{10 + i}, name, {url}, {}});
    if (name == host.name) data.member = data.members.back().id;
  }
  if (layout_ == Layout::older && host.last_ran != Instant{}) {
    return end(host, "its member has already been bootstrapped");
  }
  trace(host, "founds " + to_hex(data.cluster) + " by --initial-cluster");
  host.disk = {std::move(data)};
  host.process->phase = Phase::started;
  host.process->is_cleared = host.release != Release::current;
}

void World::begin_joining(Host& host) {
  const std::optional<Data>& former = host.disk.set_aside;
  host.process->step = {};
  host.process->joiner.emplace(join::Machine{.name = host.name,
                                             .peer_urls = {host.url},
                                             .may_have_founded = host.expected > 0,
                                             .token = token_of(host.team),
                                             .cluster = former ? former->cluster : ClusterId{},
                                             .name_taken_by = host.disk.name_taken_by},
                               clock_);
}

void World::join(Host& host) {
  Process& process = *host.process;
  join::Joiner& joiner = *process.joiner;
  if (process.step.kind == Kind::ask) {
    const auto heard = probe(host, process.questions ? std::vector<Url>{} : joiner.begin_probe());
    if (!heard) return;
    if (heard->running.empty() && process.bootstrapper) return process.joiner.reset();
    process.step = joiner.asked(*heard);
  }
  // Any member at --join passes the calls on to its leader.
  while (host.process && !host.disk.data && process.step.kind != Kind::ask) {
    Host* leader = nullptr;
    for (const Url& url : join_of(host)) {
      const Host* const member = at(url.text(), host);
      if (member == nullptr || !serves(*member)) continue;
      const Data& data = *member->disk.data;
      if (process.step.kind == Kind::list && process.step.cluster != ClusterId{} &&
          process.step.cluster != data.cluster) {
        continue;
      }
      if (process.step.kind != Kind::list && data.cluster != process.chosen) continue;
      for (Host* each : reached_by(*member)) {
        if (each->process->leads_since && (leader == nullptr || rng_.chance(1, 2))) leader = each;
      }
    }
    take_step(host, leader);
  }
  if (!host.process || host.disk.data) return;
  if (!process.step.reason.empty()) host.said = process.step.reason;
  process.due = clock_.now() + process.step.pause;
}

void World::take_step(Host& host, Host* leader) {
  Process& process = *host.process;
  join::Joiner& joiner = *process.joiner;
  const join::Step step = process.step;
  const auto list = [&]() -> Result<join::MemberList> {
    if (leader == nullptr) return Error{Code::unavailable, client::kNoLeader.text()};
    const Data& data = *leader->disk.data;
    process.chosen = data.cluster;
    return join::MemberList{data.cluster, data.term, data.members};
  };
  if (step.kind == Kind::refuse) {
    host.disk.name_taken_by = step.member;
    return end(host, step.reason);
  }
  if (step.kind == Kind::enter) {
    trace(host, "enters " + to_hex(step.cluster) + " as " + to_hex(step.member));
    ++counts_["joins"];
    host.disk = {Data{step.cluster, step.member, joiner.cluster_name()}};
    insist(joiner.cluster_name() == token_of(host.team) ||
               (joiner.cluster_name().empty() && host.team == 0 && layout_ == Layout::older),
           host.name + " enters a cluster of another name");
    process.phase = Phase::started;
    return;
  }
  if (step.kind == Kind::list || leader == nullptr) {
    process.step = step.kind == Kind::list ? joiner.listed(list()) : join::Step{};
    return;
  }
  check_change(host, *leader);
  Data& data = *leader->disk.data;
  const auto takes_the_place = [&](const membership::Member& each) {
    return each.is_learner && !is_exempt_from_limit(each, data.members);
  };
  if (step.kind == Kind::remove) {
    trace(host, "removes " + to_hex(step.member) + ": " + step.reason);
    check_removal(host, *leader, step.member);
    remove_member(data, step.member);
    process.step = joiner.removed({});
  } else if (std::ranges::any_of(data.members, takes_the_place)) {
    process.step = joiner.added(Error{Code::unknown, client::kTooManyLearners.text()});
  } else {
    data.members.push_back({.id = MemberId{rng_.next()},
                            .name = {},
                            .peer_urls = {host.url.text()},
                            .client_urls = {},
                            .is_learner = true,
                            .auto_promote = !host.is_read_replica});
    append(data);
    process.step = joiner.added(list());
  }
}

// ---- With data

void World::decide(Host& host) {
  Process& process = *host.process;
  const bool asks = has_started(host) || bootstrap::must_ask_first(self_of(host));
  const auto heard =
      asks ? probe(host, process.questions ? std::vector<Url>{} : whom_to_ask(self_of(host)))
           : bootstrap::Probe{};
  if (!heard) return;
  const bootstrap::Decision decision = bootstrap::decide(self_of(host), *heard);
  if (decision.action == Action::refuse) return end(host, decision.reason);
  if (decision.action == Action::removed) return end(host, "it was removed");
  if (decision.action == Action::discard) {
    trace(host, "begins anew");
    host.disk = {};
    return host.process.reset();
  }
  if (!decision.reason.empty() && std::exchange(host.said, decision.reason) != decision.reason) {
    trace(host, decision.reason);
  }
  if (has_started(host)) {
    process.is_cleared = true;
    process.is_rejected = false;
    process.caller.clear();
    process.overruled = decision.overruled;
    process.due = clock_.now() + (decision.reason.empty() && serves(host) ? 10s : 2s);
  } else if (decision.action == Action::start) {
    start(host);
  } else {
    process.phase = decision.action == Action::yield ? Phase::yielding : Phase::claiming;
    process.due = clock_.now() + 400ms;
  }
}

void World::start(Host& host) {
  Data& data = *host.disk.data;
  if (host.is_forced && data.members.empty()) return end(host, "it has not received any data yet");
  check_start(host);
  trace(host, "starts as " + to_hex(data.member) + " of " + to_hex(data.cluster));
  data.was_forced = host.is_forced;
  if (host.is_forced) {
    if (data.removed.contains(data.member)) data.member = MemberId{rng_.next()};
    const membership::Member* const known = find(data, data.member);
    membership::Member self =
        known != nullptr ? *known
                         : membership::Member{data.member, host.name, {host.url.text()}, {}};
    self.is_learner = false;
    self.is_read_replica = false;
    for (const membership::Member& other : data.members) data.removed.insert(other.id);
    data.removed.erase(data.member);
    data.members = {self};
    data.term = data.term.next();
    append(data);
    data.commit = data.log.last();
    data.origin = rng_.next();
  }
  host.process->phase = Phase::started;
}

}  // namespace quorate::sim::mistakes
