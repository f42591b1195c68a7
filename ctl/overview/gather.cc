#include "ctl/overview/gather.h"

#include <algorithm>
#include <cmath>
#include <ctime>
#include <list>
#include <set>

#include <fmt/format.h>

#include "common/client/errors.h"
#include "common/findings/overview_facts.h"
#include "common/full_disk.h"
#include "common/grpc/endpoint.h"
#include "ctl/overview/links.h"
#include "ctl/overview/metrics_page.h"
#include "ctl/overview/visit.h"
#include "ctl/shell/io/progress_line.h"
#include "ctl/shell/text/go_number.h"
#include "ctl/v3/client/status_alarms.h"
#include "ctl/v3/context.h"

namespace quorate::ctl::overview {
namespace {

namespace pb = etcdserverpb;
using findings::OtherCluster;
using Visits = std::list<Visit>;

constexpr std::chrono::seconds kVisitTimeout{2};

// ---- Asking

// Logs in once for all members. A login needs a quorum and a voter. If it fails for want of these,
// this sets `login_error`, and the visits go on without a token.
Outcome<v3::ClientConfig> logged_in(v3::Context& context, std::string& login_error) {
  v3::ClientConfig config = *context.client_config();
  const auto client = v3::Client::make_quiet(context.loop(), config);
  config.login = client ? (*client)->core().token_login() : client::Login{};
  if (!client) {
    const std::string& error = client.error().text;
    const bool lacks_voter =
        mentions(error, client::kNotForLearner) || client::may_be_no_member(error);
    if (!client::may_lack_quorum(error) && !lacks_voter) return client.error();
    login_error = error;
  }
  return config;
}

bool is_same_place(const std::string& one, const std::string& other) {
  const grpc::Endpoint a = grpc::parse_endpoint(one);
  const grpc::Endpoint b = grpc::parse_endpoint(other);
  return a.host == b.host && a.port == b.port && a.path == b.path;
}

std::vector<pb::Member> members_in(const Visit& visit) {
  if (visit.list) return {visit.list->members().begin(), visit.list->members().end()};
  std::vector<pb::Member> members;
  if (!visit.overview) return members;
  for (const quoratepb::MemberView& view : visit.overview->members()) {
    pb::Member& member = members.emplace_back();
    member.set_id(view.id());
    member.set_name(view.name());
    member.set_islearner(view.learner());
    *member.mutable_clienturls() = view.client_urls();
    *member.mutable_peerurls() = view.peer_urls();
  }
  return members;
}

bool has_list(const Visit& visit) {
  return visit.list || visit.overview;
}

// 0 if it is not known. A member that has restarted without a quorum has only its metrics.
std::uint64_t cluster_of(const Visit& visit) {
  if (has_list(visit)) {
    return (visit.list ? visit.list->header() : visit.overview->header()).cluster_id();
  }
  for (const Metric& metric : metrics_named(visit.metrics(), "quorate_cluster_id")) {
    if (const auto id = parse_uint(metric.label("cluster_id"), 16)) return *id;
  }
  return 0;
}

// The first endpoint that lists members decides which cluster is meant. Returns false as long as an
// endpoint before it may still respond.
bool lists_our_cluster(const Visit& visit, const Visits& visits) {
  if (!has_list(visit)) return false;
  const Visit& first = *std::ranges::find_if(
      visits, [](const Visit& each) { return has_list(each) || !each.is_over(); });
  return has_list(first) && cluster_of(first) == cluster_of(visit);
}

// The client URLs of the members that no visit has reached yet.
std::vector<std::string> urls_to_visit(const Visit& from, const Visits& visits) {
  std::vector<std::string> urls;
  for (const pb::Member& member : members_in(from)) {
    if (std::ranges::count(visits, member.id(), &Visit::member_id) > 0) continue;
    urls.insert(urls.end(), member.clienturls().begin(), member.clienturls().end());
  }
  return urls;
}

Outcome<> visit_all(v3::Context& context, const v3::ClientConfig& named, Detail detail,
                    Visits& visits) {
  const std::chrono::nanoseconds timeout =
      context.has_deadline_flag() ? context.flags().command_timeout : kVisitTimeout;
  std::set<const Visit*> followed;
  const auto has_news = [&](const Visit& visit) {
    // Wait for the member's id, so that it gets no second visit under another address.
    return (visit.overview || visit.status || visit.is_over()) && !followed.contains(&visit) &&
           lists_our_cluster(visit, visits);
  };
  const auto uses_tls = [&](const std::string& url) {
    return grpc::wants_tls({url}, named.defaults_to_tls());
  };
  for (std::vector<std::string> urls = named.endpoints;;) {
    // A visit's time runs from its start. So first do the work that blocks the loop.
    if (std::ranges::any_of(urls, uses_tls)) (void)named.tls_context();
    for (const std::string& url : urls) {
      const auto is_there = [&](const Visit& visit) {
        return is_same_place(visit.endpoint(), url);
      };
      if (std::ranges::any_of(visits, is_there)) continue;
      auto client = v3::Client::make_quiet(context.loop(), named.for_member(url));
      if (!client) return client.error();
      visits.emplace_back(std::move(*client), timeout, detail);
    }
    context.loop().run_until([&] {
      return std::ranges::any_of(visits, has_news) || std::ranges::all_of(visits, &Visit::is_over);
    });
    const auto next = std::ranges::find_if(visits, has_news);
    if (next == visits.end()) return {};
    followed.insert(&*next);
    urls = urls_to_visit(*next, visits);
  }
}

// ---- Putting the responses together. Each source replaces what the one before has told.

void take_metrics(std::string_view page, MemberState& member) {
  for (const Metric& metric : metrics_named(page, "etcd_server_version")) {
    member.version = metric.label("server_version");
  }
  for (const Metric& metric : metrics_named(page, "quorate_version")) {
    member.version = metric.label("version");
    member.is_quorate = true;
  }
  member.has_leader = gauge(page, "etcd_server_has_leader") == 1;
  member.is_leader = gauge(page, "etcd_server_is_leader") == 1;
  member.is_learner = gauge(page, "etcd_server_is_learner") == 1;
  member.size = gauge(page, "etcd_mvcc_db_total_size_in_bytes").value_or(0);
  member.size_in_use = gauge(page, "etcd_mvcc_db_total_size_in_use_in_bytes").value_or(0);
  member.set_quota(gauge(page, "etcd_server_quota_backend_bytes").value_or(0));
  member.clients_shed = gauge(page, "quorate_client_connections_shed_lately").value_or(0);
  for (const Metric& metric : metrics_named(page, "quorate_disk_available_bytes")) {
    member.is_disk_full = metric.value < kDiskSpaceMin;  // false for NaN: not measured yet
  }
  member.wal_wait_seconds = gauge(page, "quorate_disk_wal_wait_seconds").value_or(0);
  for (const Metric& metric : metrics_named(page, "quorate_disk_wal_recent_fsync_seconds")) {
    if (std::isfinite(metric.value)) member.fsync_seconds = metric.value;
  }
  member.has_slow_fsyncs = gauge(page, "quorate_disk_wal_is_slow") == 1;
  member.is_corrupt = gauge(page, "quorate_server_is_damaged") == 1;
  member.has_moved_data = gauge(page, "quorate_data_directory_moved") == 1;
  member.has_unused_password = gauge(page, "quorate_root_password_unused") == 1;
  for (const Metric& metric : metrics_named(page, "quorate_protection_ignored")) {
    if (metric.count() > 0) member.ignored_protection.push_back(metric.label("setting"));
  }
  for (const Metric& metric : metrics_named(page, "quorate_peer_port_open")) {
    if (metric.count() > 0) member.peer_port_open_despite.push_back(metric.label("despite"));
  }
  const auto term = gauge(page, "quorate_raft_last_term");
  const auto index = gauge(page, "quorate_raft_last_index");
  if (term && index) member.position = findings::LogPosition{*term, *index};
}

void take_status(const pb::StatusResponse& status, MemberState& member) {
  if (!member.is_quorate) member.version = status.version();
  member.has_leader = status.leader() != 0;
  member.is_leader = status.leader() == member.id;
  member.is_learner = status.islearner();
  for (const std::string& error : status.errors()) {
    if (mentions(error, client::kCorrupt)) member.is_corrupt = true;
    if (error.starts_with(fmt::format("memberID:{} alarm:NOSPACE", member.id))) {
      member.has_raised_nospace = true;
    }
    if (mentions(error, client::kDiskFailsReads)) member.has_read_errors = true;
    if (mentions(error, client::kReadsWaitForMemory)) member.lacks_client_memory = true;
  }
  member.size = status.dbsize();
  member.size_in_use = status.dbsizeinuse();
  if (status.dbsizequota() != 0) member.set_quota(status.dbsizequota());
}

MemberState state_of(const Visit& visit) {
  MemberState member{
      .id = visit.member_id(), .name = visit.endpoint(), .endpoint = visit.endpoint()};
  if (visit.certificate) member.certificates = {*visit.certificate};
  member.responds = member.id != 0;
  member.connect_failure = visit.connect_failure();
  if (!member.responds) {
    member.is_waiting = visit.is_waiting();
    member.error = visit.error();
    member.error_advice = visit.error_advice();
    return member;
  }
  take_metrics(visit.metrics(), member);
  if (visit.status) take_status(*visit.status, member);
  if (visit.overview) take_overview(*visit.overview, member);
  member.serves = visit.serves;
  return member;
}

// The visit that knows the cluster best: the leader's, if there is one.
const Visit& best_of(const Visits& visits) {
  return *std::ranges::max_element(visits, {}, [&](const Visit& visit) {
    const MemberState member = state_of(visit);
    return std::tuple{lists_our_cluster(visit, visits),
                      member.serves == true,
                      visit.status || visit.overview,
                      member.responds,
                      !member.is_learner,
                      member.is_leader,
                      member.has_leader};
  });
}

std::string name_of(const pb::Member& member) {
  return member.name().empty() ? fmt::format("{:x}", member.id()) : member.name();
}

// Two endpoints may lead to one process. But copies of one snapshot may have the same ids too, and
// then only the start of their processes or the URLs that they advertise tell them apart.
bool are_two_processes(const Visit& one, const Visit& other) {
  const auto start_of = [](const Visit& visit) {
    const auto ids = metrics_named(visit.metrics(), "etcd_server_id");
    const auto starts = metrics_named(visit.metrics(), "process_start_time_seconds");
    // Behind a proxy, the metrics may be those of another member.
    const bool is_own =
        !ids.empty() && ids[0].label("server_id") == fmt::format("{:x}", visit.member_id());
    return is_own && !starts.empty() ? starts[0].value : 0;
  };
  const auto urls_of = [](const Visit& visit) {
    std::vector<std::string> urls;
    for (const pb::Member& member : members_in(visit)) {
      if (member.id() == visit.member_id())
        urls.assign(member.clienturls().begin(), member.clienturls().end());
    }
    return urls;
  };
  return (start_of(one) > 0 && start_of(other) > 0 && start_of(one) != start_of(other)) ||
         (!urls_of(one).empty() && !urls_of(other).empty() && urls_of(one) != urls_of(other));
}

// Says why `visit` is of another cluster than `ours`; empty if nothing shows that. A member that
// lags or is cut off has old members and an old leader, so these count only if both serve reads.
std::string difference_of(const Visit& visit, const Visit& ours) {
  const std::uint64_t its_cluster = cluster_of(visit);
  const std::uint64_t our_cluster = cluster_of(ours);
  if (its_cluster != 0 && our_cluster != 0 && its_cluster != our_cluster) {
    return fmt::format("its cluster has the id {:x}, not {:x}", its_cluster, our_cluster);
  }
  if (visit.member_id() != 0 && visit.member_id() == ours.member_id()) {
    if (!are_two_processes(visit, ours)) return {};
    return fmt::format("it is a different process from {}, but has the same member id",
                       ours.endpoint());
  }
  if (visit.serves != true || ours.serves != true) return {};
  const auto omits = [](const Visit& one, const Visit& other) {
    return has_list(one) &&
           std::ranges::count(members_in(one), other.member_id(), &pb::Member::id) == 0;
  };
  if (omits(visit, ours) || omits(ours, visit))
    return "it has the same cluster id, but other members";
  const bool has_other_leader = visit.status->raftterm() == ours.status->raftterm() &&
                                visit.status->leader() != ours.status->leader();
  return has_other_leader ? "it has the same cluster id, but another leader" : "";
}

// Finds and marks the endpoints that are not of the cluster of `best`: named ones, and listed
// members that have left it, as a standby does when it takes over.
std::vector<OtherCluster> mark_others(Visits& visits, const Visit& best,
                                      const std::vector<std::string>& endpoints) {
  std::vector<OtherCluster> others;
  std::vector<const Visit*> ours{&best};
  for (Visit& visit : visits) {
    const bool is_listed =
        has_list(visit) && has_list(best) && cluster_of(visit) == cluster_of(best) &&
        std::ranges::count(members_in(best), visit.member_id(), &pb::Member::id) > 0;
    if (!is_listed && std::ranges::count(endpoints, visit.endpoint()) == 0) continue;
    OtherCluster other{visit.endpoint(), {}, {}};
    for (const Visit* each : ours) {
      if (other.difference.empty()) other.difference = difference_of(visit, *each);
    }
    if (other.difference.empty()) {
      ours.push_back(&visit);
      continue;
    }
    visit.is_of_other_cluster = true;
    for (const pb::Member& member : members_in(visit)) other.members.push_back(name_of(member));
    std::ranges::sort(other.members);
    others.push_back(std::move(other));
  }
  return others;
}

// The visit that has reached the member, or else one that has tried to. Null if none has.
const Visit* visit_of(const pb::Member& member, const Visits& visits) {
  const Visit* reached = nullptr;
  for (const Visit& visit : visits) {
    if (visit.is_of_other_cluster || visit.member_id() != member.id()) continue;
    if (visit.status) return &visit;  // a visit without the token may have only the metrics
    if (reached == nullptr) reached = &visit;
  }
  if (reached != nullptr) return reached;
  for (const Visit& visit : visits) {
    for (const std::string& url : member.clienturls()) {
      if (is_same_place(url, visit.endpoint())) return &visit;
    }
  }
  return nullptr;
}

MemberState listed_state(const pb::Member& listed, const Visit* visit, const Visit& best) {
  MemberState member = visit != nullptr ? state_of(*visit) : MemberState{};
  if (member.responds && (member.id != listed.id() || visit->is_of_other_cluster)) {
    member = {.endpoint = member.endpoint, .error = "another member or cluster responds there"};
  }
  member.id = listed.id();
  member.name = name_of(listed);
  member.is_learner = listed.islearner();
  member.peer_urls.assign(listed.peerurls().begin(), listed.peerurls().end());
  member.has_started = member.responds || !listed.clienturls().empty();
  if (member.responds && member.has_leader && visit->status && best.status) {
    const std::uint64_t committed = best.status->raftindex();
    member.lag = committed - std::min(committed, visit->status->raftappliedindex());
  }
  if (!best.overview) return member;
  for (const quoratepb::MemberView& view : best.overview->members()) {
    if (view.id() != member.id) continue;
    take_peer_view(view, member);
    // A leader of etcd promotes nobody, whatever a follower has noted.
    member.will_be_promoted &= best.overview->leader() == best.member_id();
  }
  return member;
}

void take_store(const Visit& best, ClusterState& state) {
  state.keys = gauge(best.metrics(), "etcd_debugging_mvcc_keys_total");
  if (best.status) {
    state.revision = best.status->header().revision();
    state.compact_revision = gauge(best.metrics(), "etcd_debugging_mvcc_compact_revision");
    for (const std::string& alarm : v3::alarms_in(*best.status)) state.alarms.insert(alarm);
  }
  if (best.overview) take_store_view(*best.overview, state);
  state.history_since = best.history_since;
}

void add_watchers(const Visit& visit, ClusterState& state) {
  const auto watchers = visit.overview
                            ? visit.overview->watchers()
                            : gauge(visit.metrics(), "etcd_debugging_mvcc_watcher_total");
  if (watchers) state.watchers = state.watchers.value_or(0) + *watchers;
}

ClusterState put_together(Visits& visits, const std::vector<std::string>& endpoints) {
  ClusterState state;
  state.now = std::time(nullptr);
  const Visit& best = best_of(visits);
  state.others = mark_others(visits, best, endpoints);
  take_store(best, state);
  std::vector<const Visit*> reached;
  for (const pb::Member& listed : members_in(best)) {
    const Visit* visit = visit_of(listed, visits);
    state.members.push_back(listed_state(listed, visit, best));
    if (!state.members.back().responds) continue;
    add_watchers(*visit, state);
    reached.push_back(visit);
  }
  add_links(reached, state.members);
  state.has_member_list = !state.members.empty();
  if (!state.has_member_list || !state.revision) state.view_error = best.error();
  for (const Visit& visit : visits) {
    if (std::ranges::count(endpoints, visit.endpoint()) == 0 || visit.is_of_other_cluster) continue;
    const bool is_listed = std::ranges::any_of(state.members, [&](const MemberState& member) {
      return member.endpoint == visit.endpoint() ||
             (member.responds && member.id == visit.member_id());
    });
    if (!is_listed)
      (state.has_member_list ? state.strays : state.members).push_back(state_of(visit));
  }
  std::ranges::stable_sort(state.members, {}, &MemberState::name);
  return state;
}

}  // namespace

Outcome<Gathered> gather(v3::Context& context, Detail detail) {
  ProgressLine progress{context.err()};
  progress.show("asking the members");
  std::string login_error;
  const auto config = logged_in(context, login_error);
  if (!config) return config.error();
  Visits visits;
  if (const auto done = visit_all(context, *config, detail, visits); !done) return done.error();
  Gathered all{put_together(visits, config->endpoints)};
  all.state.login_error = std::move(login_error);
  if (detail == Detail::report) {
    for (const Visit& visit : visits) all.facts.push_back(visit.facts());
  }
  return all;
}

}  // namespace quorate::ctl::overview
