#include "common/fs/text_file.h"

#include "common/fs/whole_file.h"
#include "common/text/text_encoding.h"

namespace quorate {

Result<std::string> read_text_file(const std::string& path) {
  const auto bytes = read_whole_file(path);
  if (!bytes) return bytes.error();
  auto text = decode_text(*bytes);
  if (!text) return Error{text.error().code, path + ": " + text.error().message};
  return text;
}

}  // namespace quorate
