// Response headers, and the responses that all v2 handlers share.
#pragma once

#include <array>
#include <cstddef>
#include <string>
#include <string_view>

#include "server/net/http.h"
#include "server/v2/context.h"
#include "server/v2store/event.h"
#include "server/v2store/failure.h"

namespace quorate::v2 {

inline constexpr net::HeaderLine kJson{"Content-Type", "application/json"};

// The content type, cluster id and index headers. Owns the texts that the header lines point to.
class Head {
 public:
  explicit Head(const Context& context);
  Head(const Head&) = delete;
  Head& operator=(const Head&) = delete;

  Head& add_index(v2store::EventIndex index);
  Head& add_raft(const Context& context);  // how far this member's log has got

  operator const net::HeaderLines&() const { return lines_; }  // NOLINT: that is what it is for

 private:
  void add(std::string_view name, std::uint64_t number);

  std::array<std::array<char, 20>, 4> texts_;
  std::size_t size_ = 0;
  net::HeaderLines lines_;
};

// The event in JSON as clients see it, without a newline.
[[nodiscard]] std::string event_text(const v2store::Event& event);

// Responses up to this size never wait for memory: a client that holds a lock must be able to renew
// it.
inline constexpr std::size_t kShortBytes = std::size_t{16} << 10;

// True if the budget allows a response of about `bytes` now.
[[nodiscard]] bool has_capacity_for_response(const Context& context, const net::Exchange& exchange,
                                             std::size_t bytes);

// Responds with {"errorCode":..} and the HTTP status for that code. A failed compare quotes the
// value; if the budget has no capacity for it, the cause is truncated.
void respond(const Context& context, net::Exchange& exchange, const v2store::Failure& failure);

// Responds with error 300, after which clients try another member.
void respond_busy(const Context& context, net::Exchange& exchange, const Error& error);

// Responds with {"message":".."}, the error form of /v2/members and /v2/auth.
void refuse(net::Exchange& exchange, int status, std::string_view message,
            const net::HeaderLines& lines = {kJson});

}  // namespace quorate::v2
