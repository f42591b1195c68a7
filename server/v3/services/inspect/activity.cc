// Inspect.Activity: the requests that this member serves.
#include <algorithm>
#include <chrono>
#include <map>
#include <numeric>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "proto/inspect.pb.h"
#include "server/v3/audit/subjects.h"
#include "server/v3/rpc/caller.h"
#include "server/v3/rpc/inspection.h"
#include "server/v3/rpc/request.h"
#include "server/v3/services/inspect/inspect_service.h"

namespace quorate::v3 {
namespace {

using RequestCounts = replica::Counters::Requests;

// The member counts the busiest names for this long after somebody has asked for them.
constexpr std::chrono::seconds kCountsFor{30};
constexpr std::size_t kBusiestShown = 20;
constexpr std::size_t kLatencyBounds = 18;  // up to 16 s

void add_requests(const RequestCounts& counts, quoratepb::MethodActivity& out) {
  while (std::cmp_less_equal(out.latency_counts_size(), kLatencyBounds)) out.add_latency_counts(0);
  for (const bool is_success : {false, true}) {
    const auto& times = counts.times[is_success ? 1 : 0].counts;
    const auto sum = std::accumulate(times.begin(), times.end(), std::uint64_t{});
    out.set_requests(out.requests() + sum);
    if (!is_success) out.set_failures(out.failures() + sum);
    for (std::size_t i = 0; i < times.size(); ++i) {
      const int at = static_cast<int>(std::min(i, kLatencyBounds));
      out.set_latency_counts(at, out.latency_counts(at) + times[i]);
    }
  }
}

void add_methods(const Services& services, quoratepb::ActivityResponse& response) {
  const auto& all = services.counters().requests;
  std::chrono::duration<double> bound = all.front().times.front().kFirst;
  for (std::size_t i = 0; i < kLatencyBounds; ++i, bound *= 2) {
    response.add_latency_bounds(bound.count());
  }
  for (std::size_t i = 0; i < methods().size(); ++i) {
    const Method& method = methods()[i];
    const bool is_txn = method.name == "Txn";  // those that only read are counted in the last place
    if (all[i].type.empty() && (!is_txn || all.back().type.empty())) continue;
    quoratepb::MethodActivity& out = *response.add_methods();
    const bool is_health = method.service == "grpc.health.v1.Health";
    out.set_method((is_health ? "Health" : "") + std::string{method.name});
    add_requests(all[i], out);
    if (is_txn) add_requests(all.back(), out);
  }
  for (const auto& [name, counts] : services.inspection->v2_requests) {
    quoratepb::MethodActivity& out = *response.add_methods();
    out.set_method(std::string{name});
    add_requests(counts, out);
  }
}

void fill_rate(const inspect::Busiest::Rate& rate, quoratepb::Busiest& out) {
  out.set_name(rate.name);
  out.set_reads_per_second(rate.reads_per_second);
  out.set_writes_per_second(rate.writes_per_second);
  out.set_read_bytes_per_second(rate.read_bytes_per_second);
  out.set_written_bytes_per_second(rate.written_bytes_per_second);
}

// The audit log's rules know which methods change something.
std::vector<inspect::Use> uses_of_methods() {
  std::vector<inspect::Use> uses;
  for (const Method& method : methods()) {
    const AuditKind kind = audit_rule_of(method).kind;
    const bool writes = kind == AuditKind::change || kind == AuditKind::wait;
    uses.push_back(writes ? inspect::Use::write : inspect::Use::read);
  }
  return uses;
}

void add_busiest(Inspection& inspection, Clock::Steady now, quoratepb::ActivityResponse& response) {
  auto& activity = inspection.activity;
  if (!activity || now > activity->until) {
    activity =
        Inspection::Activity{inspect::Busiest{now}, inspect::Busiest{now}, now, uses_of_methods()};
  }
  activity->until = now + kCountsFor;
  for (const auto& rate : activity->prefixes.rates(kBusiestShown, now)) {
    fill_rate(rate, *response.add_prefixes());
  }
  for (const auto& rate : activity->clients.rates(kBusiestShown, now)) {
    fill_rate(rate, *response.add_clients());
  }
}

struct OpenCounts {
  std::size_t watches = 0;
  std::size_t connections = 0;
};
using OpenByName = std::map<std::string, OpenCounts>;

// Adds the clients that have the most of `what` to `names`.
void add_leading(const OpenByName& all, std::size_t OpenCounts::*what,
                 std::set<std::string>& names) {
  std::vector<const OpenByName::value_type*> ranked;
  for (const auto& client : all) {
    if (client.second.*what > 0) ranked.push_back(&client);
  }
  std::ranges::stable_sort(ranked, std::greater{},
                           [what](const auto* client) { return client->second.*what; });
  ranked.resize(std::min(ranked.size(), kBusiestShown));
  for (const auto* client : ranked) names.insert(client->first);
}

// Requires: `response` has its busiest clients.
void add_open(const Services& services, quoratepb::ActivityResponse& response) {
  OpenByName all;
  for (const CountedWatches& stream : services.inspection->watch_streams) {
    all[stream.client()].watches += stream.watch_count();
  }
  services.budget.account()->visit_connections(
      [&all](std::string_view user, std::string_view address) {
        ++all[client_name(user, address)].connections;
      });
  std::set<std::string> names;
  for (const quoratepb::Busiest& client : response.clients()) names.insert(client.name());
  add_leading(all, &OpenCounts::watches, names);
  add_leading(all, &OpenCounts::connections, names);
  for (const std::string& name : names) {
    quoratepb::OpenByClient& out = *response.add_open();
    out.set_name(name);
    out.set_watches(all[name].watches);
    out.set_connections(all[name].connections);
  }
}

}  // namespace

void inspect_activity(Services& services, const CallPtr& call, std::string_view message) {
  quoratepb::ActivityRequest request;
  if (!parse_or_fail(message, *call, request)) return;
  if (services.inspection == nullptr) return call->fail(no_inspection());
  if (!permit(services, *call, auth::Action::show_status)) return;
  const Clock::Steady now = services.inspection->clock().now();
  quoratepb::ActivityResponse response;
  fill_header(services.header(), *response.mutable_header());
  response.set_time_seconds(std::chrono::duration<double>(now.time_since_epoch()).count());
  services.inspection->counts_v2_until = now + kCountsFor;
  add_methods(services, response);
  const Status is_root = check_caller(services, *call, [](const auto& authorizer, const auto& who) {
    return authorizer.may(who, auth::Action::show_busiest);
  });
  if (is_root) {
    add_busiest(*services.inspection, now, response);
    add_open(services, response);
  }
  call->send(Reply{response});
}

}  // namespace quorate::v3
