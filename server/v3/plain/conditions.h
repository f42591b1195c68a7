// If-Match and If-None-Match (RFC 9110 §13.1). The entity tag of a key is its mod revision.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/result.h"
#include "server/net/headers.h"

namespace quorate::v3::plain {

// A decimal number without sign and without leading zeros.
[[nodiscard]] std::optional<std::int64_t> parse_number(std::string_view text);

// "7", with the quotes.
[[nodiscard]] std::string etag_of(std::int64_t mod_revision);

// The value of one of the two headers.
struct Tags {
  bool is_any = false;                  // "*"
  std::vector<std::int64_t> revisions;  // without the tags that can match no key

  // A missing key has the mod revision 0.
  [[nodiscard]] bool match(std::int64_t mod_revision) const;
};

struct Conditions {
  std::optional<Tags> if_match;
  std::optional<Tags> if_none_match;

  [[nodiscard]] bool is_empty() const { return !if_match && !if_none_match; }
  [[nodiscard]] bool fails_if_match(std::int64_t mod_revision) const {
    return if_match && !if_match->match(mod_revision);
  }
  [[nodiscard]] bool fails_if_none_match(std::int64_t mod_revision) const {
    return if_none_match && if_none_match->match(mod_revision);
  }
};

[[nodiscard]] Result<Conditions> parse_conditions(const net::Headers& headers);

}  // namespace quorate::v3::plain
