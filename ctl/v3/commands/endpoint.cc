#include <algorithm>
#include <functional>
#include <optional>
#include <ostream>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "common/client/errors.h"
#include "common/json/reader.h"
#include "common/text/go_text.h"
#include "ctl/shell/io/hint.h"
#include "ctl/shell/io/terminal.h"
#include "ctl/shell/text/text.h"
#include "ctl/v3/client/http_get.h"
#include "ctl/v3/commands/commands.h"
#include "ctl/v3/commands/endpoint_list.h"
#include "ctl/v3/context.h"
#include "ctl/v3/next_step.h"
#include "ctl/v3/output/formats.h"

namespace quorate::ctl::v3 {
namespace {

using Instant = EventLoop::Instant;

// Call after the environment is applied, because ETCDCTL_CLUSTER may set the flag.
Scope scope_of(bool is_cluster) {
  return is_cluster ? Scope::cluster : Scope::given;
}

// ---- health

struct EndpointHealth {
  std::string endpoint;
  bool is_healthy = false;
  std::string took;   // a duration as Go prints it; empty if no request was sent
  std::string error;  // empty = none
};

Outcome<> print_health(Context& context, const std::vector<EndpointHealth>& list) {
  if (context.printer().format() == OutputFormat::simple) {  // failures go to stderr
    for (const auto& [endpoint, is_healthy, took, error] : list) {
      if (error.empty()) {
        context.out() << fmt::format("{} is healthy: successfully committed proposal: took = {}\n",
                                     endpoint, took);
      } else {
        context.err() << fmt::format("{} is unhealthy: failed to commit proposal: {}\n", endpoint,
                                     error);
      }
    }
    return {};
  }
  Table table{{"endpoint", "health", "took", "error"}, {}};
  std::vector<json::Object> objects;
  for (const auto& [endpoint, is_healthy, took, error] : list) {
    table.rows.push_back({endpoint, fmt::to_string(is_healthy), took, error});
    json::Object& object = objects.emplace_back().add("endpoint", endpoint);
    object.add("health", is_healthy).add("took", took).add_unless_empty("error", error);
  }
  const auto fields = [&](Fields& lines) {
    for (const EndpointHealth& each : list) {
      lines.quoted("Endpoint", each.endpoint).add("Health", each.is_healthy);
      lines.add("Took", each.took).add("Error", each.error).line("");
    }
  };
  return context.printer().print(
      {.table = table, .json = json::text_of(objects), .fields = fields});
}

// Whether one endpoint takes part in a quorum: a linearizable read, then the alarms.
class HealthCheck {
 public:
  HealthCheck(const std::string& endpoint, std::unique_ptr<Client> client, Deadline deadline,
              std::function<void(EndpointHealth)> done)
      : client_{std::move(client)},
        deadline_{deadline},
        done_{std::move(done)},
        began_{std::chrono::steady_clock::now()} {
    health_.endpoint = endpoint;
    ask_read();
  }

 private:
  void ask_read() {
    pb::RangeRequest request;
    request.set_key("health");
    call_ = client_->core().start(
        rpc::kRange, request, {deadline_}, [this](const Result<pb::RangeResponse>& response) {
          health_.took = go_duration(std::chrono::steady_clock::now() - began_);
          if (!response && client::is(response.error(), client::kUserEmpty)) return ask_server();
          // A read that is denied permission has still gone through a quorum.
          if (!response && response.error().code != Code::permission_denied) {
            finish(error_text(response.error()));
          } else {
            ask_alarms();
          }
        });
  }

  void ask_alarms() {
    pb::AlarmRequest request;
    request.set_action(pb::AlarmRequest::GET);
    call_ = client_->core().start(
        rpc::kAlarm, request, {deadline_}, [this](const Result<pb::AlarmResponse>& alarms) {
          finish(alarms ? alarm_text(*alarms) : "Unable to fetch the alarm list");
        });
  }

