#include "ctl/v3/commands/auth/permission_range.h"

#include "ctl/v3/client/key_range.h"

namespace quorate::ctl::v3 {

void PermissionRangeFlags::declare(FlagSet& flags, const std::string& verb) {
  flags.add("prefix", prefix, verb + " all keys that begin with <key>");
  flags.add("from-key", from_key, verb + " <key> and all keys that follow it in byte order");
}

Outcome<PermissionRange> PermissionRangeFlags::range(const std::vector<std::string>& keys) const {
  const Failure exclusive = bad_args("give --prefix or --from-key, not both");
  // A permission cannot name the key "".
  if (keys[0].empty()) {
    if (prefix && from_key) return exclusive;
    if (keys.size() > 1 && !keys[1].empty()) {  // etcdctl drops it
      return bad_args(
          "an end key cannot follow an empty key; name the first key, or omit the end key");
    }
    const bool is_open = prefix || from_key;
    return PermissionRange{std::string(1, '\0'), is_open ? kOpenRangeEnd : ""};
  }
  const bool has_end = keys.size() > 1;
  if (has_end && prefix) return bad_args("give an end key or --prefix, not both");
  if (has_end && from_key) return bad_args("give an end key or --from-key, not both");
  if (prefix && from_key) return exclusive;
  PermissionRange range{keys[0], has_end ? keys[1] : ""};
  if (prefix) range.end = prefix_end(keys[0]);
  if (from_key) range.end = kOpenRangeEnd;
  return range;
}

}  // namespace quorate::ctl::v3
