// A put request that is read in place. Puts are frequent enough to make a copy worth avoiding.
#pragma once

#include <string_view>

#include "common/id.h"

namespace quorate::replica {

// The fields of etcdserverpb.PutRequest; views into the bytes it was parsed from.
struct PutView {
  std::string_view key;
  std::string_view value;
  LeaseId lease{};
  bool prev_kv = false;
  bool ignore_value = false;
  bool ignore_lease = false;
};

// False if the bytes are not a PutRequest. Fields of the wrong type and groups are refused too,
// because the bytes go into the log unchanged and every member must parse them, etcd included.
[[nodiscard]] bool parse_put(std::string_view wire, PutView& out);

}  // namespace quorate::replica
