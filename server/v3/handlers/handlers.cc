#include "server/v3/handlers/handlers.h"

#include <algorithm>
#include <charconv>
#include <functional>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <absl/strings/ascii.h>
#include <absl/strings/numbers.h>
#include <absl/strings/str_replace.h>
#include <absl/strings/str_split.h>
#include <boost/algorithm/string/classification.hpp>
#include <boost/algorithm/string/split.hpp>

#include "common/json/writer.h"
#include "common/version.h"
#include "server/http/text_handler.h"
#include "server/metrics/server_metrics.h"

namespace quorate::v3 {
namespace {

std::vector<std::string> values_of(std::string_view query, std::string_view name) {
  std::vector<std::string> parts;
  boost::split(parts, query, boost::is_any_of("&"));
  std::vector<std::string> values;
  for (const auto& part : parts) {
    const auto equals = part.find('=');
    if (std::string_view{part}.substr(0, equals) != name) continue;
    values.push_back(equals == std::string::npos ? "" : part.substr(equals + 1));
  }
  return values;
}

std::optional<unsigned> number_in(std::string_view text) {
  unsigned number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc{} || end != text.data() + text.size()) return {};
  return number;
}

// The members that a StatefulSet with this many replicas has no pod for. It names its pods NAME-0,
// NAME-1 and so on. Members with other names run elsewhere.
//
// The chart's hook asks /readyz?replicas=3 before it leaves three pods. A ready member named NAME-0
// responds with status 409 if the cluster has a member NAME-3 or higher.
std::string members_without_pod(const replica::Replica& replica, unsigned replicas) {
  const auto& members = replica.state().members();
  const membership::Member* const self = members.find(replica.config().id);
  if (self == nullptr) return {};
  const std::string prefix = self->name.substr(0, self->name.rfind('-')) + '-';
  std::vector<std::string> names;
  for (const membership::Member& member : members.list()) {
    if (!member.name.starts_with(prefix)) continue;
    const auto ordinal = number_in(std::string_view{member.name}.substr(prefix.size()));
    if (ordinal && *ordinal >= replicas) names.push_back(member.name);
  }
  std::ranges::sort(names);
  std::string text;
  for (const std::string& name : names) text += (text.empty() ? "" : " and ") + name;
  return text;
}

// A handler whose response depends on a read of the store.
class CheckHandler : public net::Responder {
 public:
  CheckHandler(Services& services, metrics::Server& counters, net::ExchangePtr exchange,
               std::string query)
      : services_{services},
        counters_{counters},
        exchange_{std::move(exchange)},
        query_{std::move(query)} {
    exchange_->limit_body_time();
  }

  void on_body(std::string_view /*bytes*/) override {}
  void on_cancelled() override {}

 protected:
  // Calls back with the read's error message, or with an empty text on success.
  void check_linearizable_read(std::function<void(std::string)> then) {
    services_.replica.reads().confirm(
        [self = net::ResponderPtr{this}, then = std::move(then)](Status status) {
          then(status ? std::string{} : status.error().message);
        });
  }
  // Why clients should use other members now; empty if there is no such reason.
  [[nodiscard]] std::string read_error() const {
    if (services_.phase == Phase::starting) return still_starting().message;
    if (services_.phase == Phase::stopping) return etcd_error::kStopped().message;
    if (services_.maintenance.has_failed_read()) return std::string{kUnreadable};
    return std::string{services_.budget.is_starved() ? kStarved : ""};
  }
  [[nodiscard]] const replica::Alarms& alarms() const { return services_.replica.state().alarms(); }
  [[nodiscard]] bool asks(std::string_view name, std::string_view value = {}) const {
    const auto values = values_of(query_, name);
    return value.empty() ? !values.empty() : std::ranges::count(values, value) > 0;
  }

  Services& services_;
  metrics::Server& counters_;
  net::ExchangePtr exchange_;
  std::string query_;
};

// {"health":"true","reason":""}
class HealthHandler final : public CheckHandler {
 public:
  using CheckHandler::CheckHandler;

  void on_end() override {
    if (const std::string alarm = first_alarm(); !alarm.empty()) return respond("ALARM " + alarm);
    if (asks("serializable", "true")) return respond(serializable_error());
    // Liveness probes ask for a serializable read. They must pass: a restart repairs nothing.
    if (services_.is_corrupt && !asks("exclude", "CORRUPT")) return respond(std::string{kCorrupt});
    if (!services_.has_leader()) return respond("RAFT NO LEADER");
    if (const std::string error = read_error(); !error.empty())
      return respond("RANGE ERROR:" + error);
    check_linearizable_read([this](const std::string& error) {
      respond(error.empty() ? error : "RANGE ERROR:" + error);
    });
  }

