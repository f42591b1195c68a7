// Decodes Kubernetes' objects on the thread for long texts, within the budget for responses.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "common/callback.h"
#include "common/result.h"
#include "server/http/response_budget.h"

namespace quorate::v3 {
struct Services;
}

namespace quorate::v3::plain {

// Looks at the first bytes. Only decoding tells whether JSON is an object of Kubernetes.
[[nodiscard]] bool may_be_object(std::string_view value);

// The part of the budget that a value takes until it is decoded: an ordinary object, its tree and
// its text. An unusual object takes more, but only one is decoded at a time.
[[nodiscard]] constexpr std::size_t decoding_bytes(std::size_t value_bytes) {
  return 16 * value_bytes;
}

struct Decoded {
  bool is_object = false;
  std::string text;  // kubectl's JSON; or the value itself, if it is not an object
  std::vector<std::string> warnings;
};

// Errors: etcd_error::kTooManyRequests(), and those of kube::decode() for a broken object.
// Thread: main. `done` may run inside the call. Requires: `done` keeps `holder` alive.
void decode_as_json(Services& services, net::Holder& holder, std::string value,
                    std::int64_t mod_revision, Callback<void(Result<Decoded>)> done);

}  // namespace quorate::v3::plain
