// Watch streams whose events are counted and not decoded.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "tests/bench/load/loop.h"

namespace quorate::bench {

// Fields of a WatchResponse.
inline constexpr std::uint32_t kCreated = 3;
inline constexpr std::uint32_t kCanceled = 4;
inline constexpr std::uint32_t kEvents = 11;

class Watches final : public Listener {
 public:
  // Opens the streams and spreads them over the connections.
  Watches(Loop& loop, const std::string& endpoint, std::size_t connections, std::size_t streams);

  // Creates a watch on the next stream, round-robin. An empty `range_end` watches one key.
  void create(std::string_view key, std::string_view range_end = {});
  // Sets a callback that receives each event in encoded form.
  void on_event(std::function<void(std::string_view)> take) { take_ = std::move(take); }

  [[nodiscard]] std::uint64_t created() const { return created_; }
  [[nodiscard]] std::uint64_t events() const { return events_; }

  void on_message(Pipe& pipe, StreamNumber stream, std::string_view message) override;
  void on_end(Pipe& pipe, StreamNumber stream) override;

 private:
  struct Place {
    Pipe* pipe;
    StreamNumber stream;
  };
  void send(std::string_view request);

  std::vector<Place> streams_;
  std::size_t turn_ = 0;
  std::function<void(std::string_view)> take_;
  std::uint64_t created_ = 0;
  std::uint64_t events_ = 0;
};

}  // namespace quorate::bench
