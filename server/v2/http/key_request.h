// A request to /v2/keys in the keyspace's own terms.
#pragma once

#include <string_view>

#include "common/clock.h"
#include "server/v2/http/form.h"
#include "server/v2/store/command.h"
#include "server/v2/store/failure.h"

namespace quorate::v2 {

struct KeyRequest {
  // What to propose, or what to read: key and is_recursive hold for reads and watches, too.
  v2store::Command command{};
  enum class Way : std::uint8_t {
    read,     // what this member knows
    watch,    // events to come, or since an index
    propose,  // through the log
  };
  Way way = Way::read;
  v2store::EventIndex since{};  // a watch's
  bool is_stream = false;       // a watch that goes on
  bool is_short = false;        // noValueOnSuccess: the answer names only the action
};

// `path`: behind /v2/keys, with escapes undone. The first parameter that is wrong, in etcd's order,
// is the failure.
[[nodiscard]] v2store::Response<KeyRequest> parse_key_request(std::string_view method,
                                                              std::string_view path,
                                                              const Form& form, Clock::Wall now);

}  // namespace quorate::v2
