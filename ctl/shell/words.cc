#include "ctl/shell/words.h"

#include "ctl/shell/text/go_literal.h"

namespace quorate::ctl {
namespace {

bool is_blank(char c) {
  return c == ' ' || c == '\t' || c == '\n' || c == '\r' || c == '\v' || c == '\f';
}

// The length of the "..." at the start of `text`, with both quotes; npos if it is not closed.
std::size_t double_quoted_size(std::string_view text) {
  for (std::size_t i = 1; i < text.size(); ++i) {
    if (text[i] == '"') return i + 1;
    const bool is_escape = text[i] == '\\' && i + 1 < text.size() && text[i + 1] != '\n';
    if (is_escape) ++i;
  }
  return std::string_view::npos;
}

std::size_t single_quoted_size(std::string_view text) {
  const auto end = text.find('\'', 1);
  return end == std::string_view::npos ? end : end + 1;
}

// A bare word goes on to the next blank.
std::size_t bare_size(std::string_view text) {
  std::size_t size = 0;
  while (size < text.size() && !is_blank(text[size])) ++size;
  return size;
}

enum class Splitting : bool { lenient, strict };

Result<std::vector<std::string>> cut_into_words(std::string_view line, Splitting splitting) {
  const bool is_strict = splitting == Splitting::strict;
  std::vector<std::string> words;
  while (!line.empty()) {
    const char first = line.front();
    std::size_t size = 1;
    if (first == '"' && (size = double_quoted_size(line)) != std::string_view::npos) {
      std::size_t used = 0;
      if (!unquote_prefix(line, words.emplace_back(), used)) {
        return Error{Code::invalid_argument, "invalid syntax"};
      }
    } else if (first == '\'' && (size = single_quoted_size(line)) != std::string_view::npos) {
      words.emplace_back(line.substr(1, size - 2));
    } else if (is_strict && (first == '"' || first == '\'')) {
      return Error{Code::invalid_argument, "a quote is not closed in this line"};
    } else if (is_strict && first == '#') {
      return Error{Code::invalid_argument,
                   "a comment needs a line of its own; write a word that begins with # in quotes"};
    } else if (is_blank(first) || first == '"' || first == '\'') {
      size = 1;  // between words, or a quote that nothing closes
    } else {
      size = bare_size(line);
      words.emplace_back(line.substr(0, size));
    }
    line.remove_prefix(size);
  }
  return words;
}

}  // namespace

Result<std::vector<std::string>> split_words(std::string_view line) {
  return cut_into_words(line, Splitting::lenient);
}

Result<std::vector<std::string>> split_words_strictly(std::string_view line) {
  return cut_into_words(line, Splitting::strict);
}

}  // namespace quorate::ctl
