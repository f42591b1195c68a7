#include "ctl/overview/json.h"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "common/json/base64.h"
#include "common/text/utf8.h"

namespace quorate::ctl::overview {
namespace {

using Json = nlohmann::ordered_json;

std::string line_of(const Json& json) {
  return json.dump(-1, ' ', true, Json::error_handler_t::replace) + '\n';
}

template <class T>
Json or_null(const std::optional<T>& value) {
  return value ? Json(*value) : Json();
}

// {"NAME":"text"} if the bytes are UTF-8, else {"NAME_base64":"..."}.
Json named(const std::string& name, const std::string& bytes) {
  if (is_utf8(bytes)) return {{name, bytes}};
  std::string encoded;
  json::append_base64(bytes, encoded);
  return {{name + "_base64", encoded}};
}

const char* health_name(Health health) {
  if (health == Health::healthy) return "healthy";
  return health == Health::warning ? "warning" : "failing";
}

Json backup_json(const Backup& backup) {
  return {{"interval_seconds", backup.interval_seconds},
          {"age_seconds", or_null(backup.age_seconds)},
          {"revision", backup.revision},
          {"bytes", backup.bytes},
          {"error", backup.error},
          {"archived_revision", or_null(backup.archived_revision)}};
}

// The id is a text, because many readers of JSON round numbers of 64 bits.
Json member_json(const MemberState& member) {
  Json out{{"name", member.name},
           {"id", member.id == 0 ? Json() : Json(fmt::format("{:x}", member.id))},
           {"endpoint", member.endpoint},
           {"role", role_of(member)},
           {"learner", member.is_learner},
           {"lag_entries", or_null(member.lag)},
           {"certificates", Json::array()}};
  for (const auto& [purpose, subject, not_after] : member.certificates) {
    out["certificates"].push_back(
        {{"purpose", purpose}, {"subject", subject}, {"not_after", not_after}});
  }
  if (!member.responds) {
    out["error"] = member.error;
    return out;
  }
  out["server"] = member.is_quorate ? "quorate" : "etcd";
  out["version"] = member.version;
  out["size_bytes"] = member.size;
  out["size_in_use_bytes"] = member.size_in_use;
  out["quota_bytes"] = member.quota > 0 ? Json(member.quota) : Json();
  out["backup"] = member.backup ? backup_json(*member.backup) : Json();
  return out;
}

Json method_json(Json out, const MethodLoad& method) {
  out["requests_per_second"] = method.requests;
  out["failures_per_second"] = method.failures;
  out["median_seconds"] = or_null(method.latency(0.5));
  out["p99_seconds"] = or_null(method.latency(0.99));
  return out;
}

Json busiest_json(const char* what, const std::map<std::string, KeyLoad>& names) {
  Json list = Json::array();
  for (const auto& [name, use] : ranked(names)) {
    Json& each = list.emplace_back(named(what, name));
    each["reads_per_second"] = use.reads;
    each["writes_per_second"] = use.writes;
  }
  return list;
}

Json space_json(Json out, const Space& space, const Usage& usage) {
  out["keys"] = space.keys;
  out["bytes"] = space.bytes;
  out["history_revisions"] = usage.has_history ? Json(space.history_revisions) : Json();
  out["history_bytes"] = usage.has_history ? Json(space.history_bytes) : Json();
  return out;
}

}  // namespace

std::string status_json(const ClusterState& state, const Verdict& verdict) {
  Json out{{"health", health_name(verdict.health)},
           {"summary", verdict.headline},
           {"findings", Json::array()},
           {"members", Json::array()},
           {"alarms", state.revision ? Json(state.alarms) : Json()},
           {"revision", or_null(state.revision)},
           {"compact_revision", or_null(state.compact_revision)},
           {"keys", or_null(state.keys)},
           {"leases", or_null(state.leases)},
           {"watchers", or_null(state.watchers)}};
  for (const Finding& finding : verdict.findings) {
    out["findings"].push_back(
        {{"level", finding.health == Health::healthy ? "remark" : health_name(finding.health)},
         {"kind", finding.kind},
         {"problem", finding.problem},
         {"advice", finding.advice}});
  }
  for (const MemberState& member : state.members) out["members"].push_back(member_json(member));
  return line_of(out);
}

std::string load_json(const Load& load) {
  Json out{{"time", load.time},
           {"endpoints", load.endpoints},
           {"errors", load.failures},
           {"total", method_json(Json::object(), load.total())},
           {"methods", Json::array()}};
  for (const auto& [name, method] : ranked(load.methods)) {
    out["methods"].push_back(method_json(named("method", name), method));
  }
  const bool is_told = !load.has_etcd || !load.clients.empty();
  out["prefixes"] = is_told ? busiest_json("prefix", load.prefixes) : Json();
  out["clients"] = is_told ? busiest_json("client", load.clients) : Json();
  return line_of(out);
}

std::string usage_json(const Usage& usage) {
  Json out = named("prefix", usage.total.key);
  out["revision"] = usage.revision;
  out["total"] = space_json(Json::object(), usage.total, usage);
  out["entries"] = Json::array();
  for (const Space& entry : usage.entries) {
    Json head = named("key", entry.key);
    head["folder"] = entry.is_folder;
    out["entries"].push_back(space_json(std::move(head), entry, usage));
  }
  return line_of(out);
}

}  // namespace quorate::ctl::overview
