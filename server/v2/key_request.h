// Parses a request to /v2/keys into a command for the v2 store.
#pragma once

#include <string_view>

#include "common/clock.h"
#include "server/v2/form.h"
#include "server/v2store/command.h"
#include "server/v2store/failure.h"

namespace quorate::v2 {

struct KeyRequest {
  // The command to propose. Reads and watches use only its `key` and `is_recursive`.
  v2store::Command command{};
  enum class Way : std::uint8_t {
    read,        // from this member's state, after a read index
    stale_read,  // from this member's state as it is
    watch,       // events to come, or since an index
    propose,     // through the log
  };
  Way way = Way::read;
  v2store::EventIndex since{};  // the first index to watch
  bool is_stream = false;       // the watch continues after its first event
  bool is_short = false;        // noValueOnSuccess: the response names only the action
};

// True for quorum=false. Without that parameter, a read is linearizable, unlike in etcd.
[[nodiscard]] bool allows_stale_read(const Form& form);

// `path`: the unescaped path after /v2/keys. Fails on the first invalid parameter, in etcd's order.
[[nodiscard]] v2store::Response<KeyRequest> parse_key_request(std::string_view method,
                                                              std::string_view path,
                                                              const Form& form, Clock::Wall now);

}  // namespace quorate::v2
