#include "server/bootstrap/decision/reasons.h"

#include <algorithm>
#include <vector>

#include "common/ensure.h"
#include "common/text/hex.h"
#include "common/text/shell_word.h"

namespace quorate::bootstrap::reasons {
namespace {

// "m1 at http://a:2380, of cluster 1a2b ("blue")"
std::string introduced(const Running& other) {
  if (other.is_unknown()) return "the member at " + other.name;
  return (other.name.empty() ? "a member" : other.name) + " at " + other.heard_at +
         ", of cluster " + to_hex(other.cluster) +
         (other.cluster_name.empty() ? "" : " (\"" + other.cluster_name + "\")");
}

std::string the_other(const Scene& scene) {
  ENSURE(scene.other != nullptr);
  return introduced(*scene.other->report);
}

const membership::Member& listed(const Scene& scene) {
  ENSURE(scene.facts.listed != nullptr);
  return *scene.facts.listed;
}

std::string origin(const Scene& scene) {
  return "data directory " + scene.self.data_dir + " belongs to member " + described(listed(scene));
}

std::string how_to_join(const Scene& scene) {
  return "move " + scene.self.data_dir + " away, and start " +
         (scene.facts.me.has_join ? "again" : "with --join set to a client URL of another member");
}

std::string how_to_update(const Scene& scene) {
  return update_command(scene.self.report.member, scene.self.report.peer_urls);
}

}  // namespace

std::string several_clusters(const Scene& scene) {
  const Running& first = *scene.other->report;
  const auto found = std::ranges::find_if(scene.facts.others, [&](const Other& each) {
    return each.kind == Kind::rival && !each.is_yielding() && !are_one_cluster(first, *each.report);
  });
  ENSURE(found != scene.facts.others.end());
  const Running& second = *found->report;
  std::string reason = "--join leads to several clusters: " + introduced(first) + ", and " +
                       introduced(second) +
                       ". Stop the members of one, or remove their addresses from --join";
  if (first.cluster != second.cluster || first.member != second.member) return reason;
  return reason +
         ". If one is a forced copy of the other, give the copy its own peer URL with "
         "`quoratectl member update`";
}

std::string wrong_cluster(const Scene& scene) {
  const ClusterId wanted = scene.self.report.cluster;
  const std::string own = wanted == ClusterId{}
                              ? "this machine has --initial-cluster-token=" + scene.self.token
                              : "this machine belongs to cluster " + to_hex(wanted);
  return "--join leads to " + the_other(scene) + ", but " + own +
         ". Correct the token, or remove that address from --join";
}

// etcd needs the same steps to bring such a member back, but its message does not name them.
std::string lost_data(const Scene& scene) {
  return "member " + to_hex(scene.self.report.member) + " has already been bootstrapped, but " +
         scene.self.data_dir +
         " does not hold its data. Check --data-dir. If the data is lost, start with --join and a "
         "client URL of another member instead of --initial-cluster";
}

std::string restore_loading(const Scene& scene) {
  return the_other(scene) + ", is loading its data";
}

std::string forced_twice(const Scene& scene) {
  return "--force-new-cluster was already set at the last start, and the cluster has other members "
         "now. Start without the flag. If those members are permanently lost too, delete " +
         scene.self.data_dir + "/member/forced and start with the flag again";
}

std::string unused(const Scene& scene) {
  return "data directory " + scene.self.data_dir + " has never stored anything";
}

std::string wrong_directory(const Scene& scene) {
  const Running& me = scene.self.report;
  const membership::Member* const owner = owner_of_flags(me);
  ENSURE(owner != nullptr);
  return "data directory " + scene.self.data_dir + " belongs to member " + to_hex(me.member) +
         " (" + me.find(me.member)->name +
         "), but --name and --initial-advertise-peer-urls are those of member " +
         to_hex(owner->id) + " (" + owner->name +
         "). Use that member's own directory. If it is lost, " + how_to_join(scene);
}

std::string partial_restore(const Scene& scene) {
  return "this member was restored from a snapshot, but other members still run the old cluster. "
         "To roll back to the snapshot: stop all members, and restore all from the same snapshot. "
         "To keep the data of the others: " +
         how_to_join(scene);
}

std::string clone(const Scene& scene) {
  return origin(scene) + ", which is running. If this machine is a clone, " + how_to_join(scene);
}

std::string moved(const Scene& scene) {
  return origin(scene) +
         ", but this machine has a different name and peer URL. If it is a clone, " +
         how_to_join(scene) + ". If the member has moved here, run " + how_to_update(scene) +
         ". If the other members have no quorum, first start with --name=" +
         shell_word(listed(scene).name);
}

std::string removed(const Scene& scene) {
  const auto found = std::ranges::find(scene.facts.others, true, &Other::has_removed_me);
  if (found == scene.facts.others.end())
    return "another member reports that this member was removed";
  const std::string reason = introduced(*found->report) + ", has removed this member";
  if (!found->needs_no_vote()) return reason;
  return reason +
         ". If --force-new-cluster was used there by mistake, keep this machine's data: stop "
         "that " +
         "member, and restart this one";
}

std::string stale_voter(const Scene& scene) {
  return "data directory " + scene.self.data_dir +
         " is a stale copy: it lists this member as the only voter, but " + the_other(scene) +
         ", lists newer voters. To keep the data of the others, " + how_to_join(scene) +
         "; if they have no quorum, start one of them once with --force-new-cluster. To roll back "
         "to this copy, stop the others and move their data away";
}

std::string unknown_cluster(const Scene& scene) {
  const std::string found = "--join leads to " + the_other(scene) +
                            ", which may have a leader, and does not report its cluster ID";
  const std::string if_stale = "If it belongs to another cluster, remove it from --join";
  if (scene.facts.me.is_forced) {
    return "--force-new-cluster is refused: " + found + ". Start without the flag. " + if_stale;
  }
  return "starting this member may cause a split brain: " + found +
         ". To keep the data of this machine, stop that server. To join that cluster, " +
         how_to_join(scene) + ". " + if_stale;
}

std::string split_brain(const Scene& scene) {
  // The rival may be an empty server whose --join was forgotten.
  const char* const to_keep_own = scene.other->is_single()
                                      ? "To keep the data of this machine, stop that server, start "
                                        "this one, and then start that server with --join. "
                                      : "";
  if (scene.facts.me.is_forced) {
    return "--force-new-cluster is refused: --join leads to " + the_other(scene) +
           ", which is serving. " + to_keep_own +
           (scene.other->is_single() ? "Or start" : "Start") +
           " without the flag. If that cluster has removed this member, " + how_to_join(scene);
  }
  if (scene.self.data == Self::Data::restored) {
    return "this member was restored from a snapshot, but " + the_other(scene) +
           ", serves without it. To roll back to the snapshot: stop all members, and restore " +
           "only the first one, or all with --name and --initial-cluster. To keep the data of " +
           "the others, also if they were restored from the same snapshot: " + how_to_join(scene);
  }
  return "starting this member would cause a split brain: " + the_other(scene) +
         ", serves without it. " + to_keep_own +
         "To discard the data of this machine and join that cluster, " + how_to_join(scene) +
         ". To keep two clusters, give each its own --join";
}

std::string rival_has_leader(const Scene& scene) {
  if (!scene.facts.me.is_forced) return split_brain(scene);
  return "--force-new-cluster waits: --join leads to " + the_other(scene) +
         ", which still has a leader. As soon as it has none, this member removes all others, and "
         "serves alone. To keep that cluster, start without the flag";
}

std::string rival_has_data(const Scene& scene) {
  return "--join leads to " + the_other(scene) +
         ", which has data, but no leader now. Start its other members. To keep this machine's "
         "data instead, restart that member with an empty data directory";
}

std::string rival_claims(const Scene& scene) {
  if (!scene.other->works)
    return the_other(scene) + ", is also starting as a single-member cluster";
  return the_other(scene) +
         ", serves as a single-member cluster. Stop it to keep this machine's data";
}

std::string join_unreachable(const Scene& scene) {
  std::vector<Unreachable> unreachable = scene.probe.unreachable;
  std::erase_if(unreachable, [&](const Unreachable& each) {  // this member's own former peer URLs
    return std::ranges::count(scene.self.report.members.at(0).peer_urls, each.address) > 0;
  });
  return "this machine holds a single-member cluster, but has --join, and has no response from " +
         described(unreachable) +
         ". Its cluster may be running there. Start those machines, or remove them from --join";
}

std::string wrong_peer_url(const Scene& scene) {
  return "no leader reaches this member: its cluster knows it as " + described(listed(scene)) +
         ". If it has moved here, run " + how_to_update(scene);
}

std::string other_cluster(const Scene& scene) {
  const char* const what = scene.other->kind == Kind::unknown
                               ? " does not report its cluster ID, and may serve a cluster"
                               : ", serves a cluster";
  return the_other(scene) + what +
         " without this member. If it is a copy of this cluster, or a standby that has taken over, "
         "this is a split brain: stop the side whose data is outdated. Otherwise remove it from "
         "--join";
}

std::string never_reached(const Scene& scene) {
  return "no leader has reached this member, " + described(listed(scene)) +
         ". Check that the others can connect to that peer URL";
}

std::string empty_voters(const Scene& /*scene*/) {
  return "this member has no leader, and too many of the other voters have no data. Start one "
         "member with data once with --force-new-cluster; the machines without data then join it";
}

std::string no_leader(const Scene& scene) {
  const auto& unreachable = scene.probe.unreachable;
  return "this member has no leader" +
         (unreachable.empty() ? "" : "; no response from " + described(unreachable));
}

}  // namespace quorate::bootstrap::reasons
