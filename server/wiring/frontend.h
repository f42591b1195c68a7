// Responds to what arrives on the listeners: both versions of the API, the peer protocol, probes
// and metrics.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "common/rng.h"
#include "common/sys/worker_thread.h"
#include "server/auth/password/password_checker.h"
#include "server/bootstrap/probe/routes.h"
#include "server/runtime/listening.h"
#include "server/runtime/runtime.h"
#include "server/v2/context.h"
#include "server/v3/application.h"
#include "server/v3/audit/call_auditor.h"
#include "server/v3/handlers/metrics_handlers.h"
#include "server/v3/handlers/peer_handlers.h"
#include "server/v3/rpc/services.h"
#include "server/wiring/auditing.h"
#include "server/wiring/cluster.h"
#include "server/wiring/inspector.h"
#include "server/wiring/storage.h"

namespace quorate {

// Thread: main.
class Frontend {
 public:
  // The arguments must outlive this frontend.
  Frontend(Runtime& runtime, Listeners& listeners, v3::MethodTable& methods, Storage& storage,
           Cluster& cluster, Auditing& auditing);

  // Serves peers, probes and metrics from now on. Clients wait until serve_clients().
  void open();
  void serve_clients();
  // Call after each tick of the cluster. Ends the streams that need a leader if there is none.
  void check_leader();
  // The health checks fail from now on.
  void report_corruption() { services_.is_corrupt = true; }
  // Valid until close().
  [[nodiscard]] auth::PasswordChecker& passwords() { return *passwords_; }

  // ---- The steps of a stop, in their order

  // Accepts no more clients, and asks the connected ones to go elsewhere.
  void drain_clients();
  // Ends the calls that would never end by themselves. Call repeatedly: clients may open more.
  void end_endless_calls();
  // Lets go the requests that have waited for serve_clients().
  void release_early_requests() { application_.release_early_requests(); }
  // Call before the replica stops, if the cluster has removed this member.
  void report_removal() { services_.is_removed = true; }
  // Fails new calls, and those that wait to be forwarded to the leader.
  void refuse_calls();
  void end_all_calls();
  // Ends the requests that wait in a connection or in a worker. Requires: the loop is stopped.
  void close();

 private:
  void log_closed_connections();
  void measure_memory();
  [[nodiscard]] std::size_t process_bytes();
  void check_peers(std::function<void(const std::string&)> done);
  [[nodiscard]] v3::Services make_services(Cluster& cluster);
  [[nodiscard]] v3::HandlerSources handler_sources(backend::Backend& backend, Cluster& cluster);

  Runtime& runtime_;
  Listeners& listeners_;
  Auditing& auditing_;
  replica::Replica& replica_;
  WorkerThread password_worker_{"passwords"};
  WorkerThread compute_worker_{"compute"};
  WorkerThread text_worker_{"long-text"};
  std::unique_ptr<auth::PasswordChecker> passwords_;  // until close()
  http::ResponseBudget response_budget_;
  net::Account::Closed logged_closed_;
  metrics::Gauge& shed_lately_ = runtime_.metrics.server.connections_shed_lately;
  net::Timer shed_expiry_;
  net::Timer log_silence_;  // armed after a line about closed connections
  net::Timer heap_rest_;    // armed after a measurement
  Inspector inspector_;
  std::string logged_hold_;  // the last reason to hold a rollout
  v3::Services services_;
  std::optional<v3::CallAuditor> auditor_;
  v2::Context v2_context_;  // exists even without --enable-v2, because v2 users guard snapshots
  v3::Application application_;
  v3::PeerHandlers peer_handlers_;
  peer::RaftHandlers raft_handlers_;
  v3::MetricsHandlers metrics_handlers_;
  // These two come first: other machines ask which cluster this is.
  bootstrap::Routes client_routes_;
  bootstrap::Routes peer_routes_;
  std::uint64_t heartbeats_without_leader_ = 0;
  WorkerThread helper_{"helper"};  // for miscellaneous slow work; destroyed first
};

}  // namespace quorate
