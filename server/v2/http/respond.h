// Heads of answers, and the answers that all pages of v2 have in common.
#pragma once

#include <array>
#include <cstddef>
#include <string>
#include <string_view>

#include "server/net/http.h"
#include "server/v2/http/context.h"
#include "server/v2/store/event.h"
#include "server/v2/store/failure.h"

namespace quorate::v2 {

inline constexpr net::HeaderLine kJson{"Content-Type", "application/json"};

// Content type and ids. Keeps the texts that its lines show.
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

// As clients see it, without the end of the line.
[[nodiscard]] std::string event_text(const v2store::Event& event);

// Requests and answers of up to so many bytes never wait for memory, and are never refused for want
// of it: a client that holds a lock must be able to renew it. The limits of a connection bound
// them.
inline constexpr std::size_t kShortBytes = std::size_t{16} << 10;

// True if an answer of about so many bytes may be made now.
[[nodiscard]] bool has_capacity_for_response(const Context& context, std::size_t bytes);

// {"errorCode":..} with the HTTP status that belongs to the code. A comparison that fails quotes
// the value: without room for that, the cause is cut short.
void respond(const Context& context, net::Exchange& exchange, const v2store::Failure& failure);

// {"message":".."}: how members and users say it.
void refuse(net::Exchange& exchange, int status, std::string_view message,
            const net::HeaderLines& lines = {kJson});

}  // namespace quorate::v2
