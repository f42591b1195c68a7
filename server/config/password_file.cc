#include "server/config/password_file.h"

#include <cstdint>
#include <stdexcept>
#include <string_view>

#include <fmt/format.h>

#include "common/fs/text_file.h"
#include "common/text/comma_list.h"

namespace quorate::config {
namespace {

enum class OuterBlanks : std::uint8_t { dropped, kept };

std::string read_password_file(std::string_view flag, const std::string& path, OuterBlanks blanks) {
  const auto text = read_text_file(path);
  if (!text)
    throw std::runtime_error{fmt::format("cannot read {}: {}", flag, text.error().message)};
  std::string_view line = std::string_view{*text}.substr(0, text->find('\n'));
  if (line.ends_with('\r')) line.remove_suffix(1);
  if (blanks == OuterBlanks::dropped) line = trimmed(line);
  if (!line.empty()) return std::string{line};
  throw std::runtime_error{fmt::format("{} {} has no password in its first line", flag, path)};
}

}  // namespace

std::string root_password_of(const AuthConfig& auth) {
  if (auth.root_password_file.empty()) return auth.root_password_variable;
  return read_password_file("--root-password-file", auth.root_password_file, OuterBlanks::dropped);
}

std::string read_join_password_file(const std::string& path) {
  return read_password_file("--join-password-file", path, OuterBlanks::kept);
}

}  // namespace quorate::config
