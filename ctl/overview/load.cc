#include "ctl/overview/load.h"

#include <algorithm>
#include <cmath>
#include <cstdlib>
#include <functional>
#include <limits>

#include "common/request_weight.h"
#include "ctl/overview/metrics_page.h"
#include "proto/inspect.pb.h"

namespace quorate::ctl::overview {
namespace {

const quoratepb::MethodActivity& method_in(const quoratepb::ActivityResponse& activity,
                                           const std::string& name) {
  const auto& all = activity.methods();
  const auto found = std::ranges::find(all, name, &quoratepb::MethodActivity::method);
  return found == all.end() ? quoratepb::MethodActivity::default_instance() : *found;
}

template <class List>
void add_busiest(const List& list, std::map<std::string, KeyLoad>& names) {
  for (const quoratepb::Busiest& each : list) {
    names[each.name()].reads += each.reads_per_second();
    names[each.name()].writes += each.writes_per_second();
    names[each.name()].read_bytes += each.read_bytes_per_second();
    names[each.name()].written_bytes += each.written_bytes_per_second();
  }
}

}  // namespace

void MethodLoad::add(const MethodLoad& other) {
  requests += other.requests;
  failures += other.failures;
  for (const auto& [bound, rate] : other.latencies) latencies[bound] += rate;
}

std::optional<double> MethodLoad::latency(double share) const {
  double rank = 0;
  for (const auto& [bound, rate] : latencies) rank += rate * share;
  double lower = 0;
  for (const auto& [bound, rate] : latencies) {
    if (rate > 0 && rank <= rate) {
      return std::isinf(bound) ? lower : lower + (bound - lower) * rank / rate;
    }
    rank -= rate;
    lower = bound;
  }
  return std::nullopt;
}

double KeyLoad::weight() const {
  return reads + writes + (read_bytes + written_bytes) / kBytesPerRequest;
}

bool Load::add(const quoratepb::ActivityResponse& before,
               const quoratepb::ActivityResponse& after) {
  const double seconds = after.time_seconds() - before.time_seconds();
  const auto has_shrunk = [&](const quoratepb::MethodActivity& old) {
    return method_in(after, old.method()).requests() < old.requests();
  };
  if (!(seconds > 0) || std::ranges::any_of(before.methods(), has_shrunk)) return false;
  const auto rate = [&](std::uint64_t old, std::uint64_t now) {
    return static_cast<double>(now - std::min(old, now)) / seconds;
  };
  for (const quoratepb::MethodActivity& now : after.methods()) {
    const quoratepb::MethodActivity& old = method_in(before, now.method());
    if (now.requests() == old.requests() || now.method() == "Activity") continue;  // that is us
    MethodLoad& load = methods[now.method()];
    load.requests += rate(old.requests(), now.requests());
    load.failures += rate(old.failures(), now.failures());
    for (int i = 0; i < now.latency_counts_size(); ++i) {
      const double bound = i < after.latency_bounds_size()
                               ? after.latency_bounds(i)
                               : std::numeric_limits<double>::infinity();
      load.latencies[bound] +=
          rate(i < old.latency_counts_size() ? old.latency_counts(i) : 0, now.latency_counts(i));
    }
  }
  add_busiest(after.prefixes(), prefixes);
  add_busiest(after.clients(), clients);
  for (const quoratepb::OpenByClient& each : after.open()) {
    clients[each.name()].watches += each.watches();
    clients[each.name()].connections += each.connections();
  }
  return true;
}

MethodLoad Load::total() const {
  MethodLoad sum;
  for (const auto& [name, method] : methods) sum.add(method);
  return sum;
}

// A stream is counted only when it ends, and mostly as a failure. So streams are left out.
quoratepb::ActivityResponse activity_in(std::string_view metrics, double time_seconds) {
  std::map<std::string, quoratepb::MethodActivity> methods;
  for (const Metric& metric : metrics_named(metrics, "grpc_server_handled_total")) {
    if (metric.count() == 0 || metric.label("grpc_type") != "unary") continue;
    quoratepb::MethodActivity& method = methods[metric.label("grpc_method")];
    const auto count = static_cast<std::uint64_t>(metric.count());
    method.set_requests(method.requests() + count);
    if (metric.label("grpc_code") != "OK") method.set_failures(method.failures() + count);
  }
  // All methods have the same buckets, which ascend, and each of which includes those before it.
  std::map<std::string, std::map<double, std::int64_t>> buckets;
  for (const Metric& metric : metrics_named(metrics, "grpc_server_handling_seconds_bucket")) {
    const double bound = std::strtod(metric.label("le").c_str(), nullptr);
    if (!std::isnan(bound)) buckets[metric.label("grpc_method")][bound] += metric.count();
  }
  quoratepb::ActivityResponse activity;
  activity.set_time_seconds(time_seconds);
  for (auto& [name, method] : methods) {
    const bool needs_bounds = activity.latency_bounds().empty();
    std::int64_t below = 0;
    for (const auto& [bound, count] : buckets[name]) {
      if (needs_bounds && !std::isinf(bound)) activity.add_latency_bounds(bound);
      method.add_latency_counts(static_cast<std::uint64_t>(count - std::min(below, count)));
      below = count;
    }
    method.set_method(name);
    *activity.add_methods() = std::move(method);
  }
  return activity;
}

std::vector<std::pair<std::string, MethodLoad>> ranked(
    const std::map<std::string, MethodLoad>& methods) {
  std::vector<std::pair<std::string, MethodLoad>> list{methods.begin(), methods.end()};
  std::ranges::stable_sort(list, std::greater{},
                           [](const auto& each) { return each.second.requests; });
  return list;
}

std::vector<std::pair<std::string, KeyLoad>> ranked(const std::map<std::string, KeyLoad>& names) {
  std::vector<std::pair<std::string, KeyLoad>> list{names.begin(), names.end()};
  std::ranges::stable_sort(list, std::greater{},
                           [](const auto& each) { return each.second.weight(); });
  return list;
}

std::vector<std::pair<std::string, KeyLoad>> ranked_by_share(
    const std::map<std::string, KeyLoad>& clients) {
  // The sums begin above zero, so that the only watch or connection is not a large share.
  KeyLoad sum{.watches = 100, .connections = 100};
  double weight = 1;
  for (const auto& [name, client] : clients) {
    weight += client.weight();
    sum.watches += client.watches;
    sum.connections += client.connections;
  }
  auto list = ranked(clients);
  std::ranges::stable_sort(list, std::greater{}, [&](const auto& each) {
    const KeyLoad& client = each.second;
    return client.weight() / weight +
           static_cast<double>(client.watches) / static_cast<double>(sum.watches) +
           static_cast<double>(client.connections) / static_cast<double>(sum.connections);
  });
  return list;
}

}  // namespace quorate::ctl::overview
