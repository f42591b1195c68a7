// All settings of the server, from flags, ETCD_* variables or a configuration file. load() (load.h)
// checks them and fills in the defaults. After that they are plain values, and each part of the
// server gets its group by const reference.
//
// A comment names the flag where it is not the field's own name with dashes.
#pragma once

#include "common/sys/resources.h"
#include "server/config/budgets.h"
#include "server/config/cluster_config.h"
#include "server/config/feature_gates.h"
#include "server/config/network_config.h"
#include "server/config/operation_config.h"
#include "server/config/storage_config.h"
#include "server/config/tls_config.h"

namespace quorate::config {

struct Config {
  MemberConfig member;
  ClusterConfig cluster;
  JoinConfig join;
  DiscoveryConfig discovery;
  RaftConfig raft;

  ListenConfig listen;
  ClientLimits limits;
  HttpConfig http;

  TlsConfig client_tls;
  TlsConfig peer_tls;
  TlsPolicy tls_policy;
  AuthConfig auth;

  StorageConfig storage;
  CompactionConfig compaction;
  BackupConfig backup;
  CheckConfig checks;

  LogConfig log;
  MetricsConfig metrics;
  TracingConfig tracing;

  FeatureGates features;

  Resources resources;
  Budgets budgets;  // load() derives them from `resources`
};

}  // namespace quorate::config
