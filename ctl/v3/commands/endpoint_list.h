// The endpoints for commands that visit members one by one.
#pragma once

#include <string>
#include <vector>

#include "ctl/v3/context.h"

namespace quorate::ctl::v3 {

enum class Scope : bool { given, cluster };

// Returns --endpoints as typed, or the client URLs of all members. Fails if the member list cannot
// be fetched.
Outcome<std::vector<std::string>> endpoints_of(Context& context, Scope scope);

}  // namespace quorate::ctl::v3
