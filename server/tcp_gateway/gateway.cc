#include "server/tcp_gateway/gateway.h"

#include <algorithm>
#include <list>
#include <map>
#include <optional>
#include <stdexcept>
#include <unistd.h>

#include <boost/asio/io_context.hpp>

#include "common/dial/dialer.h"
#include "common/text/url.h"
#include "server/net/listen.h"
#include "server/tcp_gateway/balancer.h"
#include "server/tcp_gateway/own_address.h"
#include "server/tcp_gateway/splice.h"
#include "server/tcp_gateway/targets.h"

namespace quorate::tcp_gateway {
namespace {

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
      throw std::runtime_error{"SRV or endpoint (" + address_of(target) +
                               ") should not resolve to the gateway listen addr (" +
                               settings_.listen_address + ")"};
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
    say_failure("failed to activate endpoint (stay inactive for another interval)", target,
                result.error());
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
