// All parts of a running member.
#pragma once

#include <memory>
#include <optional>

#include "common/dump_on_failure.h"
#include "common/sys/worker_thread.h"
#include "server/auth/password/password_checker.h"
#include "server/datadir/data_dir.h"
#include "server/datadir/snapshot/snapshot_loader.h"
#include "server/metrics/metrics.h"
#include "server/net/loop/loop.h"
#include "server/net/loop/wheel_clock.h"
#include "server/net/port.h"
#include "server/peers.h"
#include "server/replica/replica.h"
#include "server/replica_ports.h"
#include "server/server.h"
#include "server/snapshots.h"
#include "server/tasks/auto_compactor.h"
#include "server/tasks/backups.h"
#include "server/tasks/cluster_version_monitor.h"
#include "server/tasks/leader_step_down.h"
#include "server/v2/http/handlers.h"
#include "server/v3/application.h"
#include "server/v3/handlers/metrics_handlers.h"
#include "server/v3/handlers/peer_handlers.h"
#include "server/v3/rpc/services.h"

namespace quorate {

// Each field may depend on the fields before it. Thread: main.
struct Server::Parts {
  Parts(const config::Config& c, const Clock& clock_in, Log log_in);
  ~Parts();

  // ---- Building: server.cc
  void restore_state();
  void set_up_v2();
  v3::HandlerSources handler_sources();
  void set_constant_metrics();

  // ---- Starting and stopping: serving.cc
  void start();
  void start_replica();
  void serve_clients();
  void count_late_heartbeats();
  void look_at_leader();
  void look_at_disks();
  void note_disk_space(std::uint64_t free_bytes);
  void removed();
  void stop(int signal);
  void continue_stop();
  void end();

  const config::Config& config;
  const Clock& clock;
  Log log;
  metrics::Metrics metrics;  // outlives the loop, whose posted work may hold metric cells
  net::Loop loop;
  net::TimerWheel timers;
  net::WheelClock timers_clock{loop, timers};
  net::Limits limits;
  v3::MethodTable methods{metrics.grpc};
  net::Admission admission;
  net::Port port;
  net::Port peer_port;
  net::Port metrics_port;
  auth::SystemSecrets secrets;
  std::unique_ptr<auth::TokenProvider> tokens;
  Snapshots snapshots;
  std::optional<Peers> peers;
  LoopTasks tasks{loop};
  datadir::DataDir data;
  std::optional<WalPort> wal_port;
  std::optional<datadir::SnapshotLoader> snapshot_loader;
  std::optional<Backups> backups;
  std::optional<replica::Replica> replica;
  std::optional<DumpOnFailure> state_on_failure;
  std::optional<LeaderStepDown> step_down;
  std::optional<ClusterVersionMonitor> version_monitor;
  std::optional<AutoCompactor> auto_compactor;
  WorkerThread password_worker{"passwords"};
  std::optional<auth::PasswordChecker> passwords;
  http::ResponseBudget budget;
  http::RequestBudget request_budget{budget.bytes_max()};
  std::optional<v3::Services> services;
  // Exists even without --enable-v2, because v2 users also guard snapshots.
  std::optional<v2::Context> v2_context;
  std::optional<v3::Application> application;
  std::optional<v3::PeerHandlers> peer_handlers;
  std::optional<peer::RaftHandlers> raft_handlers;
  std::optional<v3::MetricsHandlers> metrics_handlers;
  std::uint64_t heartbeats_without_leader = 0;
  int stop_signal = 0;
  Clock::Steady stop_deadline{};  // of the current step of the shutdown
  bool has_ended = false;         // end() was called
  bool is_disk_full = false;
  bool is_asking_disks = false;
  WorkerThread disk_worker{"disks"};
  WorkerThread helper{"helper"};  // for miscellaneous slow work; destroyed first
};

}  // namespace quorate
