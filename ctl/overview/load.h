// The requests that members have served between two readings of their counters. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace quoratepb {
class ActivityResponse;
}

namespace quorate::ctl::overview {

struct MethodLoad {
  double requests = 0;  // a second
  double failures = 0;
  std::map<double, double> latencies;  // requests a second, by their bucket's upper bound

  void add(const MethodLoad& other);
  // The seconds within which this share of the requests has ended. It is interpolated in a bucket.
  [[nodiscard]] std::optional<double> latency(double share) const;
};

struct KeyLoad {
  double reads = 0;  // a second
  double writes = 0;
  double read_bytes = 0;  // of a client, a second
  double written_bytes = 0;
  std::uint64_t watches = 0;  // that a client has open
  std::uint64_t connections = 0;

  [[nodiscard]] double weight() const;  // of the requests and the bytes, in requests a second
};

struct Load {
  std::int64_t time = 0;                        // Unix time
  std::vector<std::string> endpoints;           // whose requests are counted
  std::map<std::string, std::string> failures;  // why other endpoints are not
  bool has_etcd = false;                        // which tells no prefixes and clients
  std::map<std::string, MethodLoad> methods;
  std::map<std::string, KeyLoad> prefixes;
  std::map<std::string, KeyLoad> clients;

  // Adds a member's requests. Returns false, and adds nothing, if it has restarted in between.
  bool add(const quoratepb::ActivityResponse& before, const quoratepb::ActivityResponse& after);
  [[nodiscard]] MethodLoad total() const;
};

// The counters on etcd's page of metrics, which was read at `time_seconds`.
[[nodiscard]] quoratepb::ActivityResponse activity_in(std::string_view metrics,
                                                      double time_seconds);

// The busiest first.
[[nodiscard]] std::vector<std::pair<std::string, MethodLoad>> ranked(
    const std::map<std::string, MethodLoad>& methods);
[[nodiscard]] std::vector<std::pair<std::string, KeyLoad>> ranked(
    const std::map<std::string, KeyLoad>& names);
// The clients with the largest share of the weight, the watches and the connections first. So a
// short table has space for a client that leaks, although it makes few requests.
[[nodiscard]] std::vector<std::pair<std::string, KeyLoad>> ranked_by_share(
    const std::map<std::string, KeyLoad>& clients);

}  // namespace quorate::ctl::overview
