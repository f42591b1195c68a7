#include "server/wiring/inspector.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "common/findings/cluster_state.h"
#include "common/text/utf8.h"
#include "proto/inspect.pb.h"
#include "server/backend/read/value_sizes.h"
#include "server/config/flags/changed_settings.h"
#include "server/membership/reach.h"
#include "server/runtime/part_settings.h"
#include "server/v2store/auth/guests.h"

namespace quorate {
namespace {

using Lack = config::IgnoredProtection::Lack;

// A file of CAs may hold hundreds. These are the ones that end first.
constexpr std::size_t kCertificatesPerFile = 8;

template <class Duration>
std::int64_t whole_seconds(Duration time) {
  return std::chrono::duration_cast<std::chrono::seconds>(time).count();
}

void fill_backup(const config::BackupConfig& config, const Backups::Report& report,
                 quoratepb::BackupView& out) {
  if (config.dir.empty()) return;
  out.set_interval_seconds(std::chrono::ceil<std::chrono::seconds>(config.interval).count());
  out.set_last_time(whole_seconds(report.newest.time.time_since_epoch()));
  out.set_last_revision(report.newest.revision.value());
  out.set_last_bytes(static_cast<std::int64_t>(report.newest_bytes));
  out.set_last_error(mend_utf8(report.error));
  out.set_continuous(config.is_continuous);
  out.set_archived_revision(report.archived.value());
}

void fill_bucket(const config::BackupConfig& config, const Uploader::Report& report,
                 quoratepb::BucketView& out) {
  out.set_url(mend_utf8(config.url));
  out.set_interval_seconds(std::chrono::ceil<std::chrono::seconds>(config.interval).count());
  out.set_continuous(config.is_continuous);
  out.set_encrypted(!config.recipients.empty());
  out.set_encryption_dropped(report.has_dropped_encryption);
  if (report.restorable) {
    out.set_restorable(true);
    // Rounded up, because a script may wait for 0.
    out.set_age_seconds(std::chrono::ceil<std::chrono::seconds>(report.restorable->age).count());
    out.set_revision(report.restorable->revision.value());
  }
  if (report.snapshot) {
    out.set_snapshot_time(whole_seconds(report.snapshot->end.time.time_since_epoch()));
    out.set_snapshot_bytes(static_cast<std::int64_t>(report.snapshot->bytes));
  }
  out.set_error(mend_utf8(report.error));
}

}  // namespace

Inspector::Inspector(Runtime& runtime, const Listeners& listeners, Cluster& cluster,
                     Auditing& auditing, const metrics::Gauge& clients_shed)
    : runtime_{runtime},
      listeners_{listeners},
      cluster_{cluster},
      auditing_{auditing},
      clients_shed_{clients_shed},
      backend_path_{data_layout(runtime.config.member).backend.string()},
      started_{runtime.clock.now()},
      lacks_join_ca_{warn_of_missing_join_ca(runtime.config, listeners, runtime.log)},
      poll_{runtime.loop.event_loop(), cluster.transport(), cluster.replica()},
      certificates_{certificate_files(runtime.config, listeners)},
      kept_{find_kept_backends(data_layout(runtime.config.member))} {}

void Inspector::close() {
  usage_thread_.reset();
  overview_thread_.reset();
}

void Inspector::run(Callback<Status()> work, Callback<void(Status)> done) {
  if (!usage_thread_) usage_thread_.emplace("usage");
  usage_thread_->post(
      [&loop = runtime_.loop, work = std::move(work), done = std::move(done)]() mutable {
        loop.post([status = work(), done = std::move(done)]() mutable { done(std::move(status)); });
      });
}

Result<std::vector<std::uint32_t>> Inspector::read_value_sizes(
    std::span<const RowNumber> rows, const std::atomic<bool>& is_cancelled) const {
  return backend::read_value_sizes(backend_path_, rows, is_cancelled);
}

void Inspector::refresh(Callback<void()> done) {
  if (certificates_.empty() && kept_.empty()) return done();
  refreshing_.push_back(std::move(done));
  if (!is_reading_) read_files();
}

// One read serves all calls that have come before it.
void Inspector::read_files() {
  is_reading_ = true;
  if (!overview_thread_) overview_thread_.emplace("overview");
  overview_thread_->post([this, files = certificates_, kept = kept_,
                          waiting = std::exchange(refreshing_, {})]() mutable {
    for (CertificateFile& file : files) file.read();
    measure(kept);
    runtime_.loop.post([this, read = std::move(files), measured = std::move(kept),
                        calls = std::move(waiting)]() mutable {
      certificates_ = std::move(read);
      kept_ = std::move(measured);
      for (auto& done : calls) done();
      is_reading_ = false;
      if (!refreshing_.empty()) read_files();
    });
  });
}

void Inspector::add_settings(quoratepb::OverviewResponse& response) const {
  for (const std::string& setting : config::changed_settings(runtime_.config)) {
    response.add_settings(mend_utf8(setting));
  }
  // The stored token counts. After a restore, the flag may still have the former one.
  const bootstrap::Report report = cluster_.watch().report();
  response.set_cluster_token(mend_utf8(std::get<bootstrap::Running>(report.state).cluster_name));
}

void Inspector::describe_self(quoratepb::MemberView& self) const {
  self.set_data_moved(runtime_.metrics.disk.data_directory_moved.value() > 0);
  self.set_root_password_unused(!runtime_.config.auth.root_password_variable.empty() &&
                                !cluster_.replica().access().is_on());
  self.set_clients_shed(static_cast<std::int64_t>(clients_shed_.value()));
}

std::map<std::string, bool> Inspector::ignored_protection(bool is_starting) const {
  const config::AuthConfig& auth = runtime_.config.auth;
  // A starting member may not have enabled authentication yet.
  const bool is_open = !is_starting && !cluster_.replica().access().is_on();
  std::map<std::string, bool> settings;
  for (const config::IgnoredProtection& each : auth.ignored) {
    if (each.lack != Lack::peer_tls) settings[each.setting] = is_open || each.lack != Lack::login;
  }
  if (!auth.root_password_file.empty()) settings["--root-password-file"] = is_open;
  return settings;
}

std::map<std::string, bool> Inspector::open_peer_port() const {
  const config::Config& config = runtime_.config;
  const auto is_closed = [&](const Url& url) {
    return membership::is_local(url) || (url.is_tls() && config.peer_tls.demands_certificate());
  };
  if (std::ranges::all_of(config.listen.peer_urls, is_closed)) return {{"authentication", false}};
  replica::Replica& replica = cluster_.replica();
  std::map<std::string, bool> despite;
  despite["authentication"] =
      replica.access().is_on() || v2store::has_authentication(replica.state().v2_store());
  for (const config::IgnoredProtection& each : config.auth.ignored) {
    if (each.lack == Lack::peer_tls) despite[each.setting] = true;
  }
  return despite;
}

void Inspector::add_gauges(findings::MemberState& self) const {
  const auto& disk = runtime_.metrics.disk;
  self.wal_wait_seconds = static_cast<std::int64_t>(disk.wal_wait.value());
  self.has_slow_fsyncs = disk.wal_is_slow.value() > 0;
  if (self.has_slow_fsyncs) self.fsync_seconds = disk.wal_recent_fsync.value();
  for (const auto& [setting, is_ignored] : ignored_protection(self.is_starting)) {
    if (is_ignored) self.ignored_protection.push_back(setting);
  }
  for (const auto& [despite, is_open] : open_peer_port()) {
    if (is_open) self.peer_port_open_despite.push_back(despite);
  }
}

void Inspector::describe(quoratepb::OverviewResponse& response) const {
  for (const auto& peer : cluster_.transport().peers()) {
    for (quoratepb::MemberView& member : *response.mutable_members()) {
      if (member.id() == peer.id.value()) member.set_connected(peer.active_since.has_value());
    }
  }
  for (const auto& [id, contact] : cluster_.replica().members().contacts().list()) {
    for (quoratepb::MemberView& member : *response.mutable_members()) {
      if (member.id() != id.value()) continue;
      member.set_silence_known(true);
      member.set_silent_ms(static_cast<std::uint64_t>(contact.silent.count()));
    }
  }
  response.set_has_v2_keys(runtime_.config.http.enable_v2 &&
                           cluster_.replica().state().v2_store().has_keys());
  response.set_lacks_join_ca(lacks_join_ca_);
  response.set_audit_lines_lost(auditing_.lines_lost_lately());
  response.set_client_connections(static_cast<std::int64_t>(listeners_.clients.connections()));
  fill_backup(runtime_.config.backup, cluster_.backups().report(), *response.mutable_backup());
  if (const Uploader* const uploader = cluster_.backups().uploader()) {
    fill_bucket(runtime_.config.backup, uploader->report(),
                *response.mutable_backup()->mutable_bucket());
  }
  for (const CertificateFile& file : certificates_) {
    for (std::size_t i = 0; i < std::min(file.content.size(), kCertificatesPerFile); ++i) {
      quoratepb::CertificateView& out = *response.add_certificates();
      out.set_purpose(file.purpose);
      out.set_subject(file.content[i].subject);
      out.set_not_after(file.content[i].not_after);
    }
  }
  for (const auto& [path, bytes] : kept_) {
    quoratepb::KeptBackend& out = *response.add_kept_backends();
    out.set_path(mend_utf8(path.string()));
    out.set_bytes(bytes);
  }
  response.set_time(whole_seconds(runtime_.clock.wall().time_since_epoch()));
  response.set_uptime_seconds(whole_seconds(runtime_.clock.now() - started_));
}

}  // namespace quorate