  // The server makes the same checks for /health, which needs no login.
  void ask_server() {
    const Instant now = std::chrono::steady_clock::now();
    round_.emplace(client_->loop(), deadline_.value_or(now + std::chrono::years{1}) - now);
    ask_page(*round_, client_->config(), client_->config().endpoints.front(), "/health",
             [this](const Result<http::Response>& page) {
               health_.took = go_duration(std::chrono::steady_clock::now() - began_);
               finish(page ? reason_in(page->body) : "/health: " + page.error().message);
             });
  }

  // Empty if the member is healthy.
  static std::string reason_in(const std::string& page) {
    const auto report = json::Value::parse(page);
    if (report["health"].text() == "true") return {};
    const std::string reason = report["reason"].text();
    return reason.empty() ? client::kUserEmpty.text() : reason;
  }

  static std::string alarm_text(const pb::AlarmResponse& response) {
    if (response.alarms().empty()) return {};
    std::string text = "Active Alarm(s): ";
    for (const pb::AlarmMember& alarm : response.alarms()) {
      const bool is_known = alarm.alarm() == pb::NOSPACE || alarm.alarm() == pb::CORRUPT;
      text += (is_known ? pb::AlarmType_Name(alarm.alarm()) : "UNKNOWN") + ' ';
    }
    return text;
  }

  void finish(std::string error) {
    health_.is_healthy = error.empty();
    health_.error = std::move(error);
    done_(health_);
  }

  std::unique_ptr<Client> client_;
  Deadline deadline_;
  std::function<void(EndpointHealth)> done_;
  Instant began_;
  EndpointHealth health_;
  std::unique_ptr<client::Pending> call_;
  std::optional<client::Round> round_;
};

class Health final : public ClientCommand {
 public:
  explicit Health(const bool& is_cluster)
      : ClientCommand{{.use = "health",
                       .summary = "Check the health of each endpoint",
                       .description = "Makes a linearizable read through each endpoint and checks "
                                      "for alarms. Exits with status 1\n"
                                      "unless all endpoints are healthy. Needs no credentials.",
                       .examples = "  quoratectl endpoint health\n"
                                   "  quoratectl endpoint health --cluster -w table",
                       .group = Group::none}},
        is_cluster_{is_cluster} {}

  Outcome<> run(Context& context, const std::vector<std::string>&) override;

