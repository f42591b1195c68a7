// Text files as people's editors save them: with a byte-order mark, or in UTF-16 as Windows does.
#pragma once

#include <string>
#include <string_view>

#include "common/result.h"

namespace quorate {

// The text in UTF-8 without a byte-order mark. Without a mark it has to be UTF-8 already.
// Error: a sentence that names the line where the bytes are no text.
Result<std::string> decode_text(std::string_view bytes);

}  // namespace quorate
