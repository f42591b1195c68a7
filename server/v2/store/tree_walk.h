// Visits a node and all below it, parents first and children by name, without calling itself.
#pragma once

#include <cstdint>

#include "common/function_ref.h"
#include "server/v2/store/node.h"

namespace quorate::v2store {

enum class Step : std::uint8_t {
  down,  // the children come next
  over,  // none of them does
  past,  // neither do they, and the node is not left because it was not entered
};

// Every node entered is left when all below it is done. The tree must not change meanwhile.
void walk(const Node& top, FunctionRef<Step(const Node&)> enter,
          FunctionRef<void(const Node&)> leave);

}  // namespace quorate::v2store