 private:
  const bool& is_cluster_;
};

// Checks all endpoints at once, and lists them in the order in which they respond.
Outcome<> Health::run(Context& context, const std::vector<std::string>&) {
  if (const auto config = context.client_config(); !config) return config.error();
  const auto endpoints = endpoints_of(context, scope_of(is_cluster_));
  if (!endpoints) return endpoints.error();
  std::vector<EndpointHealth> list;
  std::vector<std::unique_ptr<HealthCheck>> checks;
  for (const std::string& endpoint : *endpoints) {
    auto client = context.connect_to(endpoint);
    if (!client && client.error().status == kExitBadArgs) return client.error();
    if (!client) {
      list.push_back({endpoint, false, "", client.error().text});
      continue;
    }
    checks.push_back(std::make_unique<HealthCheck>(
        endpoint, std::move(*client), context.deadline(),
        [&list](EndpointHealth health) { list.push_back(std::move(health)); }));
  }
  context.loop().run_until([&] { return list.size() == endpoints->size(); });
  const bool is_well = std::all_of(list.begin(), list.end(),
                                   [](const EndpointHealth& each) { return each.error.empty(); });
  if (auto printed = print_health(context, list); !printed) return printed;
  if (is_well) return {};
  Failure failure{kExitError, "unhealthy cluster"};
  for (const EndpointHealth& each : list) {
    if (failure.after.empty() && is_terminal(STDERR_FILENO))
      failure.after = next_step_after(each.error);
  }
  return failure;
}

// ---- status and hashkv, which ask one endpoint after the other

template <class Response>
using ByEndpoint = std::vector<std::pair<std::string, Response>>;

// `name` is that of the response in each JSON object.
template <class Response>
std::string json_by_endpoint(const ByEndpoint<Response>& list, const char* name) {
  return json::text_of(json::each(list, [name](const auto& each) {
    return json::Object{}.add("Endpoint", each.first).add(name, json_of(each.second));
  }));
}

std::vector<std::string> status_row(const std::string& endpoint, const pb::StatusResponse& s) {
  const auto bytes = [](std::int64_t size) {
    return static_cast<std::uint64_t>(std::max<std::int64_t>(size, 0));
  };
  const std::uint64_t unused_percent =
      s.dbsize() <= 0 ? 0 : 100 - bytes(s.dbsizeinuse()) * 100 / bytes(s.dbsize());
  return {endpoint,
          fmt::format("{:x}", s.header().member_id()),
          s.version(),
          s.storageversion(),
          size_text(bytes(s.dbsize())),
          size_text(bytes(s.dbsizeinuse())),
          fmt::format("{}%", unused_percent),
          size_text(bytes(s.dbsizequota())),
          fmt::to_string(s.leader() == s.header().member_id()),
          fmt::to_string(s.islearner()),
          std::to_string(s.raftterm()),
          std::to_string(s.raftindex()),
          std::to_string(s.raftappliedindex()),
          fmt::to_string(fmt::join(s.errors(), ", ")),
          s.downgradeinfo().targetversion(),
          fmt::to_string(s.downgradeinfo().enabled())};
}

Report statuses_report(const ByEndpoint<pb::StatusResponse>& list) {
  Table table{
      {"endpoint", "ID", "version", "storage version", "db size", "in use", "percentage not in use",
       "quota", "is leader", "is learner", "raft term", "raft index", "raft applied index",
       "errors", "downgrade target version", "downgrade enabled"},
      {}};
  for (const auto& [endpoint, status] : list) table.rows.push_back(status_row(endpoint, status));
  const auto fields = [&list](Fields& lines) {
    for (const auto& [endpoint, s] : list) {
      lines.header(s.header()).quoted("Version", s.version());
      lines.quoted("StorageVersion", s.storageversion()).add("DBSize", s.dbsize());
      lines.add("DBSizeInUse", s.dbsizeinuse()).add("DBSizeQuota", s.dbsizequota());
      lines.add("Leader", s.leader()).add("IsLearner", s.islearner());
      lines.add("RaftIndex", s.raftindex());
      lines.add("RaftAppliedIndex", s.raftappliedindex());
      lines.add("Errors", fmt::format("[{}]", fmt::join(s.errors(), " ")));
      lines.quoted("Endpoint", endpoint);
      lines.quoted("DowngradeTargetVersion", s.downgradeinfo().targetversion());
      lines.add("DowngradeEnabled", s.downgradeinfo().enabled()).line("");
    }
  };
  return {.table = table, .json = json_by_endpoint(list, "Status"), .fields = fields};
}

Report hashes_report(const ByEndpoint<pb::HashKVResponse>& list) {
  Table table{{"endpoint", "hash", "hash_revision"}, {}};
  for (const auto& [endpoint, r] : list) {
    table.rows.push_back({endpoint, std::to_string(r.hash()), std::to_string(r.hash_revision())});
  }
  const auto fields = [&list](Fields& lines) {
    for (const auto& [endpoint, r] : list) {
      lines.header(r.header()).quoted("Endpoint", endpoint).add("Hash", r.hash());
      lines.add("HashRevision", r.hash_revision()).line("");
    }
  };
  return {.table = table, .json = json_by_endpoint(list, "HashKV"), .fields = fields};
}

// Asks each endpoint in turn and returns the errors. Also prints each error on stderr as
// "Failed to get the WHAT of endpoint E (ERROR)".
template <class Entry, class Ask>
Outcome<std::vector<std::string>> ask_each(Context& context, const bool& is_cluster,
                                           const char* what, std::vector<Entry>& entries, Ask ask) {
  if (const auto config = context.client_config(); !config) return config.error();
  const auto endpoints = endpoints_of(context, scope_of(is_cluster));
  if (!endpoints) return endpoints.error();
  std::vector<std::string> errors;
  for (const std::string& endpoint : *endpoints) {
    const auto client = context.connect_to(endpoint);
    if (!client) {
      if (!is_of_one_member(client.error())) return client.error();
      errors.push_back(client.error().text);
    } else if (auto response = ask(**client); !response) {
      errors.push_back(error_text(response.error()));
    } else {
      entries.push_back({endpoint, std::move(*response)});
      continue;
    }
    context.err() << fmt::format("Failed to get the {} of endpoint {} ({})\n", what, endpoint,
                                 errors.back());
    if (is_terminal(STDERR_FILENO)) context.err() << next_step_after(errors.back());
  }
  return errors;
}

class EndpointStatusCommand final : public ClientCommand {
 public:
  explicit EndpointStatusCommand(const bool& is_cluster)
      : ClientCommand{{.use = "status",
                       .summary = "Show the status of each endpoint",
                       .description =
                           "Prints a line for each endpoint, with its member's ID, versions, "
                           "database size, quota, role,\nRaft progress and errors. -w table names "
                           "the columns.",
                       .examples = "  quoratectl endpoint status --cluster -w table\n"
                                   "  quoratectl endpoint status -w json",
                       .group = Group::none}},
        is_cluster_{is_cluster} {}

