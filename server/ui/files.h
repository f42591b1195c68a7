// The files of the console. embed.py writes their definition from the folder page/.
#pragma once

#include <span>
#include <string_view>

namespace quorate::ui {

struct File {
  std::string_view name;  // below page/: "keys/tree.js"
  std::string_view content_type;
  std::string_view bytes;
};

[[nodiscard]] std::span<const File> files();

}  // namespace quorate::ui