 private:
  // A load balancer asks a read replica this in order to send it serializable reads, and a starting
  // member serves none. A voter passes, because its liveness probe may use this query.
  [[nodiscard]] std::string serializable_error() const {
    const replica::Config& config = services_.replica.config();
    if (services_.phase != Phase::starting || !config.is_read_replica) return {};
    const auto* const self = services_.replica.state().members().find(config.id);
    return self == nullptr || self->is_learner ? "RANGE ERROR:" + read_error() : "";
  }

  // The name of the first raised alarm that the query does not exclude; empty if there is none.
  [[nodiscard]] std::string first_alarm() const {
    for (const auto& alarm : alarms().list(etcdserverpb::NONE)) {
      const std::string& name = etcdserverpb::AlarmType_Name(alarm.type);
      if (name.empty()) return "UNKNOWN";
      if (!asks("exclude", name)) return name;
    }
    return {};
  }

  void respond(const std::string& reason) {
    (reason.empty() ? counters_.health_success : counters_.health_failures).add(1);
    json::Object body;
    body.add("health", reason.empty() ? "true" : "false").add("reason", reason);
    if (reason.empty()) return exchange_->respond(200, {http::kPlainText}, body.text());
    exchange_->respond(503, {http::kPlainText, http::kNoSniff}, body.line());
  }
};

// /livez, /readyz and their single checks.
class ProbeHandler final : public CheckHandler {
 public:
  ProbeHandler(Services& services, const HandlerSources& sources, net::ExchangePtr exchange,
               std::string query, std::string type, std::vector<std::string> checks)
      : CheckHandler{services, sources.health, std::move(exchange), std::move(query)},
        sources_{sources},
        type_{std::move(type)},
        checks_{std::move(checks)} {}

  void on_end() override { run_next(); }

 private:
  void run_next() {
    while (next_ < checks_.size()) {
      const std::string& check = checks_[next_++];
      if (asks("exclude", check)) continue;
      if (type_ == "readyz" && check.ends_with("_read") && !read_error().empty()) {
        note(check, read_error());
        continue;
      }
      if (check == "linearizable_read") {
        return check_linearizable_read([this](const std::string& error) {
          note("linearizable_read", error);
          run_next();
        });
      }
      note(check, check_now(check));
    }
    // A parameter, because etcd ignores it, while it refuses an unknown path.
    if (type_ == "readyz" && asks("include", "peers")) return check_peers();
    respond();
  }

  void check_peers() {
    using membership::RolloutCheck;
    if (services_.rollout_check == RolloutCheck::passed) {
      note("peers", {});
      return respond();
    }
    services_.rollout_check = RolloutCheck::held;
    if (has_failed_) return respond();
    sources_.check_peers([this, self = net::ResponderPtr{this}](const std::string& error) {
      if (error.empty()) services_.rollout_check = RolloutCheck::passed;
      note("peers", error);
      respond();
    });
  }

  // The error of a check that needs no waiting; empty if it passes. A serializable read always
  // does.
  [[nodiscard]] std::string check_now(std::string_view check) const {
    if (check == "data_corruption" && alarms().is_raised(etcdserverpb::CORRUPT)) {
      return "alarm activated: CORRUPT";
    }
    if (check == "data_corruption" && services_.is_corrupt) return std::string{kCorrupt};
    const bool refuses = check == "non_learner" && services_.refuses_as_learner();
    return refuses ? "not supported for learner" : "";
  }

  void note(const std::string& check, const std::string& error) {
    const bool is_good = error.empty();
    counters_.healthcheck.with({type_, check}).set(is_good ? 1 : 0);
    counters_.healthchecks.with({type_, check, is_good ? "success" : "error"}).add(1);
    if (error.empty()) {
      lines_ += "[+]" + check + " ok\n";
      return;
    }
    has_failed_ = true;
    lines_ += "[-]" + check + " failed: " + error + "\n";
  }

  void respond() {
    const net::HeaderLines headers = {http::kPlainText, http::kNoSniff};
    if (has_failed_) return exchange_->respond(503, headers, lines_ + "\n");
    // Only now: the linearizable read has brought the member list up to date.
    for (const std::string& text : values_of(type_ == "readyz" ? query_ : "", "replicas")) {
      const auto replicas = number_in(text);
      if (!replicas) return exchange_->respond(400, headers, "replicas must be a number\n");
      const std::string names = members_without_pod(services_.replica, *replicas);
      if (names.empty()) continue;
      return exchange_->respond(409, headers,
                                "some members would have no pod. Run `quoratectl member remove` "
                                "for " +
                                    names + " first, or raise the number of replicas\n");
    }
    exchange_->respond(200, headers, (asks("verbose") ? lines_ : std::string{}) + "ok\n");
  }

