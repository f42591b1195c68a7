// Gathers the facts from which server/config/image.h chooses the data directory.
#pragma once

#include "server/config/image.h"

namespace quorate {

[[nodiscard]] config::Container this_container();

}  // namespace quorate
