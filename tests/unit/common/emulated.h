// Whether the test runs under qemu-user, as those of a cross build do.
#pragma once

#include <cstdlib>

namespace quorate {

[[nodiscard]] inline bool is_emulated() {
  return std::getenv("MESON_EXE_WRAPPER") != nullptr;
}

}  // namespace quorate
