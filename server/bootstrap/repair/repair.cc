#include "server/bootstrap/repair/repair.h"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <iterator>
#include <memory>
#include <stdexcept>
#include <string>
#include <thread>
#include <unistd.h>
#include <utility>

#include "common/client/login_rule.h"
#include "common/ensure.h"
#include "common/fs/posix_disk.h"
#include "common/text/hex.h"
#include "server/backend/verification.h"
#include "server/bootstrap/join/cluster_client.h"
#include "server/bootstrap/probe/wait_log.h"
#include "server/bootstrap/repair/facts.h"
#include "server/bootstrap/repair/set_aside.h"
#include "server/datadir/directory_lock.h"
#include "server/datadir/guard.h"
#include "server/membership/reach.h"

namespace quorate::repair {
namespace {

constexpr std::chrono::milliseconds kAskAgainAfter{500};
constexpr std::chrono::seconds kResponseTimeout{2};
// A former leader has just stopped, so the others may need a moment.
constexpr int kAttemptsIfBearable = 3;

void pause(bootstrap::WaitLog& reasons, const std::string& reason) {
  reasons.warn("the repair is waiting", reason);
  std::this_thread::sleep_for(kAskAgainAfter);
}

// The WAL's directory may be missing, or belong to another process by mistake.
std::unique_ptr<datadir::ExclusiveLock> lock_files(const datadir::Layout& place) {
  auto lock = datadir::ExclusiveLock::take_with_log(place);
  const Status locked = lock ? (*lock)->hold_directories(place) : lock.error();
  if (!locked) throw std::runtime_error{locked.error().message};
  return std::move(*lock);
}

void add_all(const std::vector<std::string>& urls, std::vector<std::string>& to) {
  to.insert(to.end(), urls.begin(), urls.end());
}

// The members at --join, at --initial-cluster and at these peer URLs, and those that they list.
// Any of these addresses may be out of date.
std::vector<bootstrap::Running> ask_members(const Context& context,
                                            const std::vector<std::string>& peer_urls,
                                            bool is_running) {
  const config::Config& config = context.config;
  bootstrap::ProbeOptions options{config, context.peer_options};
  if (!is_running) options.left_out = config.cluster.advertise_peer_urls;
  std::vector<Url> urls = bootstrap::listed_peers(config);
  for (const std::string& text : peer_urls) {
    if (auto url = Url::parse(text)) urls.push_back(std::move(*url));
  }
  auto members = bootstrap::probe_now(options, urls).running;
  std::erase_if(members, [](const auto& each) { return each.cluster == ClusterId{}; });
  return members;
}

// The cluster at this client URL. Fails unless this member may change the members there.
Result<ClusterId> ask_entrance(const config::Config& config, const Url& url) try {
  join::ClusterClient client{config, {url}, kResponseTimeout + config.raft.election_timeout};
  const auto list = client.list();
  if (!list) return list.error();
  if (const Status is_root = client.check_root(); !is_root) return is_root.error();
  return list->cluster;
} catch (const std::runtime_error& unreadable_file) {
  return Error{Code::failed_precondition, unreadable_file.what()};
}

// The advertised URLs that may receive the login. Without --join, those with TLS stand in for the
// named ones. localhost is left out, unless this member is local too.
std::vector<Url> safe_urls(const config::Config& config,
                           const std::vector<std::string>& advertised) {
  std::vector<Url> urls;
  for (const std::string& text : advertised) {
    if (auto url = Url::parse(text)) urls.push_back(std::move(*url));
  }
  std::vector<Url> named = config.join.urls;
  if (named.empty()) std::ranges::copy_if(urls, std::back_inserter(named), &Url::is_tls);
  const bool is_one_machine =
      std::ranges::all_of(config.cluster.advertise_peer_urls, membership::is_local);
  std::erase_if(urls, [&](const Url& url) {
    return !client::may_send_login(url.text(), url_texts(named)) ||
           (!is_one_machine && membership::is_local(url));
  });
  return urls;
}

// The client URLs at which this member may join that cluster: those of --join, or else the
// advertised ones.
Result<std::vector<Url>> open_entrances(const config::Config& config, ClusterId cluster,
                                        const std::vector<std::string>& advertised) {
  const std::vector<Url> others = safe_urls(config, advertised);
  Error error{Code::unavailable,
              "the other members have no client URLs that are safe for sending credentials"};
  for (const std::vector<Url>& urls : {config.join.urls, others}) {
    std::vector<Url> open;
    for (const Url& url : urls) {
      if (std::ranges::count(config.cluster.advertise_client_urls, url) > 0) continue;
      const auto entrance = ask_entrance(config, url);
      if (entrance && *entrance == cluster) {
        open.push_back(url);
      } else {
        error = entrance ? Error{Code::unavailable, url.text() + " belongs to another cluster"}
                         : entrance.error();
      }
    }
    if (!open.empty()) return open;
  }
  error.message = "it cannot change the membership: " + error.message +
                  ". If the other members are reachable, check its credentials. It needs the root "
                  "role: see --root-password-file, --join-user, --join-cert and --join-cacert";
  return error;
}

Assessment await_assessment(const Context& context, bool is_bearable) {
  Facts facts = outer_facts(context.config, context.place);
  add_salvaged(context.place, facts);
  bootstrap::WaitLog waits{context.log};
  for (int attempt = 1;; ++attempt) {
    facts.has_space = has_space_for_copy(context.place);
    Assessment assessment = assess(context, facts);
    if (assessment.kind != Assessment::Kind::wait) return assessment;
    if (is_bearable && attempt == kAttemptsIfBearable) return assessment;
    pause(waits, assessment.reason);
  }
}

bool is_confirmed(const Context& context, const datadir::CorruptionError& corruption) {
  if (corruption.evidence() == datadir::CorruptionError::Evidence::confirmed) return true;
  context.log.warn("verifying the backend before a repair", {{"finding", corruption.finding()}});
  const std::atomic<bool> is_cancelled = false;
  const backend::Verification found = backend::verify_file(context.place.backend, is_cancelled);
  if (found.outcome == backend::Verification::Outcome::corrupt) return true;
  if (found.outcome == backend::Verification::Outcome::intact) return false;
  throw std::runtime_error{
      corruption.finding() +
      ". --auto-repair will not repair this member: its backend cannot be verified: " +
      found.finding};
}

Note note_or_throw(const datadir::Layout& place) {
  PosixDisk disk;
  auto note = resume_repair(disk, place);
  if (note && *note) return std::move(**note);
  throw std::runtime_error{
      "the repair of data directory " + place.root.string() +
      " cannot continue: " + (note ? "its state file is missing" : note.error().message)};
}

// The client URLs of the others, as the leader knows them.
Result<std::vector<std::string>> find_cluster(const Context& context, const Note& note) {
  const auto members = ask_members(context, note.peer_urls, false);
  const bootstrap::Running* const leader = leader_in(note.cluster, members);
  if (leader == nullptr) {
    return Error{Code::unavailable, "cluster " + to_hex(note.cluster) +
                                        " has no leader. The corrupt files are in " +
                                        kept_dir(context.place, note.number).string()};
  }
  std::vector<std::string> urls;
  for (const membership::Member& member : leader->members) {
    if (!member.is_learner && member.name != context.config.member.name) {
      add_all(member.client_urls, urls);
    }
  }
  return urls;
}

std::vector<Url> await_cluster(const Context& context, const Note& note) {
  for (bootstrap::WaitLog waits{context.log};;) {
    const auto advertised = find_cluster(context, note);
    if (!advertised) {
      pause(waits, advertised.error().message);
      continue;
    }
    auto open = open_entrances(context.config, note.cluster, *advertised);
    if (open) return std::move(*open);
    pause(waits, open.error().message);
  }
}

}  // namespace

Assessment assess(const Context& context, Facts facts) {
  if (obstacle(facts)) return decide(facts, {});
  add_all(url_texts(bootstrap::listed_peers(context.config)), facts.other_urls);
  if (facts.other_urls.empty() && !context.config.join.is_given() && !facts.is_alone) {
    return {.reason = "it knows no other member. Specify one with --join, or restore a snapshot"};
  }
  // A member that still runs may be the leader, so it asks itself too.
  if (facts.is_running && !facts.is_alone) add_all(facts.peer_urls, facts.other_urls);
  Assessment assessment = decide(facts, ask_members(context, facts.other_urls, facts.is_running));
  if (assessment.kind != Assessment::Kind::repair) return assessment;
  const auto open = open_entrances(context.config, assessment.cluster, assessment.client_urls);
  if (open) return assessment;
  return {.kind = Assessment::Kind::wait, .reason = open.error().message};
}

Status check_login(const config::Config& config, ClusterId cluster,
                   const std::vector<std::string>& client_urls) {
  const auto open = open_entrances(config, cluster, client_urls);
  return open ? Status{} : Status{open.error()};
}

void give_up_data(const Context& context, const datadir::CorruptionError& corruption) {
  const auto lock = lock_files(context.place);
  if (!is_confirmed(context, corruption)) {
    context.log.info("the backend is intact; this member keeps its files");
    return std::this_thread::sleep_for(kAskAgainAfter);  // the start may fail in the same way
  }
  const bool is_bearable = corruption.effect() == datadir::CorruptionError::Effect::bearable;
  context.log.error("this member is damaged; asking the others whether it may be repaired",
                    {{"finding", corruption.finding()}});
  const Assessment assessment = await_assessment(context, is_bearable);
  if (assessment.kind != Assessment::Kind::repair && is_bearable) {
    return context.log.warn("the repair is postponed; this member keeps its files",
                            {{"reason", assessment.reason}});
  }
  if (assessment.kind != Assessment::Kind::repair) {
    throw std::runtime_error{corruption.what() +
                             (". --auto-repair will not repair this member: " + assessment.reason)};
  }
  ENSURE(!context.config.cluster.force_new_cluster);
  PosixDisk disk;
  Status begun = datadir::unlink_backend(context.place);
  if (begun) {
    begun = begin_repair(disk, context.place,
                         {assessment.cluster, assessment.member, assessment.peer_urls,
                          corruption.finding(), has_log_apart(context.place)});
  }
  if (!begun) {
    throw std::runtime_error{"cannot move the corrupt files aside: " + begun.error().message +
                             ". Fix that, and restart this member"};
  }
  const Note note = note_or_throw(context.place);
  context.log.warn("moved the corrupt files aside",
                   {{"kept-in", kept_dir(context.place, note.number).string()},
                    {"former-member-id", to_hex(note.member)}});
}

bool has_note(const datadir::Layout& place) {
  PosixDisk disk;
  const Result<bool> is_there = is_under_way(disk, place);
  // If the check fails although member/ is accessible, assume that a repair is under way. If
  // member/ is not accessible, the start fails anyway.
  return is_there ? *is_there : ::access((place.member / ".").c_str(), R_OK | X_OK) == 0;
}

void finish_moving(const config::Config& config, const datadir::Layout& place, const Log& log) {
  if (!has_note(place)) return;
  const auto lock = lock_files(place);
  const Note note = note_or_throw(place);
  const std::string kept = kept_dir(place, note.number).string();
  if (config.cluster.force_new_cluster) {
    throw std::runtime_error{
        "--force-new-cluster cannot be used: this member is being repaired, and may hold no data. "
        "Use another member. The corrupt files are in " +
        kept};
  }
  log.info("resuming the repair", {{"kept-in", kept}, {"cluster-id", to_hex(note.cluster)}});
}

// The joiner takes over a member that has never published its name. But this machine may have run
// under that id, if the corruption came during an earlier join.
join::Beginning rejoin(const Context& context) {
  const Note note = note_or_throw(context.place);
  const config::Config& config = context.config;
  bootstrap::ProbeOptions options{config, context.peer_options};
  for (bootstrap::WaitLog waits{context.log};;) {
    options.listed = await_cluster(context, note);
    join::Beginning joined = join::join_cluster(config, options, note.cluster, context.log).value();
    if (joined.first.identity().member != note.member) return joined;
    join::ClusterClient client{config, options.listed,
                               kResponseTimeout + config.raft.election_timeout};
    const auto list = client.list(note.cluster);
    const Status removed = list ? client.remove(note.member) : Status{list.error()};
    if (!removed) pause(waits, "cannot remove its former member ID: " + removed.error().message);
  }
}

}  // namespace quorate::repair
