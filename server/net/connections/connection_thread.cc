#include "server/net/connections/connection_thread.h"

#include <algorithm>
#include <pthread.h>
#include <thread>
#include <utility>

#include "server/net/connections/connections.h"
#include "server/net/loop/loop.h"
#include "server/net/loop/wheel_clock.h"
#include "server/net/threads/relay_back.h"
#include "server/net/threads/relay_front.h"
#include "server/net/threads/shortcut.h"

namespace quorate::net {
namespace {

// Limits the bytes of requests that wait for the application. The account sees them only later, and
// they still arrive after it has closed their connections.
std::size_t ahead_bytes_max(const Account& account) {
  return std::clamp(account.limit() / 64, std::size_t{512} << 10, std::size_t{4} << 20);
}

}  // namespace

struct ConnectionThread::State {
  State(const PortContext& h, std::function<void()> e)
      : port_context{h},
        ended{std::move(e)},
        back{*port_context.application, port_context.timers, to_connections},
        front{port_context.application->account(), to_application},
        shortcut{port_context.application->make_shortcut({port_context.loop, loop, front})},
        connections{
            PortContext{loop, timers, port_context.limits, shortcut ? shortcut.get() : &front,
                        port_context.log, port_context.side},
            [this] {
              port_context.loop.post([this] {
                --size;
                ended();
              });
            }} {
    if (port_context.is_starting) connections.delay_prefaces();
    loop.at_turn_end([this] {
      connections.flush();
      to_application.flush();
    });
  }

  Loop loop;

  // ---- Thread: the application's loop
  const PortContext& port_context;
  std::function<void()> ended;
  std::size_t size = 0;
  Channel to_connections{loop, [this](MessageBatch& batch) { front.take(batch); }};
  RelayBack back;

  // ---- Thread: the connection thread
  TimerWheel timers;
  WheelClock timers_clock{loop, timers};
  Channel to_application{port_context.loop, [this](MessageBatch& batch) { back.take(batch); },
                         ahead_bytes_max(*port_context.application->account())};
  RelayFront front;
  std::unique_ptr<Application> shortcut;
  Connections connections;

  std::thread thread;
};

ConnectionThread::ConnectionThread(const std::string& name, const PortContext& port_context,
                                   std::function<void()> ended)
    : state_{std::make_unique<State>(port_context, std::move(ended))} {
  state_->thread = std::thread{[state = state_.get()] { state->loop.run(); }};
  pthread_setname_np(state_->thread.native_handle(), name.substr(0, 15).c_str());
}

ConnectionThread::~ConnectionThread() {
  close();
}

StreamSocket ConnectionThread::make_socket() {
  return StreamSocket{state_->loop.context()};
}

void ConnectionThread::add(StreamSocket socket, Accepts accepts, Peer peer) {
  ++state_->size;
  state_->loop.post([state = state_.get(), socket = std::move(socket), accepts = std::move(accepts),
                     peer = std::move(peer)]() mutable {
    state->connections.add(std::move(socket), std::move(accepts), std::move(peer));
  });
}

std::size_t ConnectionThread::size() const {
  return state_->size;
}

void ConnectionThread::flush() {
  state_->to_connections.flush();
  state_->back.end_turn();
}

void ConnectionThread::drain(std::chrono::milliseconds grace) {
  state_->loop.post([state = state_.get(), grace] { state->connections.drain(grace); });
}

void ConnectionThread::send_preface() {
  state_->loop.post([state = state_.get()] { state->connections.send_preface(); });
}

void ConnectionThread::close() {
  if (!state_->thread.joinable()) return;
  state_->loop.stop();
  state_->to_application.stop_waiting();
  state_->thread.join();
  state_->connections.close();
  state_->back.cancel_all();
}

}  // namespace quorate::net
