#include "server/bootstrap/probe/wire.h"

#include <algorithm>
#include <array>
#include <utility>

#include "common/json/reader.h"
#include "common/json/writer.h"
#include "common/text/hex.h"
#include "server/membership/member_json.h"

namespace quorate::bootstrap {
namespace {

using json::Object;
using json::Value;

constexpr std::array<std::string_view, 3> kStageNames{"given", "given up", "kept"};
constexpr std::array<std::string_view, 4> kPhaseNames{"claiming", "yielding", "started", "serving"};

// ---- Writing

constexpr auto kHex = [](auto id) { return to_hex(id); };

Object machine_json(const Machine& machine) {
  return Object{}
      .add("incarnation", to_hex(machine.incarnation))
      .add("name", machine.name)
      .add("peerURLs", url_texts(machine.peer_urls));
}

Object waiting_json(const Waiting& waiting) {
  Object out;
  out.add("machine", machine_json(waiting.machine))
      .add("expected", waiting.expected)
      .add("token", waiting.token)
      .add("sees", url_texts(waiting.sees))
      .add("hasHeardAll", waiting.has_heard_all);
  if (!waiting.promise) return out;
  return out.add("promise",
                 Object{}
                     .add("founders", json::each(waiting.promise->initial_members, machine_json))
                     .add("stage", kStageNames.at(static_cast<std::size_t>(waiting.promise->stage)))
                     .add("lost", json::each(waiting.promise->lost, kHex)));
}

Object contact_json(const std::pair<const MemberId, membership::Contact>& each) {
  return Object{}
      .add("id", to_hex(each.first))
      .add("silentMilliseconds", each.second.silent.count())
      .add("isHeard", each.second.is_heard)
      .add("hasAcknowledged", each.second.has_acknowledged);
}

Object running_json(const Running& running) {
  const auto member_json = [](const auto& each) { return json::Raw{membership::to_json(each)}; };
  return Object{}
      .add("cluster", to_hex(running.cluster))
      .add("name", running.name)
      .add("peerURLs", url_texts(running.peer_urls))
      .add("member", to_hex(running.member))
      .add("phase", kPhaseNames.at(static_cast<std::size_t>(running.phase)))
      .add("members", json::each(running.members, member_json))
      .add("removed", json::each(running.removed, kHex))
      .add("leader", to_hex(running.leader))
      .add("leadsTerm", running.leads.value())
      .add("contacts", json::each(running.contacts, contact_json))
      .add("clusterName", running.cluster_name)
      .add("join", running.join)
      .add("isForced", running.is_forced)
      .add("maxLearners", running.learners_max)
      .add("lastTerm", running.last_term.value())
      .add("lastIndex", running.last_index.value());
}

// ---- Reading. These functions throw std::bad_optional_access if a field is missing or malformed.

void demand(bool is_so) {
  if (!is_so) throw std::bad_optional_access{};
}

template <class T>
T need(const Value& json) {
  return json.as<T>().value();
}

template <class Number>
Number read_id(const Value& json) {
  const auto id = parse_hex(json.text());
  demand(id.has_value());
  return Number{*id};
}

template <class Enum, class Names>
Enum read_name(const Value& json, const Names& names) {
  const auto found = std::ranges::find(names, json.text());
  demand(found != names.end());
  return static_cast<Enum>(found - names.begin());
}

Url read_url(const Value& json) {
  auto url = Url::parse(json.text());
  demand(url.has_value());
  return std::move(*url);
}

std::vector<Url> read_urls(const Value& json) {
  std::vector<Url> urls;
  for (const Value& each : json.elements()) urls.push_back(read_url(each));
  return urls;
}

Machine read_machine(const Value& json) {
  Machine machine{read_id<Incarnation>(json["incarnation"]), need<std::string>(json["name"]),
                  read_urls(json["peerURLs"])};
  demand(!machine.peer_urls.empty());
  return machine;
}

Waiting read_waiting(const Value& json) {
  Waiting waiting{.machine = read_machine(json["machine"]),
                  .expected = need<std::size_t>(json["expected"]),
                  .token = need<std::string>(json["token"]),
                  .sees = read_urls(json["sees"]),
                  .has_heard_all = need<bool>(json["hasHeardAll"])};
  const Value given = json["promise"];
  if (!given.exists()) return waiting;
  Promise& promise = waiting.promise.emplace(Promise{});
  for (const Value& each : given["founders"].elements()) {
    promise.initial_members.push_back(read_machine(each));
  }
  for (const Value& each : given["lost"].elements())
    promise.lost.insert(read_id<Incarnation>(each));
  promise.stage = read_name<Promise::Stage>(given["stage"], kStageNames);
  demand(std::ranges::count(promise.initial_members, waiting.machine) == 1);
  demand(initial_cluster_of(promise.initial_members).size() == promise.initial_members.size());
  return waiting;
}

Running read_running(const Value& json, ProcessId process) {
  Running running{.cluster = read_id<ClusterId>(json["cluster"]),
                  .member = read_id<MemberId>(json["member"]),
                  .name = json["name"].text(),
                  .peer_urls = read_urls(json["peerURLs"]),
                  .phase = read_name<Running::Phase>(json["phase"], kPhaseNames),
                  .members = membership::members_in(json["members"]).value(),
                  .leader = read_id<MemberId>(json["leader"]),
                  .leads = Term{need<std::uint64_t>(json["leadsTerm"])},
                  .cluster_name = cluster_name_in(json["clusterName"].text()),
                  .join = json["join"].texts(),
                  .is_forced = need<bool>(json["isForced"]),
                  .learners_max = need<std::size_t>(json["maxLearners"]),
                  .last_term = Term{need<std::uint64_t>(json["lastTerm"])},
                  .last_index = Index{need<std::uint64_t>(json["lastIndex"])},
                  .process = process};
  for (const Value& each : json["removed"].elements()) {
    running.removed.insert(read_id<MemberId>(each));
  }
  for (const Value& each : json["contacts"].elements()) {
    running.contacts[read_id<MemberId>(each["id"])] = {
        std::chrono::milliseconds{need<std::int64_t>(each["silentMilliseconds"])},
        need<bool>(each["isHeard"]), need<bool>(each["hasAcknowledged"])};
  }
  demand(!running.peer_urls.empty());
  return running;
}

}  // namespace

std::string to_json(const Address& address) {
  return Object{}
      .add("process", to_hex(address.process))
      .add("peerURL", address.peer_url.text())
      .line();
}

std::string to_json(const Report& report) {
  Object out;
  out.add("process", to_hex(report.process));
  if (const auto* const waiting = std::get_if<Waiting>(&report.state)) {
    return out.add("waiting", waiting_json(*waiting)).line();
  }
  return out.add("running", running_json(std::get<Running>(report.state))).line();
}

std::optional<Address> parse_address(std::string_view text) try {
  const Value json = Value::parse(text);
  return Address{read_id<ProcessId>(json["process"]), read_url(json["peerURL"])};
} catch (const std::bad_optional_access&) {
  return {};
}

std::optional<Report> parse_report(std::string_view text) try {
  const Value json = Value::parse(text);
  const auto process = read_id<ProcessId>(json["process"]);
  if (json["waiting"].exists()) return Report{process, read_waiting(json["waiting"])};
  return Report{process, read_running(json["running"], process)};
} catch (const std::bad_optional_access&) {
  return {};
}

}  // namespace quorate::bootstrap
