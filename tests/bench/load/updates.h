// Writes objects as Kubernetes does: if the key's last change has the expected revision, put the
// key, or else get it. An object has at most one update in flight, so a comparison fails only after
// a refused update that took effect.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/rng.h"
#include "tests/bench/load/balancer.h"
#include "tests/bench/load/objects.h"

namespace quorate::bench {

class Updates final : public Listener {
 public:
  // in_turn visits every object once, in a scattered order, before it begins again.
  enum class Order { in_turn, random };

  // `objects` must outlive this. At most `clients` updates are in flight.
  Updates(Loop& loop, const std::string& endpoint, Objects& objects, Order order,
          std::size_t clients);

  // Starts updates until `limit` have begun in all, or until no client is free. Updates that a
  // member has not accepted go to another member first.
  void begin_until(std::uint64_t limit);
  // Sets a callback for the end of the n-th update.
  void on_done(std::function<void(std::uint64_t)> take) { take_ = std::move(take); }

  [[nodiscard]] std::uint64_t succeeded() const { return succeeded_; }
  [[nodiscard]] std::uint64_t failed() const { return failed_; }
  // The failed updates that got an error or no response, as opposed to a failed comparison.
  [[nodiscard]] std::uint64_t errors() const { return errors_; }
  [[nodiscard]] bool is_idle() const { return flying_.empty() && unaccepted_.empty(); }

  void on_message(Pipe& pipe, StreamNumber stream, std::string_view message) override;
  void on_end(Pipe& pipe, StreamNumber stream) override;
  void on_unaccepted(Pipe& pipe, StreamNumber stream) override;

 private:
  struct Update {
    std::uint64_t number = 0;
    std::uint64_t object = 0;
    bool has_response = false;
    bool has_succeeded = false;
  };

  Update next_update();

  Objects& objects_;
  Order order_;
  std::size_t clients_;
  Balancer balancer_;
  std::vector<bool> is_busy_;
  std::map<std::pair<Pipe*, StreamNumber>, Update> flying_;
  std::deque<Update> unaccepted_;
  std::function<void(std::uint64_t)> take_;
  Rng rng_{random_seed()};
  std::uint64_t begun_ = 0;
  std::uint64_t succeeded_ = 0;
  std::uint64_t failed_ = 0;
  std::uint64_t errors_ = 0;
};

}  // namespace quorate::bench
