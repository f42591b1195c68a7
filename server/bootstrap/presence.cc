#include "server/bootstrap/presence.h"

#include <chrono>
#include <optional>
#include <utility>

#include "server/bootstrap/probe/routes.h"
#include "server/runtime/part_settings.h"

namespace quorate::bootstrap {
namespace {

// For a machine that has connected to send its request.
constexpr std::chrono::seconds kRequestGrace{1};

}  // namespace

Presence::Presence(const Runtime& runtime, const Listeners& listeners, Report report)
    : report_{std::move(report)} {
  std::promise<void> listening;
  auto has_begun = listening.get_future();
  thread_ = std::jthread{[this, &runtime, &listeners, listening = std::move(listening)]() mutable {
    serve(runtime, listeners, listening);
  }};
  has_begun.get();
}

Presence::~Presence() {
  leave();
}

void Presence::publish(Report report) {
  run_on_thread([&] { report_ = std::move(report); });
}

void Presence::leave() {
  if (std::exchange(has_left_, true)) return;
  run_on_thread([this] {
    is_leaving_ = true;
    listeners_->drain(kRequestGrace);
    loop_->every(kRequestGrace, [this](std::uint64_t) { loop_->stop(); });
  });
  has_posted_.set_value();
}

void Presence::run_on_thread(const std::function<void()>& work) {
  std::packaged_task<void()> task{work};
  auto done = task.get_future();
  loop_->post([task = std::move(task)]() mutable { task(); });
  done.get();
}

void Presence::serve(const Runtime& main, const Listeners& bound, std::promise<void>& listening) {
  std::optional<Runtime> runtime;
  NoMemberYet others;
  const http::Policy policy = http_policy(main.config, main.log);
  Routes for_clients{Side::clients, policy, [this] { return report_; }, others};
  Routes for_peers{Side::peers, policy, [this] { return report_; }, others};
  std::optional<Listeners> listeners;
  try {
    listeners_ = &listeners.emplace(runtime.emplace(main.config, main.clock, main.log), bound);
  } catch (const std::exception&) {
    return listening.set_exception(std::current_exception());
  }
  loop_ = &runtime->loop;
  listeners->flush_at_turn_end();
  loop_->at_turn_end([this] {
    if (is_leaving_ && listeners_->connections() == 0) loop_->stop();
  });
  listeners->clients.open(for_clients);
  listeners->peers.open(for_peers);
  listeners->monitors.open(others);
  listening.set_value();
  loop_->run();
  listeners->close();
  loop_->discard();
  has_posted_.get_future().wait();
}

}  // namespace quorate::bootstrap
