// A loopback port and its clients, on one event loop in the test's thread.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "common/sys/event_loop.h"
#include "server/net/connections/port.h"
#include "server/net/loop/loop.h"

namespace quorate::test {

// The loop, as the server runs it.
class LocalLoop {
 public:
  LocalLoop() {
    loop_.every(net::TimerWheel::kTick, [this](std::uint64_t ticks) { timers_.advance(ticks); });
    loop_.at_turn_end([this] {
      if (done_ && done_()) loop_.stop();
    });
  }

  // Runs the loop until `done` returns true. False if the timeout passes first.
  [[nodiscard]] bool run_until(std::function<bool()> done,
                               std::chrono::seconds timeout = std::chrono::seconds{60}) {
    const auto end = std::chrono::steady_clock::now() + timeout;
    bool is_done = false;
    done_ = [&] {
      is_done = done();
      return is_done || std::chrono::steady_clock::now() > end;
    };
    loop_.context().restart();
    loop_.run();
    done_ = nullptr;
    return is_done;
  }

  [[nodiscard]] net::Loop& net() { return loop_; }
  [[nodiscard]] EventLoop& events() { return events_; }
  [[nodiscard]] net::TimerWheel& timers() { return timers_; }
  // Keeps `parts` alive until the loop is destroyed.
  void keep(std::shared_ptr<void> parts) { kept_.push_back(std::move(parts)); }

 private:
  net::TimerWheel timers_;
  net::Loop loop_;
  EventLoop& events_ = loop_.event_loop();
  std::vector<std::shared_ptr<void>> kept_;
  std::function<bool()> done_;
};

class LocalPort {
 public:
  // Port 0: any free one.
  LocalPort(LocalLoop& loop, net::Application& application, net::Accepts accepts = {},
            const std::string& port = "0")
      : loop_{loop}, parts_{std::make_shared<Parts>(loop)} {
    number_ = parts_->port.bind({false, "127.0.0.1", port}, std::move(accepts));
    parts_->port.open(application);
    parts_->port.flush_at_turn_end();
  }
  // Requires: the loop is not running. The loop keeps the port's parts, because it still flushes
  // the port at the end of each turn.
  ~LocalPort() {
    parts_->port.drain();
    parts_->port.close();
    loop_.keep(parts_);
  }
  LocalPort(const LocalPort&) = delete;
  LocalPort& operator=(const LocalPort&) = delete;

  [[nodiscard]] std::string address() const { return "127.0.0.1:" + std::to_string(number_); }

 private:
  struct Parts {
    explicit Parts(LocalLoop& loop)
        : admission{1000, loop.timers(), Log{}}, port{loop.net(), loop.timers(),
                                                      limits,     admission,
                                                      Log{},      net::Audience::clients} {}
    net::Limits limits;
    net::Admission admission;
    net::Port port;
  };

  LocalLoop& loop_;
  std::shared_ptr<Parts> parts_;  // the destructor hands them to the loop
  std::uint16_t number_ = 0;
};

}  // namespace quorate::test
