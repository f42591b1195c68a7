// Keeps unary calls in flight on connections of its own.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <limits>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "tests/bench/load/loop.h"

namespace quorate::bench {

struct CallLoad {
  std::string method;
  // The request of the n-th call.
  std::function<std::string(std::uint64_t)> request;
  std::string token{};
  std::size_t connections = 10;
  std::size_t streams = 100;  // concurrent calls per connection
  // Returns false for a wrong response, which ends the process.
  std::function<bool(std::string_view)> check{};
  // Called when the n-th call has succeeded.
  std::function<void(std::uint64_t)> on_done{};
  bool may_fail = false;  // otherwise a call without a response ends the process
};

class Calls final : public Listener {
 public:
  Calls(Loop& loop, const std::string& endpoint, CallLoad load);

  // Limits the total number of calls started. The limit is 0 at first.
  void set_limit(std::uint64_t limit);
  void go() { set_limit(std::numeric_limits<std::uint64_t>::max()); }
  void stop() { set_limit(begun_); }

  [[nodiscard]] std::uint64_t done() const { return done_; }
  [[nodiscard]] std::uint64_t failed() const { return failed_; }
  [[nodiscard]] bool is_idle() const { return done_ == begun_; }

  void on_message(Pipe& pipe, StreamNumber stream, std::string_view message) override;
  void on_end(Pipe& pipe, StreamNumber stream) override;

 private:
  void begin(Pipe& pipe);

  CallLoad load_;
  std::vector<Pipe*> idle_;  // one entry for each call that could start now
  std::map<std::pair<Pipe*, StreamNumber>, std::uint64_t> numbers_;  // kept only for on_done
  std::uint64_t limit_ = 0;
  std::uint64_t begun_ = 0;
  std::uint64_t done_ = 0;
  std::uint64_t responses_ = 0;
  std::uint64_t failed_ = 0;
};

}  // namespace quorate::bench
