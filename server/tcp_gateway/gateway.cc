#include "server/tcp_gateway/gateway.h"

#include <algorithm>
#include <cstddef>
#include <cstring>
#include <list>
#include <map>
#include <optional>
#include <set>
#include <stdexcept>
#include <unistd.h>
#include <utility>
#include <vector>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/address.hpp>
#include <boost/asio/ip/tcp.hpp>

#include "common/dial/dialer.h"
#include "common/dial/socket_address.h"
#include "common/fs/descriptor.h"
#include "common/rng.h"
#include "common/sys/service_lookup.h"
#include "common/text/url.h"
#include "server/net/listen.h"
#include "server/tcp_gateway/splice.h"
#include "server/tcp_gateway/targets.h"

namespace quorate::tcp_gateway {
namespace {

// Chooses the endpoint for a client's connection, by the rules of SRV records (RFC 2782).
// An endpoint is named by its position in the list.
class Balancer {
 public:
  Balancer(std::vector<ServiceHost> endpoints, Rng rng)
      : endpoints_{std::move(endpoints)}, rng_{rng} {}

  // Takes one of the active endpoints with the lowest priority number: by weight, or in turn if
  // they have no weights. If no active endpoint is left, an inactive one is better than none.
  // Returns nothing if all are in `tried`.
  [[nodiscard]] std::optional<std::size_t> pick(const std::set<std::size_t>& tried);

  // Both return true if the state has changed.
  bool deactivate(std::size_t endpoint) { return inactive_.insert(endpoint).second; }
  bool activate(std::size_t endpoint) { return inactive_.erase(endpoint) > 0; }
  [[nodiscard]] const std::set<std::size_t>& inactive() const { return inactive_; }

 private:
  [[nodiscard]] std::vector<std::size_t> best(const std::set<std::size_t>& tried) const;

  std::vector<ServiceHost> endpoints_;
  Rng rng_;
  std::set<std::size_t> inactive_;
  std::size_t turn_ = 0;
};

std::vector<std::size_t> Balancer::best(const std::set<std::size_t>& tried) const {
  const auto rank = [this](std::size_t each) {
    return std::pair{inactive_.contains(each), endpoints_[each].priority};
  };
  std::vector<std::size_t> found;
  for (std::size_t each = 0; each < endpoints_.size(); ++each) {
    if (tried.contains(each)) continue;
    if (!found.empty() && rank(each) < rank(found[0])) found.clear();
    if (found.empty() || rank(each) == rank(found[0])) found.push_back(each);
  }
  return found;
}

std::optional<std::size_t> Balancer::pick(const std::set<std::size_t>& tried) {
  const std::vector<std::size_t> candidates = best(tried);
  if (candidates.empty()) return std::nullopt;
  std::vector<std::size_t> unweighted;
  std::uint64_t total = 0;
  for (const std::size_t each : candidates) {
    total += endpoints_[each].weight;
    if (endpoints_[each].weight == 0) unweighted.push_back(each);
  }
  // Beside others, the endpoints of weight 0 get "a very small chance": one in 100, as in etcd.
  if (total == 0 || (!unweighted.empty() && rng_.chance(1, 100))) {
    return unweighted[turn_++ % unweighted.size()];
  }
  std::uint64_t lot = rng_.below(total);
  auto chosen = candidates.begin();
  while (lot >= endpoints_[*chosen].weight) lot -= endpoints_[*chosen++].weight;
  return *chosen;
}

namespace ip = boost::asio::ip;

// With an IPv4 address in place of its IPv6 form.
ip::tcp::endpoint plain_form(const dial::SocketAddress& address) {
  ip::tcp::endpoint out;
  std::memcpy(out.data(), &address.bytes, std::min<std::size_t>(out.capacity(), address.size));
  if (out.address().is_v6() && out.address().to_v6().is_v4_mapped()) {
    out.address(ip::make_address_v4(ip::v4_mapped, out.address().to_v6()));
  }
  return out;
}

// The kernel sends to one of its own addresses from that very address. Connecting a UDP socket
// shows the source address, and sends nothing.
bool is_of_this_machine(const ip::tcp::endpoint& target) {
  if (target.address().is_loopback()) return true;
  const Descriptor probe{::socket(target.protocol().family(), SOCK_DGRAM | SOCK_CLOEXEC, 0)};
  ip::tcp::endpoint source;
  auto size = static_cast<socklen_t>(source.capacity());
  return probe.is_open() &&
         ::connect(probe.get(), target.data(), static_cast<socklen_t>(target.size())) == 0 &&
         ::getsockname(probe.get(), source.data(), &size) == 0 &&
         source.address() == target.address();
}

// True if a connection to `target` reaches the socket that is bound to `listening`. A socket on
// 0.0.0.0 or :: is reached through every address of the machine.
bool reaches(const dial::SocketAddress& target, const dial::SocketAddress& listening) {
  ip::tcp::endpoint to = plain_form(target);
  const ip::tcp::endpoint own = plain_form(listening);
  if (to.port() != own.port()) return false;
  if (to.address().is_unspecified()) {  // Linux connects to the loopback address then
    to.address(to.address().is_v4() ? ip::address{ip::address_v4::loopback()}
                                    : ip::address{ip::address_v6::loopback()});
  }
  return own.address().is_unspecified() ? is_of_this_machine(to) : to.address() == own.address();
}

using Connected = dial::Dialer::Connected;

constexpr std::chrono::seconds kDialTimeout{5};
constexpr std::chrono::milliseconds kAcceptPause{100};

// One try to connect to an endpoint. It looks the name up anew, since the member may have moved.
// `done` is called from the loop, and may destroy the attempt.
class Attempt {
 public:
  Attempt(EventLoop& loop, const ServiceHost& target, const dial::SocketAddress& own,
          Callback<void(Result<Connected>)> done)
      : loop_{loop}, own_{own}, done_{std::move(done)}, timer_{loop} {
    timer_.set(kDialTimeout, [this] { finish(Error{Code::unavailable, "no response in time"}); });
    const std::string port = std::to_string(target.port);
    if (const auto numeric = dial::parse_address(target.name, port)) {
      connect(*numeric);
      return;
    }
    lookup_ = dial::look_up(loop, target.name, port, [this](const Result<dial::Addresses>& found) {
      found ? connect(*found) : finish(found.error());
    });
  }

