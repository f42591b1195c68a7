#include "ctl/migrate/probe.h"

#include <algorithm>
#include <limits>
#include <memory>
#include <utility>

#include <fmt/format.h>

#include "common/client/errors.h"
#include "common/json/reader.h"
#include "ctl/shell/io/progress_line.h"
#include "ctl/shell/text/shown.h"
#include "ctl/v3/client/http_get.h"
#include "ctl/v3/client/status_alarms.h"
#include "ctl/v3/context.h"

namespace quorate::ctl::migrate {
namespace {

namespace pb = etcdserverpb;

// A member that has just started gets this long to connect to the others.
constexpr std::chrono::seconds kConnectingTime{3};
constexpr std::chrono::milliseconds kConnectingPause{100};

Kind kind_in(const std::string& metrics) {
  const auto has = [&](const std::string& text) { return metrics.find(text) != std::string::npos; };
  if (has("\nquorate_version{")) return Kind::quorate;
  return has("\netcd_server_version{") ? Kind::etcd : Kind::unknown;
}

json::Value member_of(const Result<std::string>& body, const char* name) {
  return body ? json::Value::parse(*body)[name] : json::Value{};
}

class ClusterProber {
 public:
  ClusterProber(v3::Context& context, v3::ClientConfig config)
      : context_{context}, config_{std::move(config)}, progress_{context.err()} {}

  Probe run(const pb::MemberListResponse& list);

 private:
  struct Asked {
    MemberFacts facts;
    std::unique_ptr<v3::Client> client{};  // null if the member gives no status
  };

  Asked meet(const pb::Member& member);
  Result<std::string> page_of(const MemberFacts& member, const char* target) const;
  Status read_endpoints(MemberFacts& facts);
  Result<pb::StatusResponse> status_of(v3::Client& client) const;
  void take_status(const pb::StatusResponse& status, MemberFacts& facts);
  void compare(Asked& member);
  void check_connections();
  void add_missing_connections(const MemberFacts& member);

