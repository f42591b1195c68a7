#include "server/runtime/peers.h"

#include <algorithm>
#include <memory>
#include <tuple>
#include <utility>

#include "common/etcd_error.h"
#include "common/lag.h"
#include "common/rng.h"
#include "common/sys/worker_thread.h"
#include "common/version.h"
#include "server/backend/tables/schema.h"
#include "server/runtime/listening.h"

namespace quorate {
namespace {

peer::Identity identity_of(const config::Config& config, const wal::Identity& me) {
  return {me.member,
          me.cluster,
          std::string{kApiVersion},
          std::string{kMinClusterVersion},
          url_texts(config.cluster.advertise_peer_urls),
          std::to_string(backend::kFormat),
          std::to_string(random_seed())};
}

peer::Options options_of(const config::Config& config) {
  const http::ClientOptions client = peer_client_options(config);
  peer::Options options;
  options.tls = client.tls;
  options.tls_hooks = client.tls_hooks;
  options.dial_timeout = client.connect_timeout;
  options.proposal_wait_max = std::chrono::seconds{1} + config.raft.election_timeout;
  return options;
}

}  // namespace

http::ClientOptions peer_client_options(const config::Config& config) {
  const config::TlsConfig& tls = config.peer_tls;
  dial::TlsSettings shown;
  shown.cert_file = tls.client_cert_file.empty() ? tls.cert_file : tls.client_cert_file;
  shown.key_file = tls.client_key_file.empty() ? tls.key_file : tls.client_key_file;
  shown.ca_file = tls.trusted_ca_file;
  // With --peer-auto-tls each member signs its own certificate, so none can be verified.
  shown.skip_verify = tls.auto_tls && !tls.has_certificate();
  const net::TlsServerSettings settings = tls_settings(tls, config.tls_policy);
  // The worker and the connections share `rules` and `context`.
  const auto rules = std::make_shared<net::CertificateCheck>(settings.client_rules);
  const auto context = std::make_shared<dial::RenewableTlsContext>(
      shown, [settings](auto& made) { return net::limit_protocols(settings, made); });
  // Read the files now, so that the first dial has a good content to fall back on.
  (void)rules->renew();
  if (!shown.ca_file.empty()) (void)context->newest();
  http::ClientOptions options;
  options.tls = [context, rules] {
    (void)rules->renew();  // CredentialMonitor warns of a file that cannot be used
    return context->newest();
  };
  options.tls_hooks.worker = std::make_shared<WorkerThread>("certificates");
  if (!shown.skip_verify) {
    options.tls_hooks.review = [rules](tls::Verification& server) { rules->review_server(server); };
  }
  options.connect_timeout = std::chrono::seconds{1} + config.raft.election_timeout;
  return options;
}

Peers::Peers(const config::Config& config, const wal::Identity& me, peer::SnapshotStore& snapshots,
             net::Loop& loop, const Clock& clock, const Log& log, metrics::Network& metrics,
             std::function<void()> removed, std::function<void()> rejected)
    : events_{loop.event_loop()},
      removed_{std::move(removed)},
      rejected_{std::move(rejected)},
      transport_{events_, clock,     log,    identity_of(config, me), options_of(config),
                 *this,   snapshots, metrics} {}

// Writes wait until the heir has all entries, so a voter that lags would prolong the pause. A voter
// that does not dial this member may be unable to send snapshots.
MemberId Peers::heir() const {
  if (!leads()) return {};
  const auto progress = replica_->node().progress();
  const std::uint64_t commit = replica_->node().commit_index().value();
  MemberId heir;
  std::optional<std::tuple<bool, Index, EventLoop::Instant::duration>> best;
  for (const auto& peer : transport_.peers()) {
    const auto known = std::ranges::find(progress, peer.id, &raft::Node::PeerProgress::id);
    if (!peer.active_since || known == progress.end() || known->is_learner) continue;
    const bool is_near = known->match.value() + kLagEntriesMax >= commit;
    const std::tuple rank{is_near && peer.has_incoming_connection, known->match,
                          -peer.active_since->time_since_epoch()};
    if (best && rank <= *best) continue;
    best = rank;
    heir = peer.id;
  }
  return heir;
}

void Peers::receive(raft::Message message) {
  if (replica_ != nullptr) replica_->receive(std::move(message));
}

void Peers::unreachable(MemberId peer) {
  if (replica_ != nullptr) replica_->unreachable(peer);
}

void Peers::gone(MemberId peer) {
  if (replica_ != nullptr) replica_->gone(peer);
}

void Peers::snapshot_reported(MemberId peer, bool arrived) {
  if (replica_ != nullptr) replica_->snapshot_reported(peer, arrived);
}

// The handlers below serve only on the leader. A follower would forward the request again, perhaps
// in a circle.
bool Peers::leads() const {
  return replica_ != nullptr && replica_->raft_status().role == raft::Role::leader;
}

void Peers::renew_lease(LeaseId id, replica::LeaseRenewed done) {
  if (!leads()) return done(Error{Code::failed_precondition, "not a primary lessor"});
  replica_->leases().renew(id, std::move(done));
}

void Peers::look_up_lease(LeaseId id, replica::LeaseFound done) {
  if (!leads()) return done(Error{Code::failed_precondition, "not a primary lessor"});
  replica_->leases().look_up(id, std::move(done));
}

void Peers::hash_kv(const replica::HashQuery& query, replica::KvHashed done) {
  if (replica_ == nullptr) return done(Error{Code::unavailable, "not started yet"});
  replica_->hash_kv(query, std::move(done));
}

std::optional<replica::Position> Peers::position() const {
  return replica_ == nullptr ? std::nullopt : std::optional{replica_->position()};
}

replica::TimePage Peers::times(Revision from) const {
  return replica_ == nullptr ? replica::TimePage{} : replica::time_page(replica_->state(), from);
}

void Peers::promote_member(MemberId id, replica::MembersChanged done) {
  if (!leads()) return done(etcd_error::kNotLeader());
  replica::OwnChangeListener* const listener = replica_->proposer().listener();
  replica_->members().promote(id, [listener, id, done = std::move(done)](
                                      Result<std::vector<membership::Member>> all) mutable {
    if (all && listener != nullptr)
      listener->promoted(id, replica::OwnChangeListener::Origin::peer);
    done(std::move(all));
  });
}

}  // namespace quorate