 private:
  void connect(dial::Addresses addresses) {
    std::erase_if(addresses, [this](const auto& each) { return reaches(each, own_); });
    if (addresses.empty()) {
      return timer_.set(std::chrono::nanoseconds{0}, [this] {
        finish(Error{Code::unavailable, "it resolves to the gateway itself"});
      });
    }
    dialer_.emplace(loop_, dial::alternate_families(addresses),
                    [this](Result<Connected> result) { finish(std::move(result)); });
  }

  void finish(Result<Connected> result) { std::exchange(done_, nullptr)(std::move(result)); }

  EventLoop& loop_;
  const dial::SocketAddress& own_;
  Callback<void(Result<Connected>)> done_;
  Timer timer_;
  std::unique_ptr<dial::NameLookup> lookup_;
  std::optional<dial::Dialer> dialer_;
};

dial::SocketAddress bind_to(const std::string& text, net::Acceptor& acceptor) {
  const auto parts = split_host_port(text);
  if (!parts) {
    throw std::runtime_error{"failed to validate listen address: " + text + ": write HOST:PORT"};
  }
  const std::string host{parts->host.empty() ? "0.0.0.0" : parts->host};
  net::listen_on({.host = host, .port = std::string{parts->port}}, acceptor);
  const net::Endpoint bound = acceptor.local_endpoint();
  return {bound.data(), static_cast<socklen_t>(bound.size())};
}

// Thread: the loop's thread.
class Gateway {
 public:
  Gateway(EventLoop& loop, const config::GatewayConfig& settings, const Log& log)
      : loop_{loop},
        settings_{settings},
        log_{log},
        targets_{find_targets(loop, settings, log)},
        balancer_{targets_, Rng{random_seed()}},
        acceptor_{loop.context()},
        own_{bind_to(settings.listen_address, acceptor_)},
        accept_timer_{loop},
        probe_timer_{loop} {}

  void start() {
    std::vector<std::string> addresses;
    addresses.reserve(targets_.size());
    for (const ServiceHost& target : targets_) {
      refuse_loop(target);
      addresses.push_back(address_of(target));
    }
    log_.info("ready to proxy client requests",
              {{"endpoints", addresses}, {"address", net::name_of(acceptor_.local_endpoint())}});
    accept();
    probe_inactive();
  }

 private:
  // A client that waits for its connection to an endpoint.
  struct Waiting {
    Connected socket;
    std::set<std::size_t> tried{};
    std::unique_ptr<Attempt> attempt{};
  };
  using Client = std::list<Waiting>::iterator;

