// Responses of /v2/keys, and the formats in which they are printed.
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
  std::string expiration;  // as the server sent it; empty = never
  std::int64_t ttl = 0;    // seconds
};

struct KeyResponse {
  std::string action;
  Node node;
  std::optional<Node> previous;
  std::uint64_t index = 0;  // X-Etcd-Index
};

// Parses a JSON body.
Result<KeyResponse> parse_key_response(const std::string& body);

// `form` is the value of --output. "simple" prints the value (the previous value after a delete),
// "extended" one field per line, and "json" everything. Any other form prints an error on `err`.
void print(const KeyResponse& response, std::string_view form, std::ostream& out,
           std::ostream& err);

}  // namespace quorate::ctl::v2
