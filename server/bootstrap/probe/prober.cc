#include "server/bootstrap/probe/prober.h"

#include <algorithm>
#include <chrono>
#include <list>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "common/client/address.h"
#include "common/client/errors.h"
#include "common/client/round.h"
#include "common/json/reader.h"
#include "common/text/dialed_url.h"
#include "common/text/hex.h"
#include "server/bootstrap/probe/wire.h"
#include "server/peer/clients/member_lists.h"

namespace quorate::bootstrap {
namespace {

constexpr std::chrono::seconds kRequestTimeout{3};
constexpr std::size_t kResponseBytesMax = std::size_t{1} << 20;
constexpr std::size_t kReadingsMax = 200;
constexpr std::size_t kQuotedBytesMax = 200;
constexpr const char* kTooLate = "no response in time";

// One address of a URL in --join.
struct Target {
  Url url;
  int family = 0;
  std::optional<Address> address{};
  bool is_other_member = false;  // of etcd, which lacks the probe's routes
  std::string error = kTooLate;
  std::optional<bool> has_leader{};  // by its metrics
  MemberId member{};                 // likewise
  // A learner of etcd never campaigns, so it goes on naming a leader that has long been dead.
  bool is_learner = false;
};

// One URL in --join.
struct Listing {
  Url url;
  std::list<Target> targets{};
};

struct Reading {
  std::optional<Report> report;
  std::string error = kTooLate;
};

std::string error_of(const Result<http::Response>& response) {
  if (!response) return response.error().message;
  if (response->head.status == 200) return "its response is malformed";
  const std::string& body = response->body;
  return "status " + std::to_string(response->head.status) + ": " +
         body.substr(0, std::min(body.find('\n'), kQuotedBytesMax));
}

bool is_ok(const Result<http::Response>& response) {
  return response && response->head.status == 200;
}

// The peer URL of the member that has sent this list of the members in the gateway's JSON.
std::optional<Url> peer_url_in(std::string_view member_list) {
  const auto list = json::Value::parse(member_list);
  for (const json::Value& member : list["members"].elements()) {
    const auto texts = member["peerURLs"].texts();
    if (texts.empty() || member["ID"].text() != list["header"]["member_id"].text()) continue;
    if (auto url = Url::parse(texts[0])) return std::move(*url);
  }
  return {};
}

// /metrics needs no credentials, in etcd and in all releases.
void add_metrics(std::string_view page, Target& target) {
  const auto after = [&](std::string_view start, char end) {
    const std::size_t at = page.find(start);
    const std::string_view rest = at == page.npos ? "" : page.substr(at + start.size());
    return rest.substr(0, rest.find(end));
  };
  const std::string_view has_leader = after("\netcd_server_has_leader ", '\n');
  if (has_leader == "0" || has_leader == "1") target.has_leader = has_leader == "1";
  if (after("\netcd_server_is_learner ", '\n') == "1") target.is_learner = true;
  if (const auto id = parse_hex(after("\netcd_server_id{server_id=\"", '"'))) {
    target.member = MemberId{*id};
  }
}

Running unknown_at(const Target& target) {
  const bool may_serve = !target.is_learner && target.has_leader.value_or(true);
  return {.cluster = {},
          .name = target.url.text(),
          .detail = Running::Detail::none,
          .phase = may_serve ? Running::Phase::serving : Running::Phase::started};
}

// What /members tells of a member without a report.
std::optional<Running> member_in(const http::Response& response, const Url& asked) {
  auto list = peer::parse_list(response);
  if (!list) return {};
  Running running{.cluster = list->id,
                  .peer_urls = {asked},
                  .detail = Running::Detail::members,
                  .members = std::move(list->members)};
  for (const membership::Member& member : running.members) {
    if (std::ranges::count(member.peer_urls, asked.text()) == 0) continue;
    running.member = member.id;
    running.name = member.name;
  }
  return running;
}

}  // namespace

std::vector<Url> others_of(const membership::InitialCluster& cluster, const std::string& name) {
  std::vector<Url> urls;
  for (const auto& [each, its_urls] : cluster) {
    if (each != name) urls.insert(urls.end(), its_urls.begin(), its_urls.end());
  }
  std::sort(urls.begin(), urls.end());
  return urls;
}

std::vector<Url> listed_peers(const config::Config& config) {
  const auto cluster = membership::parse_initial_cluster(config.cluster.initial_cluster);
  return cluster ? others_of(*cluster, config.member.name) : std::vector<Url>{};
}

// A client port only names its peer URL, and peer TLS then proves who is there. So the client
// port's certificate need not fit the bare address at which it is asked.
ProbeOptions::ProbeOptions(const config::Config& config, http::ClientOptions peer_options)
    : listed{config.join.urls}, as_peer{std::move(peer_options)} {
  dial::TlsSettings shown;
  shown.cert_file = config.join.cert;
  shown.key_file = config.join.key;
  shown.skip_verify = true;
  // shared_ptr: each copy of the options uses the context.
  const auto context = std::make_shared<dial::RenewableTlsContext>(
      std::move(shown), [](auto& /*context*/) { return Status{}; });
  as_client.tls = [context] { return context->newest(); };
  as_client.tls_hooks.worker = as_peer.tls_hooks.worker;
}

struct Prober::State {
  State(EventLoop& loop, const ProbeOptions& o, std::chrono::milliseconds limit,
        Callback<void(Probe)> d)
      : options{o},
        done{std::move(d)},
        end{loop},
        round{std::make_unique<client::Round>(
            loop, client::Round::Limits{kRequestTimeout, limit, kResponseBytesMax})} {
    end.set(limit, [this] { finish(); });
  }

