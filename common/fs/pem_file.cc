#include "common/fs/pem_file.h"

#include <algorithm>
#include <iterator>
#include <sstream>

#include "common/fs/whole_file.h"
#include "common/text/comma_list.h"
#include "common/text/text_encoding.h"

namespace quorate {
namespace {

constexpr std::size_t kPemColumns = 64;
constexpr TextOptions kPemText{.keeps_other_bytes = true};  // comments may be in any encoding

// Rewrites the lines between the markers of each block.
class PemWriter {
 public:
  void add(std::string_view line) {
    if (!is_in_block_ || line.starts_with("-----")) {
      end_content();
      text_.append(line).push_back('\n');
      is_in_block_ = line.starts_with("-----BEGIN ");
    } else if (line.starts_with("Proc-Type:") || line.starts_with("DEK-Info:")) {
      headers_.append(line).push_back('\n');  // they say that a key is encrypted
    } else if (!base64_.empty() || line.find(':') == std::string_view::npos) {
      std::ranges::copy_if(line, std::back_inserter(base64_),
                           [](char c) { return c != ' ' && c != '\t'; });
    }
  }

  std::string finish() && {
    end_content();
    return std::move(text_);
  }

 private:
  void end_content() {
    if (!headers_.empty()) text_.append(headers_).push_back('\n');
    for (std::size_t at = 0; at < base64_.size(); at += kPemColumns) {
      text_.append(base64_, at, kPemColumns).push_back('\n');
    }
    headers_.clear();
    base64_.clear();
  }

  std::string text_;
  std::string headers_;
  std::string base64_;
  bool is_in_block_ = false;
};

}  // namespace

std::string tidy_pem(const std::string& bytes) {
  const auto decoded = decode_text(bytes, kPemText);
  std::istringstream lines{decoded ? *decoded : bytes};
  PemWriter out;
  for (std::string whole; std::getline(lines, whole);) {
    std::string_view line = trimmed(whole);
    // `cat` joins two files in one line if the first has no final newline. Split only after an END
    // marker, so that a block that is commented out with "#" stays a comment.
    const auto begin = line.find("-----BEGIN ");
    if (begin != std::string_view::npos && line.starts_with("-----END ")) {
      out.add(line.substr(0, begin));
      line.remove_prefix(begin);
    }
    if (line.starts_with(kUtf8Mark)) line.remove_prefix(kUtf8Mark.size());  // of a joined file
    out.add(line);
  }
  return std::move(out).finish();
}

Result<std::string> read_pem_file(const std::string& path) {
  const auto bytes = read_whole_file(path);
  if (!bytes) return Error{Code::invalid_argument, bytes.error().message};
  const auto text = decode_text(*bytes, kPemText);
  if (text || bytes->find("-----BEGIN ") != std::string::npos) return tidy_pem(*bytes);
  return Error{Code::invalid_argument, path + ": " + text.error().message};
}

}  // namespace quorate
