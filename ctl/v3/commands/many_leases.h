// The commands that make one call for each of many leases.
#pragma once

#include <string>
#include <vector>

#include "ctl/v3/context.h"

namespace quorate::ctl::v3 {

// `lease list -l`
Outcome<> list_leases_long(Context& context);

// `lease revoke` with several IDs. The argument "-" stands for the IDs on standard input.
Outcome<> revoke_leases(Context& context, const std::vector<std::string>& args);

}  // namespace quorate::ctl::v3
