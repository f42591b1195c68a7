// The member that a command's argument names.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "ctl/v3/context.h"

namespace quorate::ctl::v3 {

// `word` is a member's name or a hexadecimal id. An id that no member has is returned too, for the
// server to refuse. Any other word fails with `error_form`, where {} stands for the parser's error.
Outcome<std::uint64_t> member_id(Context& context, const std::string& word,
                                 std::string_view error_form);

}  // namespace quorate::ctl::v3
