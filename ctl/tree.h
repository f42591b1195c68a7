// All commands, put together from the folders below.
#pragma once

#include <memory>
#include <string>

#include "ctl/shell/command.h"

namespace quorate::ctl {

inline constexpr const char* kUtilityName = "etcdutl";

// `program` is the name that the program was called by, which help and errors show. For "etcdutl",
// the tree has the commands of etcd's etcdutl, which work on files.
[[nodiscard]] std::unique_ptr<Command> make_tree(const std::string& program);

}  // namespace quorate::ctl
