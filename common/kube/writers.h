// Prints a tree as kubectl does. Unlike kubectl, both escape the characters that a terminal would
// not show. They stop soon after the text has passed its limit.
#pragma once

#include <cstddef>
#include <string>

#include "common/kube/decode.h"
#include "common/kube/node.h"

namespace quorate::kube {

[[nodiscard]] std::string to_json(const Node& root, std::size_t bytes_max);
[[nodiscard]] std::string to_yaml(const Node& root, const Options& options);

}  // namespace quorate::kube
