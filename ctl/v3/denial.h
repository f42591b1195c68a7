// Tells a person which user was denied, and for which keys. The server's error names neither.
#pragma once

#include <string>
#include <vector>

#include "ctl/shell/command.h"
#include "ctl/v3/context.h"

namespace quorate::ctl::v3 {

// Describes the keys that this command line names, such as `the key "a"`. Empty if it names none.
[[nodiscard]] std::string keys_named_by(const Command& command,
                                        const std::vector<std::string>& args);
// The same for the keys of a request.
[[nodiscard]] std::string range_in_words(const std::string& key, const std::string& range_end);
[[nodiscard]] std::string keys_in_words(const pb::TxnRequest& request);

// True if the server's denial has made the command fail. A local file can be denied too.
[[nodiscard]] bool is_denied(Context& context, const Failure& failure);

// Whole lines to print after the denial. Empty unless standard error is a terminal, because scripts
// match etcdctl's errors.
[[nodiscard]] std::string denial_lines(const GlobalFlags& flags, const std::string& keys);

}  // namespace quorate::ctl::v3