  v3::Context& context_;
  const v3::ClientConfig config_;
  ProgressLine progress_;
  Probe probe_;
  std::uint64_t committed_ = 0;
  std::int64_t revision_ = std::numeric_limits<std::int64_t>::max();  // that all voters have
};

Probe ClusterProber::run(const pb::MemberListResponse& list) {
  std::vector<Asked> all;
  for (const pb::Member& member : list.members()) all.push_back(meet(member));
  for (Asked& each : all) {
    if (each.client != nullptr) compare(each);
    probe_.members.push_back(std::move(each.facts));
  }
  check_connections();
  progress_.clear();
  std::ranges::sort(probe_.members, {}, &MemberFacts::name);
  return std::move(probe_);
}

ClusterProber::Asked ClusterProber::meet(const pb::Member& member) {
  Asked out{{.id = member.id(), .name = shown(member.name()), .is_learner = member.islearner()}};
  MemberFacts& facts = out.facts;
  if (facts.name.empty()) facts.name = fmt::format("{:x}", facts.id);
  progress_.show("asking " + facts.name);
  facts.error = "it has not started";
  std::vector<std::string> urls{member.clienturls().begin(), member.clienturls().end()};
  std::ranges::stable_partition(
      urls, [&](const std::string& url) { return !config_.login.is_withheld_from(url); });
  for (const std::string& url : urls) {
    facts.endpoint = url;
    const Status read = read_endpoints(facts);
    auto client = v3::Client::make(context_.loop(), config_.for_member(url), context_.err());
    const auto status =
        client ? status_of(**client) : Error{Code::unavailable, client.error().text};
    if (!status) {
      const bool has_tls_failed = !read && is_of_tls(read.error().connect_failure);
      const bool lacks_login = read && config_.login.is_withheld_from(url);
      facts.error = has_tls_failed ? read.error().message : status.error().message;
      if (lacks_login) facts.error += " (" + v3::withheld_login_text(url) + ")";
      facts.is_error_ours = has_tls_failed || lacks_login;
    } else if (status->header().member_id() != facts.id) {
      facts.error = "another member responds at " + url;
      facts.kind = Kind::unknown;
    } else {
      take_status(*status, facts);
      out.client = std::move(*client);
      break;
    }
  }
  return out;
}

Result<std::string> ClusterProber::page_of(const MemberFacts& member, const char* target) const {
  return v3::http_get(context_.loop(), config_, member.endpoint, target,
                      context_.flags().command_timeout);
}

// These HTTP endpoints need no login.
Status ClusterProber::read_endpoints(MemberFacts& facts) {
  const auto metrics = page_of(facts, "/metrics");
  if (!metrics) return metrics.error();
  facts.kind = kind_in(*metrics);
  const std::string version = member_of(page_of(facts, "/version"), "etcdcluster").text();
  if (minor_of(version) > minor_of(probe_.cluster_version)) {
    probe_.cluster_version = version;
  }
  facts.command_line = member_of(page_of(facts, "/debug/vars"), "cmdline").texts();
  return {};
}

Result<pb::StatusResponse> ClusterProber::status_of(v3::Client& client) const {
  return client.call(rpc::kStatus, {}, context_.deadline());
}

void ClusterProber::take_status(const pb::StatusResponse& status, MemberFacts& facts) {
  facts.error.clear();
  facts.is_error_ours = false;
  facts.version = status.version();
  facts.is_leader = status.leader() == facts.id;
  committed_ = std::max(committed_, status.raftindex());
  if (!facts.is_learner) revision_ = std::min(revision_, status.header().revision());
  if (status.downgradeinfo().enabled()) {
    probe_.downgrade_target = status.downgradeinfo().targetversion();
  }
  for (const std::string& alarm : v3::alarms_in(status)) {
    if (std::ranges::count(probe_.alarms, alarm) == 0) probe_.alarms.push_back(alarm);
  }
}

// Asks for the status again, so that the writes since the first round do not count as lag.
void ClusterProber::compare(Asked& member) {
  MemberFacts& facts = member.facts;
  progress_.show("hashing the history of " + facts.name);
  const auto status = status_of(*member.client);
  if (!status) {
    facts.error = status.error().message;
    return;
  }
  facts.lag = committed_ - std::min(committed_, status->raftappliedindex());
  if (facts.is_learner) return;  // a learner refuses to hash
  pb::HashKVRequest request;
  request.set_revision(probe_.hashed_revision = revision_);
  // The member reads its whole history, which may take longer than the default timeout.
  const auto hash = member.client->call(
      rpc::kHashKV, request,
      context_.has_deadline_flag() ? context_.deadline()
                                   : EventLoop::Instant::clock::now() + std::chrono::minutes{10});
  if (hash) facts.hash = HistoryHash{hash->compact_revision(), hash->hash()};
  if (member.client->core().has_token() || (!hash && client::is_denial(hash.error().message))) {
    probe_.has_authentication = true;
  }
}

void ClusterProber::check_connections() {
  progress_.show("checking the connections between the members");
  const auto until = std::chrono::steady_clock::now() + kConnectingTime;
  for (;;) {
    probe_.missing_connections.clear();
    for (const MemberFacts& member : probe_.members) {
      if (member.kind == Kind::quorate && member.runs()) add_missing_connections(member);
    }
    const auto now = std::chrono::steady_clock::now();
    if (probe_.missing_connections.empty() || now >= until) return;
    (void)context_.loop().run_until([] { return false; }, now + kConnectingPause);
  }
}

void ClusterProber::add_missing_connections(const MemberFacts& member) {
  const auto status = member_of(page_of(member, "/debug/vars"), "raft.status");
  for (const MemberFacts& other : probe_.members) {
    const auto lacks = [&](const char* direction) {
      const auto connection = status["connections"][fmt::format("{:x}", other.id)][direction];
      return other.runs() && connection.as<bool>() == false;
    };
    if (lacks("outgoing")) probe_.missing_connections.emplace(member.name, other.name);
    if (lacks("incoming")) probe_.missing_connections.emplace(other.name, member.name);
  }
}

}  // namespace

Outcome<Probe> probe_cluster(v3::Context& context) {
  const auto list = context.ask(rpc::kMemberList, {});
  if (!list) return list.error();
  return ClusterProber{context, *context.client_config()}.run(*list);
}

}  // namespace quorate::ctl::migrate
