#include "common/text/pem_file.h"

#include <cerrno>
#include <fstream>
#include <sstream>

#include "common/text/comma_list.h"
#include "common/text/go_text.h"
#include "common/text/text_encoding.h"

namespace quorate {

std::string tidy_pem(const std::string& bytes) {
  const auto decoded = decode_text(bytes);
  std::istringstream lines{decoded ? *decoded : bytes};  // comments may be in any encoding
  std::string text;
  for (std::string whole; std::getline(lines, whole);) {
    std::string_view line = trimmed(whole);
    // `cat` joins two files in one line if the first has no final newline. Split only after an END
    // marker, so that a block that is commented out with "#" stays a comment.
    const auto begin = line.find("-----BEGIN ");
    if (begin != std::string_view::npos && line.starts_with("-----END ")) {
      text.append(line.substr(0, begin)).push_back('\n');
      line.remove_prefix(begin);
    }
    if (line.starts_with("\xef\xbb\xbf")) line.remove_prefix(3);
    text.append(line).push_back('\n');
  }
  return text;
}

Result<std::string> read_pem_file(const std::string& path) {
  errno = 0;
  std::ifstream file{path, std::ios::binary};
  std::ostringstream content;
  if (file) content << file.rdbuf();
  if (!file || (content.fail() && errno != 0)) {
    return Error{Code::invalid_argument, "open " + path + ": " + go_errno(errno)};
  }
  return tidy_pem(std::move(content).str());
}

}  // namespace quorate