  const HandlerSources& sources_;
  std::string type_;  // livez, readyz
  std::vector<std::string> checks_;
  std::size_t next_ = 0;
  std::string lines_;
  bool has_failed_ = false;
};

using CheckNames = std::initializer_list<std::string_view>;

std::vector<std::string> checks_below(std::string_view base, CheckNames all,
                                      std::string_view path) {
  if (!path.starts_with(base)) return {};
  path.remove_prefix(base.size());
  if (path.empty()) return {all.begin(), all.end()};
  for (const std::string_view check : all) {
    if (path.front() == '/' && path.substr(1) == check) return {std::string{check}};
  }
  return {};
}

// The checks behind a probe's path: all of them, a single one, or none when there is no such path.
std::vector<std::string> checks_of(std::string_view path) {
  auto checks = checks_below("/livez", {"serializable_read"}, path);
  if (!checks.empty()) return checks;
  return checks_below("/readyz",
                      {"data_corruption", "serializable_read", "linearizable_read", "non_learner"},
                      path);
}

// Reads an Accept-Encoding such as "br, gzip;q=0.5, *;q=0" (RFC 9110 §12.5.3). A weight of 0
// refuses a coding, and the star stands for all codings that the list does not name.
ContentCoding coding_for(std::string_view accepted) {
  const std::string list =
      absl::StrReplaceAll(absl::AsciiStrToLower(std::string{accepted}), {{" ", ""}, {"\t", ""}});
  ContentCoding coding = ContentCoding::identity;
  for (const absl::string_view item : absl::StrSplit(list, ',')) {
    const std::pair<std::string, std::string> parts = absl::StrSplit(item, ";q=");
    const auto& [name, weight] = parts;
    if (name != "gzip" && name != "*") continue;
    double number = 0;
    const bool is_allowed = weight.empty() || (absl::SimpleAtod(weight, &number) && number > 0);
    coding = is_allowed ? ContentCoding::gzip : ContentCoding::identity;
    if (name == "gzip") break;
  }
  return coding;
}

class MetricsHandler final : public net::Responder {
 public:
  MetricsHandler(const HandlerSources& sources, const net::RequestHead& head,
                 net::ExchangePtr exchange)
      : sources_{sources},
        exchange_{std::move(exchange)},
        coding_{coding_for(head.headers->find("accept-encoding"))} {
    exchange_->limit_body_time();
  }

  void on_body(std::string_view /*bytes*/) override {}
  void on_end() override {
    sources_.scrape(coding_, [exchange = exchange_, coding = coding_](std::string body) {
      net::HeaderLines headers{{"content-type", "text/plain; version=0.0.4; charset=utf-8"}};
      if (coding == ContentCoding::gzip) {
        headers.push_back({"content-encoding", "gzip"});
        headers.push_back({"vary", "accept-encoding"});
      }
      exchange->respond(200, headers, std::move(body));
    });
  }
  void on_cancelled() override {}

 private:
  const HandlerSources& sources_;
  net::ExchangePtr exchange_;
  ContentCoding coding_;
};

bool is_status_path(std::string_view path) {
  return path == "/version" || path == "/debug/vars" || is_monitor_path(path);
}

}  // namespace

bool is_monitor_path(std::string_view path) {
  return path == "/metrics" || path == "/health" || !checks_of(path).empty();
}

std::string version_body(const Services& services) {
  const auto& cluster = services.replica.cluster_version();
  const std::string server{services.version()};
  json::Object body;
  body.add("etcdserver", server).add("etcdcluster", cluster.empty() ? "not_decided" : cluster);
  if (minor_of(server) >= 6) {
    body.add("storage", is_decided(cluster) ? cluster_version_of(server) : "unknown");
  }
  return body.text();
}

net::ResponderPtr open_status_handler(Services& services, const HandlerSources& sources,
                                      const net::RequestHead& head, net::ExchangePtr exchange) {
  if (!is_status_path(head.path)) return nullptr;
  // These two paths accept any method, as their handlers in Go do.
  if (head.path == "/metrics") return new MetricsHandler{sources, head, std::move(exchange)};
  if (head.path == "/debug/vars") {
    return http::open_handler(std::move(exchange), 200,
                              {{"content-type", "application/json; charset=utf-8"}},
                              sources.variables());
  }
  if (head.method != "GET") return http::open_wrong_method(std::move(exchange), "GET");
  if (head.path == "/version") {
    return http::open_handler(std::move(exchange), 200, {{"content-type", "application/json"}},
                              version_body(services));
  }
  std::string query{head.query};
  if (head.path == "/health") {
    return new HealthHandler{services, sources.health, std::move(exchange), std::move(query)};
  }
  const std::string type{head.path.substr(1, head.path.find('/', 1) - 1)};
  return new ProbeHandler{services,         sources, std::move(exchange),
                          std::move(query), type,    checks_of(head.path)};
}

}  // namespace quorate::v3
