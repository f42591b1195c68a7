// The one table of settings that the server accepts for the sake of existing command lines and does
// not use. Every other setting has a test of its effect (tests/unit/config/effects.txt). A setting
// that promises safety must never be listed here. `quoratectl migrate check` reads the table too.
#pragma once

#include <string_view>

namespace quorate::config {

struct NoEffect {
  // Separated by blanks. Each is a flag without its dashes, a key that only configuration files
  // have ("map/key"), a feature gate, or one value of a gate ("Gate=false").
  std::string_view settings;
  std::string_view reason;
};

inline constexpr NoEffect kNoEffect[] = {
    {"snapshot-count max-wals max-snapshots",
     "The server truncates the WAL as soon as the backend holds its entries."},
    {"backend-batch-interval backend-batch-limit",
     "The server decides when it writes to the backend. The WAL is always fsynced first."},
    {"compaction-batch-limit compaction-sleep-interval", "The server paces compactions by itself."},
    {"bootstrap-defrag-threshold-megabytes",
     "The backend releases free space while the server runs."},
    {"backend-bbolt-freelist-type memory-mlock TxnModeWriteWithSharedBuffer",
     "It tunes bbolt, which this server does not use."},
    {"list-cache-bytes", "Lists read their values from the system's page cache."},
    {"StopGRPCServiceOnDefrag", "The server keeps serving while it defragments."},
    {"initial-election-tick-advance",
     "A single member elects itself at once, and a restart of all voters needs no timeout."},
    {"raft-read-timeout raft-write-timeout", "Peer connections have fixed timeouts."},
    {"socket-reuse-address socket-reuse-port",
     "The server always listens with SO_REUSEADDR and never with SO_REUSEPORT."},
    {"SetMemberLocalAddr", "The system chooses the local address of connections to members."},
    {"CompactHashCheck=false", "The leader always compares the hashes of compactions."},
    {"LeaseCheckpoint LeaseCheckpointPersist",
     "The leader always checkpoints the remaining TTL of long leases."},
    {"FastLeaseKeepAlive PriorityRequest", "This server has no such mode."},
    {"downgrade-check-time", "The server does not poll the state of a downgrade."},
    {"warning-apply-duration", "Slow changes are counted in a metric from 100ms on, not logged."},
    {"client-transport-security/skip-client-san-verification",
     "The SANs of client certificates are never compared with client addresses."},
    {"enable-pprof", "Only Go programs have these profiles."},
    {"enable-distributed-tracing distributed-tracing-address distributed-tracing-service-name "
     "distributed-tracing-instance-id distributed-tracing-sampling-rate",
     "This server exports no traces."},
    {"logger", "There is only one logger."},
    {"proxy proxy-failure-wait proxy-refresh-interval proxy-dial-timeout proxy-write-timeout "
     "proxy-read-timeout experimental-enable-v2v3 log-package-levels log-output "
     "cluster-active-size cluster-remove-delay cluster-sync-interval config force "
     "max-result-buffer max-retry-attempts peer-heartbeat-interval peer-election-timeout "
     "retry-interval snapshot v vv test.coverprofile test.outputdir",
     "etcd has dropped it too."},
};

}  // namespace quorate::config