  const ProbeOptions& options;
  Callback<void(Probe)> done;
  Timer end;
  std::list<Listing> listings;
  std::map<Url, Reading> readings;       // by peer URL
  std::unique_ptr<client::Round> round;  // null after finish()

  // Goes through the loop, because a callback must not destroy its round.
  void finish_if_over() {
    if (round->is_over()) end.set(std::chrono::seconds{0}, [this] { finish(); });
  }

  void get(const Url& url, const http::ClientOptions& how, std::string_view path,
           Callback<void(const Result<http::Response>&)> then) {
    send(url, how, {.target = std::string{path}}, std::move(then));
  }

  void get_from_peer(const Url& url, std::string_view path,
                     Callback<void(const Result<http::Response>&)> then) {
    get(dialed_url(url), options.as_peer, path, std::move(then));
  }

  void send(const Url& url, const http::ClientOptions& how, http::Request request,
            Callback<void(const Result<http::Response>&)> then) {
    round->send(http::origin_of(url), how, std::move(request),
                [this, then = std::move(then)](const Result<http::Response>& response) mutable {
                  then(response);
                  finish_if_over();
                });
  }

  void look_up(const Url& url) {
    Listing& listing = listings.emplace_back(Listing{url});
    round->look_up(url, [this, &listing](const Result<std::vector<client::Address>>& addresses) {
      listing.targets.clear();
      addresses ? ask_all(listing, *addresses) : give_up(listing, addresses.error().message);
      finish_if_over();
    });
    give_up(listing, "the DNS lookup timed out");
  }

  static void give_up(Listing& listing, std::string error) {
    listing.targets.push_back({.url = listing.url, .error = std::move(error)});
  }

  void ask_all(Listing& listing, const std::vector<client::Address>& addresses) {
    for (const client::Address& each : addresses) {
      ask(listing.targets.emplace_back(Target{each.numeric, each.family}));
    }
  }

  void ask_for_metrics(Target& target) {
    get(target.url, options.as_client, "/metrics", [&target](const auto& page) {
      if (is_ok(page)) add_metrics(page->body, target);
    });
  }

  void ask(Target& target) {
    if (options.asks_for_leader) ask_for_metrics(target);
    get(target.url, options.as_client, kAddressPath, [this, &target](const auto& response) {
      if (is_ok(response)) target.address = parse_address(response->body);
      if (target.address) return read(target.address->peer_url);
      target.error = error_of(response);
      if (response && response->head.status == 404) ask_other_member(target);
    });
  }

  // The list of the members may need a login, or the gateway may be off.
  void ask_other_member(Target& target) {
    get(target.url, options.as_client, "/version", [&target](const auto& version) {
      target.is_other_member =
          is_ok(version) && json::Value::parse(version->body)["etcdserver"].exists();
    });
    send(target.url, options.as_client,
         {.method = "POST", .target = "/v3/cluster/member/list", .body = "{}"},
         [this, &target](const auto& list) {
           // The metric of etcd 3.4 is 0 on a learner that began with a snapshot.
           const std::string error = list ? json::Value::parse(list->body)["message"].text() : "";
           if (error == client::kNotForLearner.text()) target.is_learner = true;
           const auto url = is_ok(list) ? peer_url_in(list->body) : std::nullopt;
           if (url) read(target.address.emplace(Address{{}, *url}).peer_url);
           if (!url && !options.asks_for_leader) ask_for_metrics(target);
         });
  }

  void read(const Url& peer_url) {
    const auto [entry, is_new] = readings.try_emplace(peer_url);
    if (!is_new) return;
    const Url& url = entry->first;
    Reading& reading = entry->second;
    if (options.needs_peer_tls && !url.is_tls()) {
      reading.error = "it uses http, but this machine's peer URLs use https";
      return;
    }
    get_from_peer(url, kReportPath, [this, &url, &reading](const auto& response) {
      if (is_ok(response)) reading.report = parse_report(response->body);
      reading.error = error_of(response);
      if (reading.report) return follow(reading);
      if (response) read_other_member(url, reading);
    });
  }

  void read_unless_left_out(const Url& peer_url) {
    if (std::ranges::count(options.left_out, peer_url) == 0) read(peer_url);
  }

