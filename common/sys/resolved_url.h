// Addresses in place of names.
#pragma once

#include "common/result.h"
#include "common/text/url.h"

namespace quorate {

// The URL with its host's first address in place of its name. Asks DNS if it has to, once, and
// waits for the answer.
Result<Url> resolved(const Url& url);

}  // namespace quorate
