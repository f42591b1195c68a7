// The invariants of an UploadNode, which tests check after every step.
#pragma once

#include "server/backup/bucket/upload_node.h"

namespace quorate::backup {

// Describes the first invariant that is broken, or returns null. `before` is the progress before
// the step that has led to `state` and `actions`.
[[nodiscard]] const char* broken_invariant(const Progress& before, const UploadState& state,
                                           const UploadActions& actions);

}  // namespace quorate::backup