  void read_other_member(const Url& url, Reading& reading) {
    get_from_peer(url, "/members", [this, &url, &reading](const auto& list) {
      auto running = is_ok(list) ? member_in(*list, url) : std::nullopt;
      if (!running) return;
      reading.report = Report{{}, std::move(*running)};
      follow(reading);
    });
  }

  void follow(const Reading& reading) {
    std::vector<Url> urls;
    if (const auto* const running = std::get_if<Running>(&reading.report->state)) {
      add_peer_urls(running->members, urls);
    }
    for (const Url& url : urls) {
      if (readings.size() < kReadingsMax) read_unless_left_out(url);
    }
  }

  // ---- Putting the responses together

  // Empty if the machine at this address was heard.
  [[nodiscard]] std::string error_at(const Target& target) const {
    if (target.is_other_member) return {};
    if (!target.address) return target.error;
    const Reading& reading = readings.at(target.address->peer_url);
    const std::string url = target.address->peer_url.text();
    if (!reading.report) return "at its peer URL " + url + ": " + reading.error;
    const ProcessId process = reading.report->process;
    if (process == ProcessId{} || process == target.address->process) return {};
    return "two machines claim the peer URL " + url + "; give each its own name and URLs";
  }

  // The peer URL at which a member of etcd was read, or null. If its client port tells only its id,
  // a member list may have led to its peer port.
  [[nodiscard]] const Url* peer_url_of_other(const Target& target) const {
    if (target.address) {
      return readings.at(target.address->peer_url).report ? &target.address->peer_url : nullptr;
    }
    for (const auto& [url, reading] : readings) {
      const auto* const running =
          reading.report ? std::get_if<Running>(&reading.report->state) : nullptr;
      const bool is_other = running != nullptr && running->detail != Running::Detail::all;
      if (is_other && target.member != MemberId{} && running->member == target.member) return &url;
    }
    return nullptr;
  }

  void add(const Listing& listing, Probe& probe) const {
    std::set<int> families_heard;
    for (const Target& target : listing.targets) {
      if (error_at(target).empty()) families_heard.insert(target.family);
    }
    for (const Target& target : listing.targets) {
      std::string error = error_at(target);
      const bool has_leader = !target.is_learner && target.has_leader.value_or(false);
      if (!error.empty() && options.asks_for_leader && has_leader) {
        probe.running.push_back(unknown_at(target));
      }
      if (target.is_other_member) {
        const Url* const url = peer_url_of_other(target);
        url != nullptr ? probe.listed.push_back(*url) : probe.running.push_back(unknown_at(target));
      } else if (error.empty()) {
        probe.listed.push_back(target.address->peer_url);
      } else if (families_heard.empty() || families_heard.contains(target.family)) {
        // A family without any response is one that the machines do not use, as ::1 of localhost.
        const bool is_as_listed = target.url == listing.url;
        probe.unreachable.push_back(
            {listing.url.text() +
                 (is_as_listed ? "" : " at " + std::string{target.url.host_name()}),
             std::move(error)});
        probe.has_heard_all = false;
      }
    }
  }

  [[nodiscard]] bool is_listed(const Url& peer_url) const {
    return std::ranges::any_of(listings, [&](const Listing& listing) {
      return std::ranges::any_of(listing.targets, [&](const Target& target) {
        return target.address && target.address->peer_url == peer_url;
      });
    });
  }

  void finish() {
    Probe probe;
    for (const Listing& listing : listings) add(listing, probe);
    std::set<ProcessId> heard;
    for (auto& [url, reading] : readings) {
      if (!reading.report) {
        if (!is_listed(url)) probe.unreachable.push_back({url.text(), reading.error});
      } else if (auto* const running = std::get_if<Running>(&reading.report->state)) {
        running->heard_at = url.text();
        probe.running.push_back(std::move(*running));
      } else if (heard.insert(reading.report->process).second) {
        probe.waiting.push_back(std::get<Waiting>(reading.report->state));
      }
    }
    round.reset();
    std::exchange(done, nullptr)(std::move(probe));
  }
};

Prober::Prober(EventLoop& loop, const ProbeOptions& options, const std::vector<Url>& peer_urls,
               std::chrono::milliseconds limit, Callback<void(Probe)> done)
    : state_{std::make_unique<State>(loop, options, limit, std::move(done))} {
  for (const Url& url : options.listed) state_->look_up(url);
  for (const Url& url : peer_urls) state_->read_unless_left_out(url);
  state_->finish_if_over();
}

Prober::~Prober() = default;

Probe probe_now(const ProbeOptions& options, const std::vector<Url>& peer_urls,
                std::chrono::milliseconds limit) {
  EventLoop loop;
  std::optional<Probe> probe;
  const Prober prober{loop, options, peer_urls, limit,
                      [&](Probe heard) { probe = std::move(heard); }};
  loop.run_until([&] { return probe.has_value(); });
  return *std::move(probe);
}

}  // namespace quorate::bootstrap
