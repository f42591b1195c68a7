#include "server/replica/base/entry_time.h"

#include <algorithm>

#include "common/byte_order.h"
#include "common/wire.h"

namespace quorate::replica {
namespace {

// Field 100 has ten bytes: field 1001, a fixed64.
constexpr std::string_view kTimeTags = "\xa2\x06\x0a\xc9\x3e";
static_assert(kTimeTags.size() + sizeof(std::uint64_t) == kEntryTimeBytes);

// In an entry without a time, a client may have chosen the last bytes.
bool has_entry_time(std::string_view data) {
  if (data.size() <= kEntryTimeBytes) return false;
  const std::size_t at = data.size() - kEntryTimeBytes;
  if (!data.substr(at).starts_with(kTimeTags)) return false;
  wire::Reader command{data.substr(0, at)};
  while (command.next()) {
  }
  return command.is_valid();
}

}  // namespace

char* put_entry_time(Clock::Wall time, char* at) {
  const std::chrono::nanoseconds since_1970 = time.time_since_epoch();
  put_little_endian(static_cast<std::uint64_t>(since_1970.count()),
                    std::ranges::copy(kTimeTags, at).out);
  return at + kEntryTimeBytes;
}

SharedBytes with_entry_time(std::string_view command, Clock::Wall time) {
  return SharedBytes::make(command.size() + kEntryTimeBytes, [&](char* at) {
    put_entry_time(time, std::ranges::copy(command, at).out);
  });
}

std::optional<Clock::Wall> entry_time(std::string_view data) {
  if (!has_entry_time(data)) return std::nullopt;
  const auto count = get_little_endian<std::uint64_t>(&data[data.size() - sizeof(std::uint64_t)]);
  return Clock::Wall{std::chrono::nanoseconds{static_cast<std::int64_t>(count)}};
}

std::string_view without_entry_time(std::string_view data) {
  return has_entry_time(data) ? data.substr(0, data.size() - kEntryTimeBytes) : data;
}

}  // namespace quorate::replica
