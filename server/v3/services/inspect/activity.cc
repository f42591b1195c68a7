// Inspect.Activity: the requests that this member serves.
#include <chrono>
#include <numeric>
#include <string>
#include <utility>

#include "common/wire.h"
#include "proto/inspect.pb.h"
#include "server/v3/rpc/caller.h"
#include "server/v3/rpc/request.h"
#include "server/v3/services/inspect/inspect_service.h"
#include "server/v3/services/inspect/inspection.h"

namespace quorate::v3 {
namespace {

using inspect::Use;
using RequestCounts = replica::Counters::Requests;

// The member counts the busiest names for this long after somebody has asked for them.
constexpr std::chrono::seconds kCountsFor{30};
constexpr std::size_t kBusiestShown = 20;
constexpr std::size_t kLatencyBounds = 18;  // up to 16 s

// The last field with this number, as protobuf takes it. Empty if there is none.
std::string_view bytes_field(std::string_view message, std::uint32_t number) {
  wire::Reader reader{message};
  std::string_view found;
  while (const auto field = reader.next()) {
    if (field->number == number && field->type == wire::Type::bytes) found = field->bytes;
  }
  return found;
}

// The key of a range, a put or a deletion.
std::string_view key_field(std::string_view request) {
  return bytes_field(request, etcdserverpb::RangeRequest::kKeyFieldNumber);
}

void count_key(Inspection::Activity& activity, std::string_view key, Use use, Clock::Steady now) {
  if (!key.empty()) activity.prefixes.add(inspect::counted_prefix(key), use, now);
}

// The branch that will be taken is not known yet. So this counts the operations for success, or the
// comparisons if there are none.
Use count_txn_keys(Inspection::Activity& activity, std::string_view txn, Clock::Steady now) {
  using etcdserverpb::RequestOp;
  using etcdserverpb::TxnRequest;
  Use use = Use::read;
  bool has_operations = false;
  for (wire::Reader reader{txn}; const auto field = reader.next();) {
    if (field->number != TxnRequest::kSuccessFieldNumber) continue;
    const auto op = wire::Reader{field->bytes}.next();
    if (!op || op->number >= RequestOp::kRequestTxnFieldNumber) continue;
    const bool reads = op->number == RequestOp::kRequestRangeFieldNumber;
    count_key(activity, key_field(op->bytes), reads ? Use::read : Use::write, now);
    if (!reads) use = Use::write;
    has_operations = true;
  }
  if (has_operations) return use;
  for (wire::Reader reader{txn}; const auto field = reader.next();) {
    if (field->number != TxnRequest::kCompareFieldNumber) continue;
    count_key(activity, bytes_field(field->bytes, etcdserverpb::Compare::kKeyFieldNumber), use,
              now);
  }
  return use;
}

// "ann@10.0.0.7", or the address alone. A client's connections differ only in their ports.
std::string client_name(const Services& services, const Call& call) {
  const std::string& remote = call.context().remote;
  const std::string host = remote == "@" ? "unix" : remote.substr(0, remote.rfind(':'));
  const auto who = caller_of(services, call);
  return who && !who->username.empty() ? who->username + '@' + host : host;
}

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
}

void fill_rate(const inspect::Busiest::Rate& rate, quoratepb::Busiest& out) {
  out.set_name(rate.name);
  out.set_reads_per_second(rate.reads_per_second);
  out.set_writes_per_second(rate.writes_per_second);
}

void add_busiest(Inspection& inspection, Clock::Steady now, quoratepb::ActivityResponse& response) {
  auto& activity = inspection.activity;
  if (!activity || now > activity->until) {
    activity = Inspection::Activity{inspect::Busiest{now}, inspect::Busiest{now}, now};
  }
  activity->until = now + kCountsFor;
  for (const auto& rate : activity->prefixes.rates(kBusiestShown, now)) {
    fill_rate(rate, *response.add_prefixes());
  }
  for (const auto& rate : activity->clients.rates(kBusiestShown, now)) {
    fill_rate(rate, *response.add_clients());
  }
}

}  // namespace

void count_activity(Services& services, const Method& method, const Call& call,
                    std::string_view message) {
  if (method.service != "etcdserverpb.KV" || method.name == "Compact") return;
  auto& activity = services.inspection->activity;
  ENSURE(activity.has_value());
  const Clock::Steady now = services.inspection->clock().now();
  if (now > activity->until) return activity.reset();
  Use use = method.name.starts_with("Range") ? Use::read : Use::write;
  if (method.name == "Txn") {
    use = count_txn_keys(*activity, message, now);
  } else {
    count_key(*activity, key_field(message), use, now);
  }
  activity->clients.add(client_name(services, call), use, now);
}

void inspect_activity(Services& services, const CallPtr& call, std::string_view message) {
  quoratepb::ActivityRequest request;
  if (!parse_or_fail(message, *call, request)) return;
  if (services.inspection == nullptr) return call->fail(no_inspection());
  if (!permit(services, *call, auth::Action::show_status)) return;
  const Clock::Steady now = services.inspection->clock().now();
  quoratepb::ActivityResponse response;
  fill_header(services.header(), *response.mutable_header());
  response.set_time_seconds(std::chrono::duration<double>(now.time_since_epoch()).count());
  add_methods(services, response);
  const Status is_root = check_caller(services, *call, [](const auto& authorizer, const auto& who) {
    return authorizer.may(who, auth::Action::show_busiest);
  });
  if (is_root) add_busiest(*services.inspection, now, response);
  call->send(Reply{response});
}

}  // namespace quorate::v3
