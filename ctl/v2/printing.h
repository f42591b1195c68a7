// Prints the result of a change to a key.
#pragma once

#include <string>

#include "ctl/v2/command.h"
#include "ctl/v2/node.h"

namespace quorate::ctl::v2 {

// The value of --output.
[[nodiscard]] inline std::string output_form(const Request& request) {
  return request.global.is_given("output") ? request.global.text("output") : "simple";
}

// A directory has no value, so the form "simple" prints nothing for it.
inline void print_change(const KeyResponse& response, const Request& request) {
  const std::string form = output_form(request);
  if (response.node.is_directory && form == "simple") return;
  print(response, form, request.out(), request.err());
}

}  // namespace quorate::ctl::v2
