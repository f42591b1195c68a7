// etcd's v2 error codes. They are the same in every version of etcd, and clients depend on them.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "common/result.h"
#include "server/v2store/event_index.h"

namespace quorate::v2store {

enum class FailureCode : int {
  key_not_found = 100,
  compare_failed = 101,
  not_a_file = 102,
  not_a_directory = 104,
  key_exists = 105,
  root_is_read_only = 107,
  directory_not_empty = 108,
  unauthorized = 110,

  // Malformed requests, which are rejected before they reach the v2 store.
  previous_value_required = 201,
  ttl_not_a_number = 202,
  index_not_a_number = 203,
  invalid_field = 209,
  invalid_form = 210,
  value_on_refresh = 211,
  ttl_required_on_refresh = 212,

  raft_internal = 300,

  history_cleared = 401,
};

// "Key not found": what etcd calls the message.
[[nodiscard]] std::string_view message_of(FailureCode code);

struct Failure {
  FailureCode code = FailureCode::key_not_found;
  std::string cause{};  // such as the path that is missing
  EventIndex index{};   // the v2 store's index at the failure

  friend bool operator==(const Failure&, const Failure&) = default;
};

// Like Result, but its error is the Failure that v2 clients see.
template <class T>
class [[nodiscard]] Response : public Result<T, Failure> {
 public:
  using Result<T, Failure>::Result;

  // Nothing if it holds a value.
  [[nodiscard]] std::optional<FailureCode> failure() const {
    if (*this) return {};
    return this->error().code;
  }
};

}  // namespace quorate::v2store
