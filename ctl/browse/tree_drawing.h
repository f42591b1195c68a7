// Draws the entries of a walk as a tree:
//
//   ├── db/
//   │   └── port
//   └── name
#pragma once

#include <string>

#include "common/function_ref.h"
#include "ctl/browse/read/walk.h"
#include "ctl/browse/text/shown.h"

namespace quorate::ctl::browse {

// Gets each line with its entry. A folder that the tree opens has no count of its keys.
using TreeLine = FunctionRef<Status(const Entry& entry, const std::string& line)>;

// The folder in which the selection's prefix ends. The lines begin below it.
[[nodiscard]] std::string tree_root(const Selection& selection);

Status draw_tree(View& view, const Selection& selection, Content content, Style style,
                 TreeLine print);

}  // namespace quorate::ctl::browse
