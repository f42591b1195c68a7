// `member replace OLD NEW`.
#pragma once

#include <memory>

#include "ctl/shell/command.h"

namespace quorate::ctl::v3 {

std::unique_ptr<Command> make_member_replace();

}  // namespace quorate::ctl::v3
