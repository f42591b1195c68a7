// Reads the JSON bodies of responses.
#pragma once

#include <string>

#include "common/client/errors.h"
#include "common/json/reader.h"
#include "ctl/v2/cluster.h"

namespace quorate::ctl::v2 {

using client::kNoJson;

// /v2/members and /v2/auth report an error as {"message":"..."}.
[[nodiscard]] inline std::string message_of(const Response& response) {
  return json::Value::parse(response.body)["message"].text();
}

// etcdctl drops the server's message. It is kept if it tells how to open v2 to guests.
[[nodiscard]] inline CallError unexpected_status(const Response& response) {
  std::string text = "unexpected status code " + std::to_string(response.status);
  const std::string message = message_of(response);
  if (message.find("--enable-v2") != std::string::npos) text += " (" + message + ")";
  return {std::move(text), {}, false};
}

}  // namespace quorate::ctl::v2
