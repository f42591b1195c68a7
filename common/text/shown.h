// Foreign bytes within a message for people.
#pragma once

#include <string>
#include <string_view>

namespace quorate {

// The bytes themselves if they are printable, else in quotes with escapes.
[[nodiscard]] std::string shown(std::string_view bytes);

}  // namespace quorate
