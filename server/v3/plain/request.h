// What a request under /kv/ asks for: its path, its parameters and its conditions.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "common/result.h"
#include "server/mvcc/key_value.h"
#include "server/net/http.h"
#include "server/v3/plain/conditions.h"
#include "server/v3/plain/events.h"

namespace quorate::v3::plain {

enum class Verb : std::uint8_t { get, head, put, remove };
[[nodiscard]] std::optional<Verb> verb_of(std::string_view method);

enum class Action : std::uint8_t { read, list, watch, put, remove, decode_body, snapshot };

inline constexpr std::int64_t kPageKeysDefault = 1000;

struct Request {
  Action action = Action::read;
  std::string key;  // or the prefix, which may be empty
  bool is_prefix = false;
  Conditions conditions;

  std::int64_t revision = 0;  // 0: the newest
  bool is_serializable = false;
  bool is_decoded = false;
  bool shows_managed_fields = false;  // only for Action::decode_body
  bool is_for_diff = false;           // the same
  mvcc::Values values = mvcc::Values::with;
  std::int64_t limit = kPageKeysDefault;
  std::int64_t batch = 0;  // lowers the limit after a page of large values; 0: it does not
  std::string from;        // the first key of a page; empty: the first of the prefix
  std::int64_t depth = 0;  // 1: a listing shows one level, with folders; 0: it shows all keys
  std::chrono::nanoseconds wait{};  // of a read; 0: it responds at once
  bool shows_ttl = false;

  std::int64_t ttl_seconds = 0;  // 0: none
  bool keeps_lease = false;
  bool is_refresh = false;  // a PUT that only renews the key's lease
  bool is_forced = false;

  std::optional<EventId> after;  // nothing: from now on
  std::chrono::nanoseconds keep_alive = std::chrono::seconds{15};

  [[nodiscard]] std::int64_t page_keys() const {
    return batch > 0 && batch < limit ? batch : limit;
  }
  // The keys, as the fields `key` and `range_end` of a call name them.
  [[nodiscard]] std::string range_begin() const;
  [[nodiscard]] std::string range_end() const;
};

// The error's message is meant for the client.
[[nodiscard]] Result<Request> parse_request(Verb verb, const net::RequestHead& head);
[[nodiscard]] Result<Request> parse_snapshot_request(const net::RequestHead& head);

// The path and query that parse_request() reads as this listing. They need no escapes in JSON.
[[nodiscard]] std::string target_of_page(const Request& page);

}  // namespace quorate::v3::plain
