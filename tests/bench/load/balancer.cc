#include "tests/bench/load/balancer.h"

#include <algorithm>
#include <chrono>
#include <utility>

namespace quorate::bench {
namespace {

constexpr double kBackoffSecondsMin = 1;
constexpr double kBackoffSecondsMax = 120;
constexpr double kBackoffFactor = 1.6;
constexpr double kJitter = 0.2;

}  // namespace

Balancer::Balancer(Loop& loop, const std::string& endpoints, Listener& listener,
                   std::size_t connections, std::size_t first)
    : loop_{loop}, listener_{listener} {
  for (std::size_t i = 0; i < connections; ++i) {
    std::string endpoint = endpoint_at(endpoints, first + i);
    Pipe& pipe = loop.connect(endpoint, listener);
    connections_.push_back({.endpoint = std::move(endpoint), .pipe = &pipe});
  }
}

bool Balancer::is_ready() const {
  return std::ranges::all_of(connections_, [](const Connection& connection) {
    return connection.pipe->state() == Pipe::State::ready;
  });
}

Pipe* Balancer::next() {
  for (std::size_t tries = 0; tries < connections_.size(); ++tries) {
    Pipe* pipe = connections_[turn_++ % connections_.size()].pipe;
    if (pipe->state() == Pipe::State::ready) return pipe;
  }
  return nullptr;
}

void Balancer::redial() {
  for (Connection& connection : connections_) {
    if (connection.pipe->state() == Pipe::State::gone) {
      redial(connection);
    } else if (connection.pipe->state() == Pipe::State::ready) {
      connection.backoff_seconds = 0;
      connection.next_dial = {};
    }
  }
}

void Balancer::redial(Connection& connection) {
  if (connection.dial.valid()) {
    if (connection.dial.wait_for(std::chrono::seconds{0}) != std::future_status::ready) return;
    if (auto pipe = connection.dial.get()) connection.pipe = &loop_.add(std::move(pipe));
    return;
  }
  if (Steady::now() < connection.next_dial) return;
  connection.backoff_seconds = std::clamp(connection.backoff_seconds * kBackoffFactor,
                                          kBackoffSecondsMin, kBackoffSecondsMax);
  const double jitter = kJitter * (static_cast<double>(rng_.below(2001)) / 1000 - 1);
  connection.next_dial = Steady::now() + duration_of(connection.backoff_seconds * (1 + jitter));
  // A starting member may listen long before it responds to a handshake, so a thread waits for it.
  connection.dial = std::async(std::launch::async, [this, endpoint = connection.endpoint] {
    try {
      return std::make_unique<Pipe>(endpoint, listener_, Restarts::expected);
    } catch (const SocketError&) {
      return std::unique_ptr<Pipe>{};
    }
  });
}

}  // namespace quorate::bench
