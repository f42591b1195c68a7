// Answers of /v2/keys, and the forms in which they are printed.
#pragma once

#include <cstdint>
#include <iosfwd>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/result.h"

namespace quorate::ctl::v2 {

struct Node {
  std::string key;  // empty for the root
  std::string value;
  bool is_directory = false;
  std::optional<std::vector<Node>> children;
  std::uint64_t created = 0;  // indexes
  std::uint64_t modified = 0;
  std::string expiration;  // as it came; empty = never
  std::int64_t ttl = 0;    // seconds
};

struct KeyResponse {
  std::string action;
  Node node;
  std::optional<Node> previous;
  std::uint64_t index = 0;  // X-Etcd-Index
};

// Of a body in JSON.
Result<KeyResponse> parse_key_response(const std::string& body);

// As --output says: "simple" is the value, or what it was before it was deleted; "extended" the
// fields line by line; "json" all of it. Another form is named on `err`, and nothing is printed.
void print(const KeyResponse& response, std::string_view form, std::ostream& out,
           std::ostream& err);

}  // namespace quorate::ctl::v2