  void refuse_loop(const ServiceHost& target) {
    std::optional<Result<dial::Addresses>> found;
    const auto lookup = dial::look_up(loop_, target.name, std::to_string(target.port),
                                      [&](Result<dial::Addresses> all) { found = std::move(all); });
    loop_.run_until([&] { return found.has_value(); });
    if (!*found) {
      throw std::runtime_error{"failed to resolve endpoint host: " + found->error().message};
    }
    if (std::ranges::any_of(**found, [this](const auto& each) { return reaches(each, own_); })) {
      throw std::runtime_error{"the endpoint " + address_of(target) +
                               " is this gateway's own address, " + settings_.listen_address +
                               "; change --listen-addr or --endpoints"};
    }
  }

  void accept() {
    acceptor_.async_accept([this](const boost::system::error_code& error,
                                  boost::asio::generic::stream_protocol::socket socket) {
      if (error) {  // such as too many open files, which lasts until some connections end
        log_.warn("failed to accept a connection", {{"error", error.message()}});
        return accept_timer_.set(kAcceptPause, [this] { accept(); });
      }
      boost::system::error_code ignored;
      waiting_.push_front({{socket.release(ignored), own_.family()}});
      try_next(waiting_.begin());
      accept();
    });
  }

  void try_next(Client client) {
    const auto next = balancer_.pick(client->tried);
    if (!next) {
      ::close(client->socket.descriptor);
      waiting_.erase(client);
      return;
    }
    client->tried.insert(*next);
    client->attempt = std::make_unique<Attempt>(
        loop_, targets_[*next], own_, [this, client, target = *next](Result<Connected> result) {
          if (!result) {
            deactivate(target, result.error());
            return try_next(client);
          }
          activate(target);
          splice(loop_, client->socket, *result);
          waiting_.erase(client);
        });
  }

  void probe_inactive() {
    for (const std::size_t target : balancer_.inactive()) {
      if (probes_.contains(target)) continue;
      probes_[target] = std::make_unique<Attempt>(
          loop_, targets_[target], own_,
          [this, target](const Result<Connected>& result) { on_probed(target, result); });
    }
    probe_timer_.set(settings_.retry_delay, [this] { probe_inactive(); });
  }

  void on_probed(std::size_t target, const Result<Connected>& result) {
    probes_.erase(target);
    if (result) {
      ::close(result->descriptor);
      return activate(target);
    }
    say_failure("the endpoint is still unreachable", target, result.error());
  }

  void activate(std::size_t target) {
    if (!balancer_.activate(target)) return;
    log_.info("activated", {{"address", address_of(targets_[target])}});
  }

  void deactivate(std::size_t target, const Error& error) {
    if (balancer_.deactivate(target)) say_failure("deactivated endpoint", target, error);
  }

  void say_failure(const LogMessage& message, std::size_t target, const Error& error) const {
    log_.warn(message, {{"address", address_of(targets_[target])},
                        {"interval", settings_.retry_delay},
                        {"error", error.message}});
  }

  EventLoop& loop_;
  const config::GatewayConfig& settings_;
  const Log& log_;
  const std::vector<ServiceHost> targets_;
  Balancer balancer_;
  net::Acceptor acceptor_;
  const dial::SocketAddress own_;
  Timer accept_timer_;
  Timer probe_timer_;
  std::list<Waiting> waiting_;
  std::map<std::size_t, std::unique_ptr<Attempt>> probes_;
};

void warn_of_no_effect(const config::GatewayConfig& settings, const Log& log) {
  const auto needs = [&](const char* setting, bool is_lacking, const char* reason) {
    if (is_lacking) log.warn("setting has no effect", {{"setting", setting}, {"reason", reason}});
  };
  const char* const needs_domain = "It needs --discovery-srv.";
  needs("discovery-srv-name", settings.srv.empty() && !settings.srv_name.empty(), needs_domain);
  needs("insecure-discovery", settings.srv.empty() && settings.insecure_discovery, needs_domain);
  needs("trusted-ca-file", !settings.trusted_ca_file.empty() && !settings.verifies(),
        "It needs --discovery-srv without --insecure-discovery.");
}

}  // namespace

void run(const config::GatewayConfig& settings, const Log& log,
         const std::function<void()>& ready) {
  warn_of_no_effect(settings, log);
  EventLoop loop;
  Gateway gateway{loop, settings, log};
  gateway.start();
  ready();
  loop.run();
}

}  // namespace quorate::tcp_gateway
