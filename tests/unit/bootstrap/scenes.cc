#include "tests/unit/bootstrap/scenes.h"

#include <array>

#include <fmt/format.h>

namespace quorate::bootstrap::scenes {
namespace {

using Data = Self::Data;
using Phase = Running::Phase;

constexpr std::array kListNames{"single",  "last",  "grown", "sole_voter",
                                "learner", "three", "empty"};
constexpr std::array kStateNames{"claiming", "forced",     "yielding", "started",
                                 "elected",  "leaderless", "serving"};

template <class Enum>
std::vector<Enum> up_to(Enum last) {
  std::vector<Enum> all;
  for (int i = 0; i <= static_cast<int>(last); ++i) all.push_back(static_cast<Enum>(i));
  return all;
}

std::string name_of(std::uint64_t id) {
  return "m" + std::to_string(id);
}

Url url_of(const std::string& host) {
  return Url::parse("http://" + host + ":2380").value();
}

void add_member(Running& report, std::uint64_t id, bool is_learner = false) {
  membership::Member& member = report.members.emplace_back();
  member.id = MemberId{id};
  member.name = name_of(id);
  member.peer_urls = {url_of(member.name).text()};
  member.client_urls = {"http://" + member.name + ":2379"};
  member.is_learner = is_learner;
}

void add_members(Running& report, std::uint64_t id, List list) {
  if (list == List::three || list == List::sole_voter || list == List::learner) {
    for (const std::uint64_t each : {1, 2}) {
      add_member(report, each, list != List::three && (each == id) == (list == List::learner));
    }
  } else if (list != List::empty) {
    add_member(report, id);
  }
  if (list == List::three) add_member(report, 3);
  if (list == List::grown) add_member(report, 4, true);
  if (list == List::last || list == List::grown) report.removed = {MemberId{3 - id}, MemberId{3}};
}

// False if the oddity cannot occur, or cannot matter, in that state.
bool add_oddity(Own& own) {
  using Oddity = Own::Oddity;
  Self& self = own.self;
  const bool is_starting = own.state <= State::yielding;
  if (own.oddity == Oddity::named) self.token = self.report.cluster_name = "blue";
  if (own.oddity == Oddity::other_url || own.oddity == Oddity::moved) {
    self.report.peer_urls = {url_of("new")};
  }
  if (own.oddity == Oddity::moved) self.report.name = "new";
  if (own.oddity == Oddity::flags_of_peer) {
    self.report.name = "m2";
    self.report.peer_urls = {url_of("m2")};
  }
  if (own.oddity == Oddity::overruled) self.overruled = {MemberId{2}};
  self.was_forced = own.oddity == Oddity::was_forced;
  self.expected = own.oddity == Oddity::expects_others ? 3 : 0;
  self.is_rejected = own.oddity >= Oddity::rejected;
  if (self.was_forced) return self.report.is_forced;
  if (self.expected > 0) return is_starting && own.list == List::single;
  return self.is_rejected ? !is_starting : is_starting || own.oddity <= Oddity::other_url;
}

bool can_have(Data data, List list, State state) {
  if (data == Data::used) return true;
  if (state > State::yielding) return false;
  return list == List::single || list == (data == Data::restored ? List::three : List::empty);
}

void add_own(List list, State state, Data data, std::vector<Own>& all) {
  for (const Own::Oddity oddity : up_to(Own::Oddity::overruled)) {
    Own own{list, state, oddity, {.report = report_of(1, list, state), .data = data}};
    if (!add_oddity(own)) continue;
    all.push_back(own);
    own.self.report.join = {kJoin};
    all.push_back(own);
  }
}

// False if the oddity cannot occur in that state.
bool add_reports(Seen& seen) {
  using Oddity = Seen::Oddity;
  Running it = report_of(seen.id, seen.list, seen.state);
  it.cluster = ClusterId{seen.is_same_cluster ? 7U : 8U};
  it.process = ProcessId{10 + seen.id};
  if (seen.oddity == Oddity::green) it.cluster_name = "green";
  if (seen.oddity == Oddity::same_join) {
    it.join = {kJoin};
    it.last_index = it.last_index.next();
  }
  if (seen.oddity == Oddity::fresh) {
    it.last_term = Term{1};
    for (membership::Member& member : it.members) member.client_urls.clear();
  }
  if (seen.oddity == Oddity::etcd) {
    it = {.cluster = it.cluster,
          .member = it.member,
          .detail = Running::Detail::members,
          .members = it.members,
          .heard_at = it.heard_at};
  }
  if (seen.oddity == Oddity::elsewhere) it.heard_at = (it.peer_urls[0] = url_of("copy")).text();
  seen.probe.running = {it};
  for (const membership::Member& member : it.members) {
    if (seen.oddity != Oddity::with_peers || member.id <= MemberId{seen.id}) continue;
    Running& peer = seen.probe.running.emplace_back(it);
    peer.member = member.id;
    peer.name = member.name;
    peer.peer_urls = {url_of(member.name)};
    peer.heard_at = member.peer_urls[0];
    peer.leads = {};
    peer.process = ProcessId{10 + member.id.value()};
  }
  if (seen.oddity == Oddity::with_peers) return seen.probe.running.size() > 1;
  if (seen.oddity == Oddity::elsewhere) return seen.id == 1 && seen.is_same_cluster;
  if (seen.oddity == Oddity::fresh) return seen.list == List::three;
  return seen.oddity != Oddity::etcd || seen.state == State::serving;
}

void add_seen(Seen seen, std::vector<Seen>& all) {
  for (const Seen::Oddity oddity : up_to(Seen::Oddity::elsewhere)) {
    seen.oddity = oddity;
    if (!add_reports(seen)) continue;
    all.push_back(seen);
    if (oddity != Seen::Oddity::none || seen.id != 2 || !seen.is_same_cluster) continue;
    Seen& two = all.emplace_back(seen);
    two.what = Seen::What::two_clusters;
    Running& third = two.probe.running.emplace_back(report_of(2, List::last, State::serving));
    third.cluster = ClusterId{9};
    third.join = {kJoin};
  }
}

std::vector<Seen> without_members() {
  using What = Seen::What;
  std::vector<Seen> all{{.what = What::nobody}};
  Probe unreachable;
  unreachable.unreachable = {{"http://m3:2379", "connection refused"}};
  unreachable.has_heard_all = false;
  all.push_back({.what = What::unreachable, .probe = unreachable});
  unreachable.listed = {url_of("m1")};
  all.push_back({.what = What::unreachable_and_me, .probe = unreachable});
  Probe& empty = all.emplace_back(Seen{.what = What::empty_peers}).probe;
  for (const char* name : {"m2", "m3"}) empty.waiting.push_back({{{}, name, {url_of(name)}}});
  for (const State state : {State::leaderless, State::serving}) {
    all.emplace_back(Seen{.what = What::unknown, .state = state})
        .probe.running.push_back(
            {.cluster = {},
             .name = "http://m2:2379",
             .detail = Running::Detail::none,
             .phase = state == State::serving ? Phase::serving : Phase::started});
  }
  return all;
}

}  // namespace

Running report_of(std::uint64_t id, List list, State state) {
  constexpr std::array kPhases{Phase::claiming, Phase::claiming, Phase::yielding, Phase::started,
                               Phase::started,  Phase::serving,  Phase::serving};
  Running report{.cluster = ClusterId{7},
                 .member = MemberId{id},
                 .name = name_of(id),
                 .peer_urls = {url_of(name_of(id))},
                 .phase = kPhases.at(static_cast<std::size_t>(state)),
                 .is_forced = state == State::forced,
                 .last_term = Term{2},
                 .last_index = Index{5},
                 .process = ProcessId{id},
                 .heard_at = url_of(name_of(id)).text()};
  add_members(report, id, list);
  if (state == State::elected || state == State::serving) {
    const bool leads = list <= List::sole_voter;
    report.leader = MemberId{leads ? id : (list == List::learner ? 3 - id : 3)};
    report.leads = Term{leads ? 3U : 0U};
  }
  return report;
}

std::vector<Own> every_own() {
  std::vector<Own> all;
  all.push_back({.self = {.report = {}, .data = Data::none}});
  all.push_back(
      {.oddity = Own::Oddity::named, .self = {.report = {}, .data = Data::none, .token = "blue"}});
  all.push_back({.self = {.report = {.cluster = ClusterId{7}}, .data = Data::none}});
  all.push_back({.self = {.report = {.cluster = {}, .member = MemberId{1}}, .data = Data::listed}});
  for (const List list : up_to(List::empty)) {
    for (const State state : up_to(State::serving)) {
      for (const Data data : {Data::restored, Data::unused, Data::used}) {
        if (can_have(data, list, state)) add_own(list, state, data, all);
      }
    }
  }
  return all;
}

std::vector<Seen> every_seen() {
  std::vector<Seen> all = without_members();
  for (const std::uint64_t id : {1, 2}) {
    for (const bool is_same_cluster : {true, false}) {
      for (const List list : up_to(List::empty)) {
        for (const State state : up_to(State::serving)) {
          add_seen({Seen::What::member, id, is_same_cluster, list, state}, all);
        }
      }
    }
  }
  return all;
}

std::string described(const Own& own) {
  return fmt::format(
      "{} {}, data {}, oddity {}, {} --join", kStateNames.at(static_cast<std::size_t>(own.state)),
      kListNames.at(static_cast<std::size_t>(own.list)), static_cast<int>(own.self.data),
      static_cast<int>(own.oddity), own.self.report.join.empty() ? "without" : "with");
}

std::string described(const Seen& seen) {
  return fmt::format("what {}: {} {}, member {} of {} cluster, oddity {}",
                     static_cast<int>(seen.what),
                     kStateNames.at(static_cast<std::size_t>(seen.state)),
                     kListNames.at(static_cast<std::size_t>(seen.list)), seen.id,
                     seen.is_same_cluster ? "the same" : "another", static_cast<int>(seen.oddity));
}

}  // namespace quorate::bootstrap::scenes
