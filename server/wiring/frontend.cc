#include "server/wiring/frontend.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "common/pack/gzip_stream.h"
#include "common/sys/heap.h"
#include "server/runtime/part_settings.h"
#include "server/ui/console.h"
#include "server/v2/guests.h"
#include "server/v2/handlers.h"
#include "server/v3/rpc/v2_activity.h"
#include "server/v3/services/inspect/condition.h"
#include "server/wiring/notify.h"
#include "server/wiring/process.h"
#include "server/wiring/tasks/sampler.h"

namespace quorate {
namespace {

constexpr std::size_t kGrpcOverheadBytes = 512 * 1024;

// Beside its buffers: the socket, its file and its epoll entry.
constexpr std::size_t kKernelBytesPerSocket = 4096;

// As in etcd, a stream that needs a leader outlasts an ordinary election.
constexpr std::uint64_t kElectionsWithoutLeader = 3;

// Requests are still accepted for this long after the signal to stop, because their clients may not
// know of the shutdown yet.
constexpr std::chrono::milliseconds kStopGrace{500};

std::string encoded_as(v3::ContentCoding coding, std::string text) {
  if (coding == v3::ContentCoding::identity) return text;
  std::string packed;
  pack::Gzip gzip{[&packed](std::string_view bytes) {
    packed += bytes;
    return Status{};
  }};
  (void)gzip.add(text);  // only the sink could fail
  (void)gzip.finish();
  return packed;
}

auth::PasswordChecker::Options password_options(const config::Config& config) {
  return {.bcrypt_cost = static_cast<unsigned>(config.auth.bcrypt_cost)};
}

// True if the memory limit has set --client-memory-bytes below its usual default.
bool has_shrunk_response_budget(const config::Config& config) {
  const std::uint64_t bytes = config.limits.client_memory_bytes;
  return bytes == config.budgets.responses && bytes < config::ClientLimits{}.client_memory_bytes;
}

// A buffer that grows leaves its old copy, and the way from rows to JSON leaves several.
std::size_t garbage_of(const net::Account& account) {
  return account.total() + 4 * account.bytes(net::Use::building);
}

}  // namespace

Frontend::Frontend(Runtime& runtime, Listeners& listeners, v3::MethodTable& methods,
                   Storage& storage, Cluster& cluster, Auditing& auditing)
    : runtime_{runtime},
      listeners_{listeners},
      auditing_{auditing},
      replica_{cluster.replica()},
      passwords_{std::make_unique<auth::PasswordChecker>(
          password_options(runtime.config), runtime.secrets, password_worker_, runtime.loop)},
      response_budget_{runtime.config.limits.client_memory_bytes, listeners.limits.wait_timeout,
                       runtime.timers, runtime.config.resources.memory_bytes},
      inspector_{runtime, listeners, cluster, auditing, shed_lately_},
      services_{make_services(cluster)},
      v2_context_{.replica = replica_,
                  .passwords = *passwords_,
                  .response_budget = response_budget_,
                  .clock = runtime.clock,
                  .traffic = cluster.transport().traffic(),
                  .has_certificate_users = runtime.config.client_tls.client_cert_auth,
                  .is_asked_for = runtime.config.http.is_v2_flag_given,
                  .started = runtime.clock.wall(),
                  .response_timeout = listeners.limits.response_timeout,
                  .audit = auditing.log()},
      application_{v3::GrpcContext{services_, methods, runtime.metrics,
                                   request_bytes_max(runtime.config.limits) + kGrpcOverheadBytes,
                                   listeners.limits.body_timeout},
                   http_policy(runtime.config, runtime.log),
                   handler_sources(storage.backend(), cluster)},
      peer_handlers_{services_, runtime.clock},
      raft_handlers_{cluster.transport(), peer_handlers_},
      metrics_handlers_{services_, application_.handlers()},
      client_routes_{bootstrap::Side::clients, http_policy(runtime.config, runtime.log),
                     [&cluster] { return cluster.watch().report(); }, application_},
      peer_routes_{bootstrap::Side::peers, http_policy(runtime.config, runtime.log),
                   [&cluster] { return cluster.watch().report(); }, raft_handlers_} {
  cluster.add_to_dump(response_budget_.account());
  if (response_budget_.bytes_max() < runtime.config.limits.client_memory_bytes) {
    runtime.log.warn("--client-memory-bytes exceeds the memory limit, which applies instead",
                     {{"client-memory-bytes", response_budget_.bytes_max()}});
  }
  if (has_shrunk_response_budget(runtime.config)) {
    // Beyond this, the account would close the connection. An error tells the client more.
    response_budget_.allow_overdraft([memory = runtime.config.resources.memory_bytes] {
      return resident_anonymous_bytes() + net::memory_margin(memory) <= memory;
    });
  }
  response_budget_.account()->confirm_with([this] { return process_bytes(); });
  runtime.loop.at_turn_end([this] {
    measure_memory();
    response_budget_.account()->end_turn(runtime_.timers.now());
    log_closed_connections();
  });
  if (auditing.log() != nullptr) services_.auditor = &auditor_.emplace(*auditing.log(), services_);
  if (!runtime.config.http.enable_v2) return;
  runtime.loop.at_turn_end([this] {
    if (services_.phase == v3::Phase::serving) v2::warn_of_guests(v2_context_, runtime_.log);
  });
}

// Once a tick, and only while clients hold enough to matter.
void Frontend::measure_memory() {
  if (heap_rest_.is_armed()) return;
  net::Account& account = *response_budget_.account();
  const std::size_t memory = runtime_.config.resources.memory_bytes;
  if (garbage_of(account) <= net::unmeasured_garbage_max(memory)) return set_memory_short(false);
  runtime_.timers.arm(heap_rest_, net::TimerWheel::kTick, [] {});
  account.measured(process_bytes());
}

std::size_t Frontend::process_bytes() {
  const net::Account& account = *response_budget_.account();
  const auto resident = [&] {
    return resident_anonymous_bytes() + account.bytes(net::Use::socket) +
           listeners_.clients.connections() * kKernelBytesPerSocket;
  };
  const std::size_t memory = runtime_.config.resources.memory_bytes;
  set_memory_short(resident() + garbage_of(account) > net::purge_from(memory));
  return resident();  // again, so that nobody is closed for free heap
}

// At most one line a second.
void Frontend::log_closed_connections() {
  const net::Account& account = *response_budget_.account();
  const net::Account::Closed& closed = account.closed();
  if (closed.connections == logged_closed_.connections || log_silence_.is_armed()) return;
  runtime_.log.warn("closed client connections to free memory",
                    {{"connections", closed.connections - logged_closed_.connections},
                     {"held-bytes", closed.bytes - logged_closed_.bytes},
                     {"last-remote-addr", closed.last_address},
                     {"last-reason", closed.last_reason},
                     {"client-memory-bytes", account.limit()}});
  shed_lately_.add(static_cast<double>(closed.connections - logged_closed_.connections));
  runtime_.timers.arm(shed_expiry_, std::chrono::minutes{10}, [this] { shed_lately_.set(0); });
  logged_closed_ = closed;
  runtime_.timers.arm(log_silence_, std::chrono::seconds{1}, [] {});
}

void Frontend::check_peers(std::function<void(const std::string&)> done) {
  const membership::Member* const self = replica_.state().members().find(replica_.config().id);
  // No quorum depends on a learner.
  if (self != nullptr && self->is_learner) return done({});
  inspector_.ask_members([this, done = std::move(done)](const v3::Inspection::Poll& poll) {
    const std::string reason = membership::why_hold_rollout(poll.voters, v3::own_disk(services_));
    // The kubelet shows only a probe's status code.
    if (std::exchange(logged_hold_, reason) != reason && !reason.empty()) {
      runtime_.log.info("not ready yet: the cluster cannot tolerate the loss of another member",
                        {{"reason", reason}});
    }
    done(reason);
  });
}

v3::Services Frontend::make_services(Cluster& cluster) {
  const config::Config& config = runtime_.config;
  return {.replica = replica_,
          .maintenance = cluster.maintenance(),
          .passwords = *passwords_,
          .budget = response_budget_,
          .limits = {.txn_ops_max = static_cast<int>(config.limits.max_txn_ops),
                     .slow_request = config.checks.warning_unary_request_duration,
                     .response_timeout = listeners_.limits.response_timeout},
          .has_certificate_users = config.client_tls.client_cert_auth,
          .backup_users = config.backup.users,
          .log = runtime_.log,
          .phase = v3::Phase::starting,
          .v2_users = {[this] { return v2::has_authentication(v2_context_); },
                       [this](std::string login, std::string common_name,
                              Callback<void(Result<bool>)> done) {
                         v2::check_root(v2_context_, {std::move(login), std::move(common_name)},
                                        std::move(done));
                       }},
          .offload = {compute_worker_, runtime_.loop},
          .long_texts = {text_worker_, runtime_.loop},
          .inspection = &inspector_,
          .has_root_password = config.auth.has_root_password()};
}

v3::HandlerSources Frontend::handler_sources(backend::Backend& backend, Cluster& cluster) {
  const peer::Transport& transport = cluster.transport();
  metrics::Metrics& metrics = runtime_.metrics;
  v3::HandlerSources sources{.scrape = {}, .health = metrics.server, .variables = {}};
  sources.scrape = [this, &metrics, &backend, &cluster](v3::ContentCoding coding,
                                                        std::function<void(std::string)> done) {
    sample(replica_, metrics);
    if (const Uploader* const uploader = cluster.backups().uploader()) uploader->show_age();
    auditing_.count_lost_lines();
    const bool is_open = services_.phase != v3::Phase::starting && !replica_.access().is_on();
    const bool has_variable = !runtime_.config.auth.root_password_variable.empty();
    runtime_.metrics.server.root_password_unused.set(is_open && has_variable ? 1 : 0);
    for (const auto& [setting, is_ignored] :
         inspector_.ignored_protection(services_.phase == v3::Phase::starting)) {
      metrics.server.protection_ignored.with({setting}).set(is_ignored ? 1 : 0);
    }
    for (const auto& [despite, is_in_use] : inspector_.open_peer_port()) {
      metrics.server.peer_port_open.with({despite}).set(is_in_use ? 1 : 0);
    }
    metrics.server.unhealthy_voters.set(static_cast<double>(v3::unhealthy_voters(services_)));
    const net::Account& account = *response_budget_.account();
    metrics::Counter& shed = metrics.server.connections_shed;
    shed.add(account.closed().connections - shed.value());
    metrics.server.client_memory_bytes.set(static_cast<double>(account.total()));
    metrics.server.snapshot_apply_in_progress.set(replica_.is_installing_snapshot() ? 1 : 0);
    metrics.disk.defrag_inflight.set(backend.is_defragmenting() ? 1 : 0);
    // Rendering and compressing take milliseconds, so they run on the helper thread.
    helper_.post([&loop = runtime_.loop, &metrics, coding, done = std::move(done)]() mutable {
      loop.post([body = encoded_as(coding, metrics.registry.scrape()),
                 done = std::move(done)]() mutable { done(std::move(body)); });
    });
  };
  sources.variables = [this, &transport] { return debug_variables(replica_, transport); };
  sources.check_peers = [this](auto done) { check_peers(std::move(done)); };
  sources.more = [this](const net::RequestHead& head, net::ExchangePtr exchange) {
    const config::HttpConfig& served = runtime_.config.http;
    if (served.enable_console && ui::is_for_console(head)) {
      return served.enable_grpc_gateway ? ui::open_console(head, std::move(exchange))
                                        : ui::open_without_gateway(std::move(exchange));
    }
    if (!served.enable_v2) return net::ResponderPtr{};
    http::CountedCall* const counted = v3::count_v2_call(services_, head, exchange);
    return v2::open_handler(v2_context_, head, std::move(exchange), counted);
  };
  return sources;
}

// ---- Serving

void Frontend::open() {
  // The calls that six followers forward fit into the connections that the leader reserves for
  // members.
  services_.leader_gate.set_limit(
      std::clamp<std::size_t>(listeners_.limits.connections_max / 64, 4, 128));
  listeners_.clients.admit_probes(v3::is_monitor_path);
  listeners_.clients.open(client_routes_, client_threads(runtime_.config));
  listeners_.monitors.open(metrics_handlers_);
  listeners_.peers.open(peer_routes_);
  for (const Url& url : runtime_.config.listen.peer_urls) {
    runtime_.log.info("serving peer traffic", {{"address", url.host()}});
  }
}

void Frontend::serve_clients() {
  const Log& log = runtime_.log;
  services_.phase = v3::Phase::serving;
  listeners_.clients.send_preface();
  log.info("ready to serve client requests");
  notify_ready();
  helper_.post(release_start_pages);
  for (const Url& url : runtime_.config.listen.client_urls) {
    log.info(url.is_tls() ? "serving client traffic securely"
                          : "serving client traffic insecurely; this is strongly discouraged!",
             {{"traffic", "grpc+http"}, {"address", url.host()}});
  }
  release_early_requests();
}

void Frontend::check_leader() {
  const std::uint64_t most = kElectionsWithoutLeader * runtime_.config.raft.election_ticks();
  heartbeats_without_leader_ = services_.has_leader() ? 0 : heartbeats_without_leader_ + 1;
  if (heartbeats_without_leader_ < most) return;
  heartbeats_without_leader_ = 0;
  services_.lasting.end_streams_that_need_leader(etcd_error::kNoLeader());
}

// ---- Stopping

void Frontend::drain_clients() {
  if (services_.phase == v3::Phase::serving) services_.phase = v3::Phase::stopping;
  listeners_.clients.drain(kStopGrace);
}

void Frontend::end_endless_calls() {
  services_.lasting.end_endless(etcd_error::kStopped());
  v2_context_.waits.end_all();
}

void Frontend::refuse_calls() {
  services_.is_stopped = true;
  services_.leader_gate.fail_waiting(etcd_error::kStopped());
}

void Frontend::end_all_calls() {
  services_.lasting.end_all(etcd_error::kStopped());
}

void Frontend::close() {
  listeners_.close();
  passwords_.reset();
  password_worker_.stop();
  compute_worker_.stop();
  text_worker_.stop();
  inspector_.close();
}

}  // namespace quorate
