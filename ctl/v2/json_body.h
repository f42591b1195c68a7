// Bodies of answers in JSON. Between .cc files of this folder only.
#pragma once

#include <string>

#include <nlohmann/json.hpp>

#include "ctl/v2/cluster.h"

namespace quorate::ctl::v2 {

using Json = nlohmann::json;

inline constexpr const char* kNoJson =
    "client: response is invalid json. The endpoint is probably not valid etcd cluster endpoint";

// Null when the text is no JSON.
[[nodiscard]] inline Json parse_body(const std::string& body) {
  Json json = Json::parse(body, nullptr, false);
  return json.is_discarded() ? Json{} : json;
}

// Sets the target unless the member is missing, null or of another kind.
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

// {"message":"..."}: how /v2/members and /v2/auth refuse.
[[nodiscard]] inline std::string message_of(const Response& response) {
  std::string message;
  read(parse_body(response.body), "message", message);
  return message;
}

[[nodiscard]] inline Trouble unexpected_status(const Response& response) {
  return {"unexpected status code " + std::to_string(response.status), {}, false};
}

}  // namespace quorate::ctl::v2
