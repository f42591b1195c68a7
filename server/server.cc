#include "server/server.h"

#include <algorithm>
#include <stdexcept>
#include <utility>

#include "common/rng.h"
#include "common/sys/heap.h"
#include "common/text/hex.h"
#include "common/version.h"
#include "server/datadir/agreement.h"
#include "server/first_start.h"
#include "server/listening.h"
#include "server/part_settings.h"
#include "server/parts.h"
#include "server/state_log.h"
#include "server/tasks/sampler.h"
#include "server/tokens.h"
#include "server/v2/http/guests.h"

namespace quorate {
namespace {

constexpr std::size_t kGrpcOverheadBytes = 512 * 1024;

}  // namespace

Server::Parts::Parts(const config::Config& c, const Clock& clock_in, Log log_in)
    : config{c},
      clock{clock_in},
      log{std::move(log_in)},
      metrics{c.metrics.is_extensive() ? metrics::Detail::extensive : metrics::Detail::basic},
      limits{connection_limits(c.limits)},
      admission{limits.connections_max, timers, log},
      port{loop, timers, limits, admission, log, net::Audience::clients},
      peer_port{loop, timers, limits, admission, log, net::Audience::members},
      metrics_port{loop, timers, limits, admission, log, net::Audience::monitors},
      tokens{make_tokens(c.auth, clock, secrets, log)},
      snapshots{data_layout(c.member), loop},
      budget{c.limits.client_memory_bytes, limits.response_timeout, timers} {
  listen_for_peers(peer_port, config);
  const auto& listens = config.listen;
  const auto client_side = listens.client_side_urls();
  // Like etcd, read the certificate files only if a URL uses TLS.
  const bool has_tls = std::ranges::any_of(client_side, &Url::is_tls);
  const auto client_tls =
      has_tls ? make_tls(config, config.client_tls, client_side, "client") : nullptr;
  listen(port, listens.client_urls, client_tls);
  listen(port, listens.client_http_urls, client_tls);
  listen(metrics_port, listens.metrics_urls, client_tls);
  data = datadir::open_data_dir(data_settings(config), loop, clock, log);
  check_restored_member(config, data);
  peers.emplace(config, data.identity, snapshots, loop, clock, log, metrics.network,
                [this] { removed(); });
  wal_port.emplace(*data.wal, metrics.disk, loop, clock,
                   [this] { return replica->state().members().size() == 1; });
  snapshot_loader.emplace(data_layout(config.member), *data.backend, loop);
  backups.emplace(config, data, metrics.backup, loop, clock, log);
  replica.emplace(replica_config(config, data.identity),
                  replica::Ports{*wal_port, backups->backend(), peers->port(), tasks, *tokens,
                                 make_password_hash(config.auth, secrets), &*snapshot_loader},
                  std::move(data.raft), Rng{random_seed()}, clock, log);
  state_on_failure.emplace([this] { log_state(*replica, *data.wal, log); });
  step_down.emplace(*replica, *peers, timers, clock, config.raft.election_timeout, log);
  version_monitor.emplace(*replica, *peers);
  auto_compactor.emplace(config.compaction, *replica, clock, log);
  restore_state();
  const auth::PasswordChecker::Options password_options{
      .bcrypt_cost = static_cast<unsigned>(config.auth.bcrypt_cost)};
  passwords.emplace(password_options, secrets, password_worker, loop);
  services.emplace(v3::Services{
      *replica, *data.backend, *passwords, budget, request_budget, {}, std::string{kApiVersion}});
  services->has_certificate_users = config.client_tls.client_cert_auth;
  services->log = log;
  services->limits.txn_ops_max = static_cast<int>(config.limits.max_txn_ops);
  services->limits.response_timeout = limits.response_timeout;
  services->limits.slow_request = config.checks.warning_unary_request_duration;
  set_up_v2();
  application.emplace(
      v3::GrpcContext{*services, methods, metrics,
                      request_bytes_max(config.limits) + kGrpcOverheadBytes, limits.body_timeout},
      http::Policy{config.http.cors, config.http.host_whitelist, config.http.enable_grpc_gateway},
      handler_sources());
  peer_handlers.emplace(*services, clock);
  raft_handlers.emplace(peers->transport(), *peer_handlers);
  metrics_handlers.emplace(*services, application->handlers());
  set_constant_metrics();
  loop.at_turn_end([this] { replica->flush(); });
  port.flush_at_turn_end();
  peer_port.flush_at_turn_end();
  metrics_port.flush_at_turn_end();
}
// Requests under way refer to the other parts, and reads refer to the replica. So first end the
// requests wherever they wait: on a connection, in the backend, in the password checker or in the
// loop. The backend's writer must end early too, because it reads rows that the replica holds.
Server::Parts::~Parts() {
  port.close();
  peer_port.close();
  metrics_port.close();
  backups.reset();
  passwords.reset();
  password_worker.stop();
  disk_worker.stop();
  snapshots.stop();
  snapshot_loader.reset();
  data.backend.reset();
  loop.discard();
}

void Server::Parts::set_up_v2() {
  v2_context.emplace(v2::Context{.replica = *replica,
                                 .passwords = *passwords,
                                 .response_budget = budget,
                                 .request_budget = request_budget,
                                 .clock = clock,
                                 .traffic = peers->transport().traffic(),
                                 .has_certificate_users = config.client_tls.client_cert_auth,
                                 .is_asked_for = config.http.is_v2_flag_given,
                                 .started = clock.wall()});
  services->v2_users = {
      [this] { return v2::has_authentication(*v2_context); },
      [this](std::string login, std::string common_name, Callback<void(Result<bool>)> done) {
        v2::check_root(*v2_context, {std::move(login), std::move(common_name)}, std::move(done));
      }};
  if (!config.http.enable_v2) return;
  loop.at_turn_end([this] {
    if (services->phase == v3::Phase::serving) v2::warn_of_guests(*v2_context, log);
  });
}

v3::HandlerSources Server::Parts::handler_sources() {
  v3::HandlerSources sources{.scrape = {}, .health = metrics.server, .variables = {}};
  sources.scrape = [this](std::function<void(std::string)> done) {
    sample(*replica, metrics);
    metrics.server.snapshot_apply_in_progress.set(replica->is_installing_snapshot() ? 1 : 0);
    metrics.disk.defrag_inflight.set(data.backend->is_defragmenting() ? 1 : 0);
    // Rendering takes a millisecond, so it runs on the helper thread.
    helper.post([this, done = std::move(done)]() mutable {
      loop.post([text = metrics.registry.scrape(), done = std::move(done)]() mutable {
        done(std::move(text));
      });
    });
  };
  sources.variables = [this] { return debug_variables(*replica); };
  if (config.http.enable_v2) {
    sources.more = [this](const net::RequestHead& head, net::ExchangePtr exchange) {
      return v2::open_handler(*v2_context, head, std::move(exchange));
    };
  }
  return sources;
}

void Server::Parts::set_constant_metrics() {
  auto& server = metrics.server;
  server.version.with({std::string{kApiVersion}}).set(1);
  server.go_version.with({std::string{kGoVersion}}).set(1);
  server.id.with({to_hex(data.identity.member)}).set(1);
  server.quota_backend_bytes.set(static_cast<double>(config.storage.quota_backend_bytes));
  data.backend->on_snapshot([this](std::chrono::nanoseconds took) {
    metrics.disk.backend_snapshot_duration.observe(took);
  });
  data.backend->on_defragmented([this](std::chrono::nanoseconds took) {
    metrics.disk.backend_defrag_duration.observe(took);
  });
  data.backend->on_commit([this](const replica::BackendWritten& written) {
    metrics.disk.backend_commit_duration.observe(written.commit_time);
  });
}

void Server::Parts::restore_state() {
  const Status loaded_state = replica->restore_state(data.state);
  if (!loaded_state) {
    throw std::runtime_error{"the table of data directory " + config.member.data_dir +
                             " cannot be used: " + loaded_state.error().message +
                             std::string{datadir::kReplaceAdvice}};
  }
  const replica::BackendSize size = data.state.size;
  data.state = {};
  data.backend->on_checkpoint(
      [this](const replica::BackendWritten& written) { replica->backend_advanced(written); });
  // Return the memory that was used to read the log and the rows.
  release_free_heap();
  log.info("kvstore restored", {{"current-rev", replica->store().revision().value()}});
  if (config.storage.bootstrap_defrag_threshold_megabytes > 0) {
    log.info("Skipping defragmentation", {{"current-db-size-bytes", size.allocated_bytes},
                                          {"current-db-size-in-use-bytes", size.used_bytes}});
  }
}

Server::Server(const config::Config& config, const Clock& clock, Log log)
    : parts_{std::make_unique<Parts>(config, clock, std::move(log))} {}

Server::~Server() = default;

int Server::run() {
  parts_->start();
  parts_->loop.run();
  if (const auto& why = parts_->tasks.halted()) throw std::runtime_error{*why};
  return parts_->stop_signal;
}

}  // namespace quorate
