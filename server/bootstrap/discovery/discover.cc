#include "server/bootstrap/discovery/discover.h"

#include <algorithm>
#include <set>
#include <stdexcept>
#include <utility>

#include "common/ensure.h"
#include "common/fs/posix_disk.h"
#include "common/text/hex.h"
#include "server/bootstrap/discovery/service.h"
#include "server/bootstrap/discovery/ticket.h"
#include "server/config/initial_cluster.h"
#include "server/membership/ids.h"

namespace quorate::discovery {
namespace {

constexpr std::chrono::nanoseconds kBackoffFirst = std::chrono::milliseconds{250};
constexpr std::chrono::nanoseconds kBackoffMax = std::chrono::seconds{16};
// Without a change, the member reads the registry again after this time, and repeats its log line.
constexpr std::chrono::seconds kReminder{30};

[[noreturn]] void give_up(const Error& error) {
  throw std::runtime_error{"failed to join discovery cluster: " + error.message};
}

// Timeouts of zero or less would fail every request.
config::DiscoveryConfig usable(config::DiscoveryConfig settings) {
  const config::DiscoveryConfig defaults;
  for (const auto timeout :
       {&config::DiscoveryConfig::dial_timeout, &config::DiscoveryConfig::request_timeout,
        &config::DiscoveryConfig::keepalive_timeout}) {
    if ((settings.*timeout).count() <= 0) settings.*timeout = defaults.*timeout;
  }
  const auto colon = settings.user.find(':');
  if (settings.password.empty() && colon != std::string::npos) {
    settings.password = settings.user.substr(colon + 1);
    settings.user.resize(colon);
  }
  return settings;
}

// Each round reads the whole registry and takes one step, so it does not matter where an earlier
// round or an earlier process stopped.
class Search {
 public:
  Search(EventLoop& loop, Service& service, Registration self, const Place& place, const Log& log)
      : loop_{loop},
        service_{service},
        self_{std::move(self)},
        place_{place},
        log_{log},
        ticket_{disk_, place.member_dir},
        has_ticket_{ticket_.is_for(self_.id)} {}

  membership::InitialCluster run() {
    for (;;) {
      const auto registry = service_.read();
      if (!registry) {
        back_off("cluster status check", registry.error());
        continue;
      }
      const bool never_ran = has_ticket_ || place_.has_empty_log;
      const auto step = next_step(*registry, self_, never_ran ? Past::never_ran : Past::unknown);
      if (!step) give_up(step.error());
      const std::vector<Registration> members = first_members(*registry);
      say_new(members);
      if (*step == Step::form) return form(members);
      write_ticket();
      *step == Step::enroll ? enroll() : wait(*registry, members);
    }
  }

 private:
  void write_ticket() {
    if (has_ticket_) return;
    if (const Status made = place_.create(); !made) {
      give_up({made.error().code, "cannot create directory " + place_.member_dir.string() + ": " +
                                      made.error().message});
    }
    if (const Status written = ticket_.write(self_.id); !written) give_up(written.error());
    has_ticket_ = true;
  }

  void enroll() {
    if (const Status done = service_.enroll(self_); !done) {
      return back_off("register member itself", done.error());
    }
    log_.info("register member itself successfully",
              {{"memberKey", self_.id}, {"memberInfo", self_.value}});
    // The key should be in the next listing. If the service drops it, do not flood the service.
    if (std::exchange(has_enrolled_, true)) pause();
  }

  void wait(const Registry& registry, const std::vector<Registration>& members) {
    std::vector<std::string> names;
    names.reserve(members.size());
    for (const Registration& each : members) {
      names.push_back(each.value.substr(0, each.value.find('=')));
    }
    log_.info("waiting for peers from discovery service",
              {{"clusterSize", std::uint64_t{registry.size}},
               {"found-peers", std::uint64_t{members.size()}},
               {"needed-peers", std::uint64_t{registry.size - members.size()}},
               {"registered", names}});
    const Status changed = service_.await_change(registry.revision, kReminder);
    if (!changed) return back_off("waiting for other nodes", changed.error());
    backoff_ = kBackoffFirst;
  }

  membership::InitialCluster form(const std::vector<Registration>& members) {
    auto cluster = cluster_of(members);
    if (!cluster) give_up(cluster.error());
    log_.info("all initial members have registered for discovery",
              {{"found-peers", std::uint64_t{members.size()}},
               {"cluster", membership::initial_cluster_text(*cluster)}});
    return std::move(*cluster);
  }

  void say_new(const std::vector<Registration>& members) {
    for (const Registration& each : members) {
      if (each.id == self_.id || !said_.insert(each.id).second) continue;
      log_.info("found peer from discovery service",
                {{"memberKey", each.id}, {"memberInfo", each.value}});
    }
  }

  void back_off(const char* reason, const Error& error) {
    if (error.code != Code::unavailable) give_up(error);
    log_.warn("retry connecting to discovery service",
              {{"reason", reason}, {"backoff", backoff_}, {"error", error.message}});
    pause();
  }

  // The loop runs meanwhile, so that connections are made again.
  void pause() {
    loop_.run_until([] { return false; }, std::chrono::steady_clock::now() + backoff_);
    backoff_ = std::min(2 * backoff_, kBackoffMax);
  }

  EventLoop& loop_;
  Service& service_;
  const Registration self_;
  const Place& place_;
  const Log& log_;
  PosixDisk disk_;
  const Ticket ticket_;
  bool has_ticket_;
  bool has_enrolled_ = false;
  std::set<std::string> said_;  // the ids of the peers that the log has named
  std::chrono::nanoseconds backoff_ = kBackoffFirst;
};

}  // namespace

Discovered discover(const config::Config& config, const Place& place, const Log& log) {
  ENSURE(config::uses_discovery_service(config));
  const config::DiscoveryConfig settings = usable(config.discovery);
  const bool is_v2 = !settings.url.empty();
  const std::string& token = is_v2 ? settings.url : settings.token;
  const std::vector<Url>& urls = config.cluster.advertise_peer_urls;
  Registration self{to_hex(membership::initial_member_id(urls, token)),
                    membership::initial_cluster_text({{config.member.name, urls}})};
  log.info(is_v2 ? "Bootstrapping cluster using v2 discovery."
                 : "Bootstrapping cluster using v3 discovery.");
  EventLoop loop;
  const auto service = is_v2 ? make_v2_service(loop, settings) : make_v3_service(loop, settings);
  if (!service) give_up(service.error());
  return {Search{loop, **service, std::move(self), place, log}.run(), token};
}

}  // namespace quorate::discovery
