// Resolves the host name of a URL.
#pragma once

#include "common/result.h"
#include "common/text/url.h"

namespace quorate {

// Returns the URL with the host name replaced by its first address. Blocks during the DNS lookup.
Result<Url> resolved(const Url& url);

}  // namespace quorate
