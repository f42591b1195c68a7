// Commands that move data to another place or format.
#pragma once

#include <memory>

#include "ctl/shell/command.h"

namespace quorate::ctl::migrate {

// `migrate check`, `migrate status` and `migrate finish`
[[nodiscard]] std::unique_ptr<Command> make_check();
[[nodiscard]] std::unique_ptr<Command> make_status();
[[nodiscard]] std::unique_ptr<Command> make_finish();
// `migrate v2-to-v3`
[[nodiscard]] std::unique_ptr<Command> make_v2_to_v3();
// `migrate to-etcd`
[[nodiscard]] std::unique_ptr<Command> make_to_etcd();

}  // namespace quorate::ctl::migrate
