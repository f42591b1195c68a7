// jq and JavaScript read numbers as doubles, which rounds the 64-bit IDs in etcdctl's JSON. These
// functions find the ID that a script has meant, and only warn: no command acts on a guess.
#pragma once

#include <string>
#include <vector>

#include "ctl/shell/text/member_name.h"

namespace quorate::ctl::v3 {

class Context;

// Call with an ID as typed, in hexadecimal or decimal, that no member or no lease has.
void warn_of_rounded_member(Context& context, const std::string& word,
                            const std::vector<NamedMember>& members);
void warn_of_rounded_lease(Context& context, const std::string& word);

}  // namespace quorate::ctl::v3
