// Reads the JSON bodies of responses. Only for the .cc files of v2/.
#pragma once

#include <string>

#include <nlohmann/json.hpp>

#include "ctl/v2/cluster.h"

namespace quorate::ctl::v2 {

using Json = nlohmann::json;

inline constexpr const char* kNoJson =
    "client: response is invalid json. The endpoint is probably not valid etcd cluster endpoint";

// Null if the text is not JSON.
[[nodiscard]] inline Json parse_body(const std::string& body) {
  Json json = Json::parse(body, nullptr, false);
  return json.is_discarded() ? Json{} : json;
}

// Reads a member of the object into `target`. A missing or null member leaves `target` unchanged,
// and a member of another type clears it.
template <class T>
void read(const Json& object, const char* name, T& target) {
  const auto found = object.find(name);
  if (found == object.end() || found->is_null()) return;
  try {
    target = found->get<T>();
  } catch (const Json::exception&) {
    target = T{};
  }
}

// /v2/members and /v2/auth report an error as {"message":"..."}.
[[nodiscard]] inline std::string message_of(const Response& response) {
  std::string message;
  read(parse_body(response.body), "message", message);
  return message;
}

[[nodiscard]] inline CallError unexpected_status(const Response& response) {
  return {"unexpected status code " + std::to_string(response.status), {}, false};
}

}  // namespace quorate::ctl::v2
