// The member that a command's argument names.
#pragma once

#include <cstdint>
#include <string>

#include "ctl/v3/context.h"

namespace quorate::ctl::v3 {

// `word` is a member's name or a hexadecimal id. An id that no member has is returned too, for the
// server to refuse. Any other word is an error.
Outcome<std::uint64_t> member_id(Context& context, const std::string& word);

}  // namespace quorate::ctl::v3
