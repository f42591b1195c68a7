#include "server/bootstrap/join/join.h"

#include <stdexcept>
#include <thread>
#include <utility>

#include "common/fs/durable.h"
#include "common/fs/parent_directories.h"
#include "common/fs/posix_disk.h"
#include "common/rng.h"
#include "common/text/hex.h"
#include "server/bootstrap/join/cluster_client.h"
#include "server/bootstrap/join/joiner.h"
#include "server/bootstrap/probe/wait_log.h"
#include "server/datadir/layout.h"

namespace quorate::join {
namespace {

MemberId name_taken_by(Disk& disk, const datadir::Layout& place) {
  const auto text = read_small_file(disk, place.name_taken);
  const auto id = parse_hex(text && *text ? **text : "");
  return id ? MemberId{*id} : MemberId{};
}

}  // namespace

std::optional<Beginning> join_cluster(const config::Config& config,
                                      const bootstrap::ProbeOptions& options, ClusterId cluster,
                                      const Log& log) {
  PosixDisk disk;
  const datadir::Layout place{config.member.data_dir, {}};
  const Machine machine{config.member.name,
                        config.cluster.advertise_peer_urls,
                        config.raft.election_timeout,
                        config.join.bootstrap_expect > 0,
                        config.cluster.initial_cluster_token,
                        cluster,
                        name_taken_by(disk, place)};
  const SystemClock clock;
  Rng rng{random_seed()};
  ClusterClient client{config, options.listed, machine.timeout()};
  Joiner joiner{machine, clock};
  bootstrap::WaitLog reasons{log};
  log.info("joining a cluster", {{"join", url_texts(options.listed)}});
  for (Step step;;) {
    switch (step.kind) {
      case Step::Kind::ask: {
        reasons.warn("waiting to join the cluster", step.reason);
        // Machines that started together must not ask together: Raft takes one change at a time.
        std::this_thread::sleep_for(step.pause * rng.between(75, 125) / 100);
        bootstrap::Probe probe = bootstrap::probe_now(options, joiner.begin_probe());
        // The cluster may be gone for good. Then the others need this machine to found a new one.
        if (probe.running.empty() && machine.may_have_founded && cluster == ClusterId{}) return {};
        step = joiner.asked(std::move(probe));
        break;
      }
      case Step::Kind::list:
        step = joiner.listed(client.list(step.cluster));
        break;
      case Step::Kind::add:
        step = joiner.added(client.add_learner());
        break;
      case Step::Kind::remove: {
        const Status removed = client.remove(step.member);
        if (removed) {
          log.warn("removed a member in order to join",
                   {{"removed-member-id", to_hex(step.member)}, {"reason", step.reason}});
        }
        step = joiner.removed(removed);
        break;
      }
      case Step::Kind::enter:
        log.info("joined the cluster",
                 {{"cluster-id", to_hex(step.cluster)}, {"local-member-id", to_hex(step.member)}});
        return Beginning{datadir::FirstCluster{wal::Identity{step.cluster, step.member}, step.term},
                         joiner.cluster_name()};
      case Step::Kind::refuse:
        // Without the file, the long silence still protects that member.
        if (step.member != MemberId{} && make_with_parents(place.member)) {
          (void)write_durably(disk, place.name_taken, to_hex(step.member));
        }
        throw std::runtime_error{"cannot join the cluster: " + step.reason};
    }
  }
}

}  // namespace quorate::join
