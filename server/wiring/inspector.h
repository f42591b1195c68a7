// Gives the calls of quoratepb.Inspect what lies outside the replica: the backend's file, the
// connections, the backups and the certificates.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/sys/worker_thread.h"
#include "server/runtime/certificate_files.h"
#include "server/runtime/kept_backends.h"
#include "server/runtime/listening.h"
#include "server/runtime/runtime.h"
#include "server/v3/rpc/inspection.h"
#include "server/wiring/auditing.h"
#include "server/wiring/cluster.h"
#include "server/wiring/health_poll.h"

namespace quorate {

// Thread: main.
class Inspector final : public v3::Inspection {
 public:
  // The arguments must outlive this inspector.
  Inspector(Runtime& runtime, const Listeners& listeners, Cluster& cluster, Auditing& auditing,
            const metrics::Gauge& clients_shed);

  // Ends the threads. Call before the storage closes. Requires: the loop is stopped.
  void close();

  [[nodiscard]] const Clock& clock() const override { return runtime_.clock; }
  void run(Callback<Status()> work, Callback<void(Status)> done) override;
  [[nodiscard]] Result<std::vector<std::uint32_t>> read_value_sizes(
      std::span<const RowNumber> rows, const std::atomic<bool>& is_cancelled) const override;
  void refresh(Callback<void()> done) override;
  void ask_members(Polled done) override { poll_.ask(std::move(done)); }
  [[nodiscard]] std::vector<VoterLink> links_by_streams() const override {
    return poll_.links_by_streams();
  }
  [[nodiscard]] bool is_wal_stalled() const override {
    return runtime_.metrics.disk.wal_wait.value() >= kStallSeconds;
  }
  void describe_self(quoratepb::MemberView& self) const override;
  void describe(quoratepb::OverviewResponse& response) const override;
  void add_settings(quoratepb::OverviewResponse& response) const override;
  void add_gauges(findings::MemberState& self) const override;
  // For each setting that asks for protection and may have no effect: whether it has none now.
  [[nodiscard]] std::map<std::string, bool> ignored_protection(bool is_starting) const;
  // For authentication and for each setting that asks for peer TLS: whether it is in use although
  // other machines reach the peer port without a certificate.
  [[nodiscard]] std::map<std::string, bool> open_peer_port() const;

 private:
  void read_files();

  Runtime& runtime_;
  const Listeners& listeners_;
  Cluster& cluster_;
  Auditing& auditing_;
  const metrics::Gauge& clients_shed_;
  const std::string backend_path_;
  const Clock::Steady started_;
  const bool lacks_join_ca_;
  HealthPoll poll_;
  std::vector<CertificateFile> certificates_;
  KeptBackends kept_;
  std::vector<Callback<void()>> refreshing_;  // wait for the next read of those files
  bool is_reading_ = false;
  // Each thread begins with its first work. There are two, so that no Overview waits for a Usage.
  std::optional<WorkerThread> usage_thread_;
  std::optional<WorkerThread> overview_thread_;
};

}  // namespace quorate
