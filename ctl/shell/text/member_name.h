// Finds the member that a word on the command line means: by its id or by its name.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/result.h"

namespace quorate::ctl {

struct NamedMember {
  std::uint64_t id = 0;
  std::string name;  // empty until the member has started
};

// The id of the member whose name or hexadecimal id is `word`; nothing if there is no such member.
// Fails if the word fits several members.
Result<std::optional<std::uint64_t>> find_member(const std::string& word,
                                                 const std::vector<NamedMember>& members);

}  // namespace quorate::ctl