  Outcome<> run(Context& context, const std::vector<std::string>&) override {
    ByEndpoint<pb::StatusResponse> list;
    const auto errors = ask_each(context, is_cluster_, "status", list, [&](Client& client) {
      return client.call(rpc::kStatus, {}, context.deadline());
    });
    if (!errors) return errors.error();
    if (auto printed = context.printer().print(statuses_report(list)); !printed) return printed;
    if (context.printer().format() == OutputFormat::simple && wants_hints(context.err())) {
      context.err() << "-w table names these columns, and `" << root().name()
                    << " status` explains the whole cluster.\n";
    }
    if (!errors->empty()) return Failure{kExitError, {}};
    return {};
  }

 private:
  const bool& is_cluster_;
};

class HashKv final : public ClientCommand {
 public:
  explicit HashKv(const bool& is_cluster)
      : ClientCommand{{.use = "hashkv",
                       .summary = "Print the hash of each endpoint's key-value history",
                       .description = "Prints the hash of each endpoint's key-value history. "
                                      "Members with the same history have the\n"
                                      "same hash at the same revision.",
                       .examples = "  quoratectl endpoint hashkv --cluster --rev=1000",
                       .group = Group::none}},
        is_cluster_{is_cluster} {
    flags().add("rev", revision_, "hash the history up to this revision (0: the newest)");
  }

  Outcome<> run(Context& context, const std::vector<std::string>&) override {
    pb::HashKVRequest request;
    request.set_revision(revision_);
    ByEndpoint<pb::HashKVResponse> list;
    const auto errors = ask_each(context, is_cluster_, "hash", list, [&](Client& client) {
      return client.call(rpc::kHashKV, request, context.deadline());
    });
    if (!errors) return errors.error();
    if (auto printed = context.printer().print(hashes_report(list)); !printed) return printed;
    if (!errors->empty()) return Failure{kExitError, errors->back()};
    return {};
  }

 private:
  const bool& is_cluster_;
  std::int64_t revision_ = 0;
};

class Endpoint final : public CommandGroup {
 public:
  Endpoint()
      : CommandGroup{{.use = "endpoint <subcommand>",
                      .summary = "Show the health, status or hash of each endpoint",
                      .description = "Shows the health, status or hash of each endpoint.",
                      .examples = "",
                      .group = Group::maintenance}} {
    flags().add("cluster", is_cluster_, "ask all members of the cluster, not only --endpoints");
    add(std::make_unique<Health>(is_cluster_));
    add(std::make_unique<EndpointStatusCommand>(is_cluster_));
    add(std::make_unique<HashKv>(is_cluster_));
  }

 private:
  bool is_cluster_ = false;
};

}  // namespace

std::unique_ptr<Command> make_endpoint() {
  return std::make_unique<Endpoint>();
}

}  // namespace quorate::ctl::v3
