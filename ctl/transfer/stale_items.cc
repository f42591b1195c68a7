#include "ctl/transfer/stale_items.h"

#include <algorithm>
#include <charconv>
#include <map>
#include <optional>
#include <set>
#include <string_view>

#include "ctl/v3/client/key_range.h"
#include "ctl/v3/client/range_reader.h"

namespace quorate::ctl::transfer {
namespace {

using KeysByIndex = std::map<std::uint64_t, std::vector<std::string>>;

// 7 for "7" and "7/port". Nothing for "07" or "7a", which no list has written.
std::optional<std::uint64_t> item_index(std::string_view path) {
  const std::string_view name = path.substr(0, path.find('/'));
  std::uint64_t index = 0;
  std::from_chars(name.data(), name.data() + name.size(), index);
  return std::to_string(index) == name ? std::optional{index} : std::nullopt;
}

Outcome<KeysByIndex> read_numbered_keys(v3::Client& client, std::chrono::nanoseconds timeout,
                                        const std::string& folder) {
  v3::pb::RangeRequest request;
  request.set_key(folder + '0');
  request.set_range_end(v3::prefix_end(folder + '9'));
  request.set_keys_only(true);
  KeysByIndex keys;
  const auto read =
      v3::read_range(client, request, timeout, [&](const v3::pb::RangeResponse& page) -> Outcome<> {
        for (const mvccpb::KeyValue& kv : page.kvs()) {
          const auto index = item_index(std::string_view{kv.key()}.substr(folder.size()));
          if (index) keys[*index].push_back(kv.key());
        }
        return {};
      });
  if (read) return keys;
  return Failure{kExitError,
                 "cannot read the list " + quoted_name(folder) + ": " + read.error().text};
}

}  // namespace

Outcome<std::vector<std::string>> find_stale_items(v3::Client& client,
                                                   std::chrono::nanoseconds timeout,
                                                   const std::string& prefix,
                                                   const ListSizes& lists, const Spool& entries) {
  std::vector<std::string> ordered;
  std::set<std::string> stale;
  for (const auto& [folder, size] : lists) {
    const auto stored = read_numbered_keys(client, timeout, prefix + folder);
    if (!stored) return stored.error();
    std::uint64_t end = size;
    for (const auto& [index, keys] : *stored) {
      if (index > end) break;
      end = std::max(end, index + 1);
      for (const std::string& key : keys) {
        if (stale.insert(key).second) ordered.push_back(key);
      }
    }
  }
  if (ordered.empty()) return ordered;
  const Status compared = entries.for_each([&](Entry&& entry) -> Status {
    stale.erase(entry.key);
    return {};
  });
  if (!compared) return Failure{kExitError, compared.error().message};
  std::erase_if(ordered, [&](const std::string& key) { return !stale.contains(key); });
  std::ranges::reverse(ordered);
  return ordered;
}

}  // namespace quorate::ctl::transfer
