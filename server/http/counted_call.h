// What a handler of v2 finds out about a call that Inspect.Activity counts.
#pragma once

#include <cstddef>
#include <string>

namespace quorate::http {

struct CountedCall {
  std::string user;  // empty unless it has logged in
  std::size_t body_bytes = 0;
};

}  // namespace quorate::http
