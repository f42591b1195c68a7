#include "server/config/no_effect.h"

#include <algorithm>
#include <sstream>
#include <string>

namespace quorate::config {
namespace {

constexpr NoEffect kNoEffect[] = {
    {"snapshot-count max-wals max-snapshots",
     "The server cuts the log as soon as the table holds its entries."},
    {"backend-batch-interval backend-batch-limit",
     "The server decides when it writes to the table. The log is always synced first."},
    {"compaction-batch-limit compaction-sleep-interval", "The server paces compactions by itself."},
    {"bootstrap-defrag-threshold-megabytes", "The table returns free space while the server runs."},
    {"backend-bbolt-freelist-type memory-mlock TxnModeWriteWithSharedBuffer",
     "It tunes bbolt, which this server does not use."},
    {"StopGRPCServiceOnDefrag", "The server goes on serving while it defragments."},
    {"initial-election-tick-advance",
     "A single member elects itself at once; others wait for an election timeout."},
    {"raft-read-timeout raft-write-timeout", "Connections between members have fixed timeouts."},
    {"socket-reuse-address socket-reuse-port",
     "The server always listens with SO_REUSEADDR and never with SO_REUSEPORT."},
    {"SetMemberLocalAddr", "The system chooses the local address of connections to members."},
    {"CompactHashCheck=false", "The leader always compares the hashes of compactions."},
    {"LeaseCheckpoint LeaseCheckpointPersist",
     "The leader always stores the remaining time of long leases."},
    {"FastLeaseKeepAlive PriorityRequest", "This server has no such mode."},
    {"downgrade-check-time", "The server does not poll the state of a downgrade."},
    {"warning-apply-duration", "Slow changes are counted in a metric from 100ms on, not logged."},
    {"client-cert-file client-key-file", "The JSON gateway makes no connection to the server."},
    {"client-transport-security/skip-client-san-verification",
     "The certificates of clients are never compared with their addresses."},
    {"enable-pprof", "Only Go programs have these profiles."},
    {"enable-distributed-tracing distributed-tracing-address distributed-tracing-service-name "
     "distributed-tracing-instance-id distributed-tracing-sampling-rate",
     "This server reports no traces."},
    {"logger", "There is only one logger."},
    {"discovery discovery-proxy discovery-fallback discovery-endpoints discovery-token "
     "discovery-dial-timeout discovery-request-timeout discovery-keepalive-time "
     "discovery-keepalive-timeout discovery-insecure-transport discovery-insecure-skip-tls-verify "
     "discovery-cert discovery-key discovery-cacert discovery-user discovery-password",
     "This server never connects to a discovery service."},
    {"proxy proxy-failure-wait proxy-refresh-interval proxy-dial-timeout proxy-write-timeout "
     "proxy-read-timeout experimental-enable-v2v3 log-package-levels log-output "
     "cluster-active-size cluster-remove-delay cluster-sync-interval config force "
     "max-result-buffer max-retry-attempts peer-heartbeat-interval peer-election-timeout "
     "retry-interval snapshot v vv test.coverprofile test.outputdir",
     "etcd has dropped it too."},
};

bool is_given(const FlagSet& flags, const FeatureGates& gates, std::string_view setting) {
  for (const FeatureInfo& info : all_features()) {
    if (setting == info.name) return gates.is_named(info.feature);
    if (setting == std::string{info.name} + "=false") {
      return gates.is_named(info.feature) && !gates.enabled(info.feature);
    }
  }
  return std::ranges::any_of(flags.table(), [&](const Flag& flag) {
    if (flag.name == kOnlyInFile) return flag.file_key == setting && text_of(flag.target) == "true";
    return flag.name == setting && (flags.is_set(flag.name) || flags.is_set(flag.old_name));
  });
}

void say_no_effect(std::string_view setting, std::string_view reason, const Log& log) {
  log.warn("setting has no effect", {{"setting", setting}, {"reason", reason}});
}

void warn_of_incomplete(const FlagSet& flags, const Config& c, const Log& log) {
  const auto needs = [&](std::string_view setting, bool is_lacking, std::string_view other) {
    if (is_lacking) say_no_effect(setting, "It needs " + std::string{other} + ".", log);
  };
  needs("trusted-ca-file",
        !c.client_tls.trusted_ca_file.empty() &&
            std::ranges::none_of(c.listen.client_side_urls(), &Url::is_tls),
        "an https address in --listen-client-urls");
  for (const char* flag : {"backup-interval", "backup-keep"}) {
    needs(flag, flags.is_set(flag) && c.backup.dir.empty(), "--backup-dir");
  }
  needs("log-rotation-config-json",
        flags.is_set("log-rotation-config-json") && !c.log.enable_rotation,
        "--enable-log-rotation");
  needs("discovery-srv-name", !c.discovery.srv_name.empty() && c.discovery.srv.empty(),
        "--discovery-srv");
}

}  // namespace

std::span<const NoEffect> settings_without_effect() {
  return kNoEffect;
}

bool is_without_effect(std::string_view setting) {
  return std::ranges::any_of(kNoEffect, [word = ' ' + std::string{setting} + ' '](const auto& row) {
    return (' ' + std::string{row.settings} + ' ').find(word) != std::string::npos;
  });
}

void warn_of_no_effect(const FlagSet& flags, const Config& config, const Log& log) {
  for (const NoEffect& row : kNoEffect) {
    std::istringstream settings{std::string{row.settings}};
    for (std::string setting; settings >> setting;) {
      if (is_given(flags, config.features, setting)) say_no_effect(setting, row.reason, log);
    }
  }
  warn_of_incomplete(flags, config, log);
}

}  // namespace quorate::config
