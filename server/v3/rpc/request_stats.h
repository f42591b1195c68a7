// Times requests for the metrics, and logs the slow ones: --warning-unary-request-duration.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>

namespace quorate::v3 {

struct CallContext;
struct Method;
struct Services;

// Times one unary request, from its arrival to its response. Thread: its loop.
class RequestStats {
 public:
  // Copies the beginning of the message. `services` and `method` must outlive this object.
  RequestStats(const Services& services, const Method& method, std::string_view message,
               std::chrono::steady_clock::time_point begun = std::chrono::steady_clock::now());

  std::size_t response_bytes = 0;
  std::int64_t response_count = 0;  // of keys that were found or deleted
  bool is_success = false;
  bool is_read_only_txn = false;

  // Logs the request if it was slow, or if debug logging is on.
  void finish(const CallContext& caller) const;

 private:
  void count(std::chrono::nanoseconds spent) const;

  const Services& services_;
  const Method& method_;
  const std::chrono::steady_clock::time_point begun_;
  const std::size_t message_bytes_;
  const std::string message_;  // truncated
};

// The request as text, without values: key: "k" value: <3 bytes>. Empty unless the request is about
// keys, because auth requests hold passwords. For a truncated message, shows only the key.
[[nodiscard]] std::string request_content(const Method& method, std::string_view message,
                                          std::size_t whole_bytes);

}  // namespace quorate::v3
