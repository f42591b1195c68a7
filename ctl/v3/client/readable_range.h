// Quorate's List and Usage omit the keys that the user may not read, where etcd's Range fails.
#pragma once

#include <iosfwd>
#include <string>

#include "ctl/v3/client/client.h"

namespace quorate::ctl::v3 {

// Warns if the user's roles do not cover all of `prefix`. It reads the roles, because a Range as a
// probe would be a denial in the audit log.
void warn_of_hidden_keys(Client& client, const std::string& prefix, Deadline deadline,
                         std::ostream& err);

}  // namespace quorate::ctl::v3
