// Which requests took long, and what they asked for: --warning-unary-request-duration.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>

namespace quorate::v3 {

struct Method;
struct Services;

// One unary request, from its message to its answer. Thread: its loop.
class RequestStats {
 public:
  // Keeps the beginning of the message. Services and method outlive this.
  RequestStats(const Services& services, const Method& method, std::string_view message);

  std::size_t response_bytes = 0;
  std::int64_t response_count = 0;  // of keys that were found or deleted

  // Says in the log how long the answer took, if that was long or debug lines are wanted.
  // `remote`: the client's address.
  void finish(std::string_view remote) const;

 private:
  const Services& services_;
  const Method& method_;
  const std::chrono::steady_clock::time_point begun_ = std::chrono::steady_clock::now();
  const std::size_t message_bytes_;
  const std::string message_;  // cut off
};

// What a request asks for, without values: key: "k" value: <3 bytes>. Empty if it is not one for
// keys, as those of users have passwords in them. Of a message that was cut off only the key.
[[nodiscard]] std::string request_content(const Method& method, std::string_view message,
                                          std::size_t whole_bytes);

}  // namespace quorate::v3
