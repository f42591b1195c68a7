#include "ctl/shell/io/line_cutter.h"

#include <utility>

namespace quorate::ctl {

std::optional<InputLine> LineCutter::cut(std::string_view bytes) {
  if (has_failed_) return std::nullopt;
  if (const Status decoded = decoder_.decode(bytes, line_); !decoded) {
    has_failed_ = true;
    return InputLine{{}, false, "the input is not valid text: " + decoded.error().message};
  }
  const bool is_whole = line_.ends_with('\n');
  if (line_.empty() || (!is_whole && !bytes.empty())) return std::nullopt;
  if (is_whole) line_.pop_back();
  return InputLine{std::exchange(line_, {}), is_whole, {}};
}

}  // namespace quorate::ctl
