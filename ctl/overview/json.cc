#include "ctl/overview/json.h"

#include "common/json/writer.h"
#include "common/text/hex.h"

namespace quorate::ctl::overview {
namespace {

using findings::ClusterState, findings::MemberState;
using findings::Diagnosis, findings::Finding;

json::Object ascii_object() {
  return json::Object{json::Escape::non_ascii};
}

template <class T>
std::optional<T> null_unless(bool is_known, T value) {
  return is_known ? std::optional{std::move(value)} : std::nullopt;
}

json::Object bucket_json(const quoratepb::BucketView& bucket) {
  return ascii_object()
      .add("url", bucket.url())
      .add("continuous", bucket.continuous())
      .add("encrypted", bucket.encrypted())
      .add("age_seconds", null_unless(bucket.restorable(), bucket.age_seconds()))
      .add("revision", bucket.revision())
      .add("error", bucket.error());
}

json::Object backup_json(const MemberState& member) {
  const quoratepb::BackupView& backup = member.overview.backup();
  return ascii_object()
      .add("interval_seconds", backup.interval_seconds())
      .add("age_seconds", member.backup_age_seconds())
      .add("revision", backup.last_revision())
      .add("bytes", backup.last_bytes())
      .add("error", backup.last_error())
      .add("archived_revision", null_unless(backup.continuous(), backup.archived_revision()))
      .add("bucket", null_unless(backup.has_bucket(), bucket_json(backup.bucket())));
}

// The id is a text, because many readers of JSON round numbers of 64 bits.
json::Object member_json(const MemberState& member) {
  const auto certificate_json = [](const auto& certificate) {
    const auto& [purpose, subject, end] = certificate;
    return ascii_object().add("purpose", purpose).add("subject", subject).add("not_after", end);
  };
  json::Object out = ascii_object();
  out.add("name", member.name)
      .add("id", null_unless(member.id != 0, to_hex(member.id)))
      .add("endpoint", member.endpoint)
      .add("role", role_of(member))
      .add("learner", member.is_learner)
      .add("lag_entries", member.lag)
      .add("certificates", json::each(member.certificates, certificate_json));
  if (!member.responds) return out.add("error", member.error);
  const auto last = member.position.value_or(findings::LogPosition{});
  out.add("server", member.is_quorate ? "quorate" : "etcd")
      .add("version", member.version)
      .add("last_term", null_unless(member.position.has_value(), last.term))
      .add("last_index", null_unless(member.position.has_value(), last.index))
      .add("fsync_seconds", member.fsync_seconds)
      .add("size_bytes", member.size)
      .add("size_in_use_bytes", member.size_in_use)
      .add("quota_bytes", null_unless(member.quota > 0, member.quota))
      .add("history_limit",
           null_unless(!member.overview.history_limit().empty(), member.overview.history_limit()));
  return out.add("backup", null_unless(member.overview.has_header(), backup_json(member)));
}

json::Object finding_json(const Finding& finding) {
  return ascii_object()
      .add("level", level_name(finding))
      .add("kind", finding.kind)
      .add("problem", finding.problem)
      .add("advice", finding.advice);
}

json::Object method_json(json::Object out, const MethodLoad& method) {
  return out.add("requests_per_second", method.requests)
      .add("failures_per_second", method.failures)
      .add("median_seconds", method.latency(0.5))
      .add("p99_seconds", method.latency(0.99));
}

std::vector<json::Object> busiest_json(std::string_view what,
                                       const std::map<std::string, KeyLoad>& names) {
  std::vector<json::Object> list;
  for (const auto& [name, use] : ranked(names)) {
    list.push_back(ascii_object().add_bytes(what, name));
    list.back().add("reads_per_second", use.reads).add("writes_per_second", use.writes);
    if (what != "client") continue;
    list.back().add("watches", use.watches).add("connections", use.connections);
    list.back().add("read_bytes_per_second", use.read_bytes);
    list.back().add("written_bytes_per_second", use.written_bytes);
  }
  return list;
}

json::Object space_json(json::Object out, const Space& space, const Usage& usage) {
  return out.add("keys", space.keys)
      .add("bytes", space.bytes)
      .add("history_revisions", null_unless(usage.has_history, space.history_revisions))
      .add("history_bytes", null_unless(usage.has_history, space.history_bytes));
}

}  // namespace

std::string status_json(const ClusterState& state, const Diagnosis& diagnosis) {
  const std::vector<std::string> alarms{state.alarms.begin(), state.alarms.end()};
  return ascii_object()
      .add("health", health_name(diagnosis.health))
      .add("summary", diagnosis.headline)
      .add("can_lose_member", diagnosis.can_lose_member)
      .add("survivor", diagnosis.survivor)
      .add("findings", json::each(diagnosis.findings, finding_json))
      .add("members", json::each(state.members, member_json))
      .add("alarms", null_unless(state.revision.has_value(), alarms))
      .add("revision", state.revision)
      .add("compact_revision", state.compact_revision)
      .add("history_since", state.history_since)
      .add("keys", state.keys)
      .add("leases", state.leases)
      .add("watchers", state.watchers)
      .line();
}

std::string load_json(const Load& load) {
  const auto named_method = [](const auto& each) {
    return method_json(ascii_object().add_bytes("method", each.first), each.second);
  };
  json::Object errors = ascii_object();
  for (const auto& [endpoint, why] : load.failures) errors.add(endpoint, why);
  const bool is_told = !load.has_etcd || !load.clients.empty();
  return ascii_object()
      .add("time", load.time)
      .add("endpoints", load.endpoints)
      .add("errors", errors)
      .add("total", method_json(ascii_object(), load.total()))
      .add("methods", json::each(ranked(load.methods), named_method))
      .add("prefixes", null_unless(is_told, busiest_json("prefix", load.prefixes)))
      .add("clients", null_unless(is_told, busiest_json("client", load.clients)))
      .line();
}

std::string usage_json(const Usage& usage) {
  const auto entry_json = [&](const Space& entry) {
    return space_json(ascii_object().add_bytes("key", entry.key).add("folder", entry.is_folder),
                      entry, usage);
  };
  return ascii_object()
      .add_bytes("prefix", usage.total.key)
      .add("revision", usage.revision)
      .add("total", space_json(ascii_object(), usage.total, usage))
      .add("entries", json::each(usage.entries, entry_json))
      .line();
}

}  // namespace quorate::ctl::overview
