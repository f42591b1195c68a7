#include "common/text/shell_word.h"

#include <algorithm>
#include <cctype>

#include <fmt/format.h>

#include "common/text/printable.h"
#include "common/text/utf8.h"

namespace quorate {
namespace {

// The bytes at the beginning of `text` that printf must write. A shell drops the newlines at the
// end of $(...), so the character after a newline is among them.
std::size_t unprintable_size(std::string_view text) {
  std::size_t size = 0;
  while (size < text.size()) {
    const std::string_view rest = text.substr(size);
    const std::size_t length = utf8_length(rest);
    const bool follows_newline = size > 0 && text[size - 1] == '\n';
    if (length > 0 && is_printable(utf8_character(rest)) && !follows_newline) break;
    size += std::max<std::size_t>(length, 1);
  }
  return size;
}

}  // namespace

// Debian's sh does not know $'\t', so this uses only what POSIX has always had.
std::string shell_quoted(std::string_view text) {
  const std::size_t end = text.find_last_not_of('\n') + 1;
  std::string out = "\"";
  for (std::string_view rest = text.substr(0, end); !rest.empty();) {
    std::size_t size = unprintable_size(rest);
    if (size > 0) {
      out += "$(printf '";
      for (const char c : rest.substr(0, size)) {
        out += fmt::format("\\{:03o}", static_cast<unsigned char>(c));
      }
      out += "')";
    } else {
      size = utf8_length(rest);
      if (std::string_view{"\"\\$`"}.find(rest[0]) != std::string_view::npos) out += '\\';
      // Only single quotes prevent bash's history expansion.
      out += rest[0] == '!' ? std::string_view{R"("'!'")"} : rest.substr(0, size);
    }
    rest.remove_prefix(size);
  }
  // No $(...) can yield a final newline. A shell starts with a space, a tab and a newline in IFS.
  for (std::size_t at = end; at < text.size(); ++at) out += "${IFS#??}";
  return out + '"';
}

std::string shell_word(std::string_view text) {
  // zsh replaces =name with the path of that program.
  const bool is_plain = !text.empty() && text[0] != '=' && std::ranges::all_of(text, [](char c) {
    return std::isalnum(static_cast<unsigned char>(c)) != 0 ||
           std::string_view{"%+,-./:=@_"}.find(c) != std::string_view::npos;
  });
  return is_plain ? std::string{text} : shell_quoted(text);
}

std::string shell_command(std::string_view start, const std::vector<std::string>& args,
                          std::string_view flags) {
  std::string words;
  for (const std::string& arg : args) words += ' ' + shell_word(arg);
  const auto is_like_flag = [](const std::string& arg) { return arg.starts_with('-'); };
  if (std::ranges::any_of(args, is_like_flag)) return fmt::format("{}{} --{}", start, flags, words);
  return fmt::format("{}{}{}", start, words, flags);
}

}  // namespace quorate
