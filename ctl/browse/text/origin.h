// When a revision was made, and by whom.
#pragma once

#include <cstdint>
#include <string>

namespace quorate::ctl::browse {

struct Origin {
  // As Author in proto/inspect.proto.
  enum class Author : std::uint8_t { unknown, no_auth, expiry, user, hidden };

  std::int64_t time = 0;  // Unix time; 0: unknown
  Author author = Author::unknown;
  std::string user{};  // of Author::user
  // If not 0, backups show only that the key was deleted between this revision and the change's.
  std::int64_t deleted_after = 0;
};

// Reads a TimesResponse or a HistoryResponse. Earlier releases send no authors, or no times either.
template <class Response>
[[nodiscard]] Origin origin_in(const Response& response, int at) {
  Origin origin{.time = at < response.times_size() ? response.times(at) : 0};
  if (at >= response.authors_size()) return origin;
  const int kind = response.authors(at).kind();
  if (kind < 0 || kind > static_cast<int>(Origin::Author::hidden)) return origin;
  origin.author = static_cast<Origin::Author>(kind);
  origin.user = response.authors(at).user();
  return origin;
}

}  // namespace quorate::ctl::browse
