#include "ctl/shell/words.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <cstdint>
#include <utility>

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

// True if a quote opens in the bare word at the start of `text`, and closes only after a blank, as
// in name="my app". The apostrophes of it's and don't close nothing.
bool has_quoted_blank(std::string_view text) {
  using Quotes = std::pair<std::string_view, std::string_view>;
  static constexpr auto kQuotes =
      std::to_array<Quotes>({{"\"", "\""}, {"'", "'"}, {"`", "`"}, {"“", "”"}, {"‘", "’"}});
  const std::size_t word_end = bare_size(text);
  return std::ranges::any_of(kQuotes, [&](const Quotes& quotes) {
    const auto& [opening, closing] = quotes;
    for (std::size_t at = text.find(opening); at < word_end; at = text.find(opening, at)) {
      at = text.find(closing, at + opening.size());
      if (at == std::string_view::npos) return false;
      at += closing.size();
      if (at <= word_end) continue;
      const bool is_apostrophe = closing != "\"" && at < text.size() &&
                                 std::isalpha(static_cast<unsigned char>(text[at])) != 0;
      // In `5" "a disk"`, the second quote begins a word of its own.
      const std::size_t quote = at - closing.size();
      const bool begins_word = is_blank(text[quote - 1]) && text.find(closing, at) != text.npos;
      return !is_apostrophe && !begins_word;
    }
    return false;
  });
}

// Returns why the word of `size` bytes at the start of `text` may not be what it seems, or null.
const char* warning_about(std::string_view text, std::size_t size) {
  if (size == text.size()) return nullptr;
  if (text[0] == '"' || text[0] == '\'') {
    return is_blank(text[size]) ? nullptr
                                : "text follows a closing quote; put the whole word in quotes, and "
                                  "a space between two words";
  }
  if (has_quoted_blank(text)) {
    return "only straight quotes around a whole word keep its spaces; write: put KEY \"the value\"";
  }
  return text[size - 1] == '\\' ? "a backslash does not escape a space; put the word in quotes"
                                : nullptr;
}

enum class Splitting : std::uint8_t { lenient, strict_about_quotes, strict };

Result<std::vector<std::string>> cut_into_words(std::string_view line, Splitting splitting) {
  const bool is_strict = splitting != Splitting::lenient;
  std::vector<std::string> words;
  while (!line.empty()) {
    const char first = line.front();
    if (first == '#' && splitting == Splitting::strict) {
      return Error{Code::invalid_argument,
                   "a comment needs a line of its own; write a word that begins with # in quotes"};
    }
    // The rest of `put KEY VALUE # ...` is a comment, whose quotes mean nothing.
    const bool is_comment = first == '#' && bare_size(line) == 1 && words.size() > 2;
    if (is_comment && splitting == Splitting::strict_about_quotes) break;
    std::size_t size = 1;
    if (first == '"' && (size = double_quoted_size(line)) != std::string_view::npos) {
      std::size_t used = 0;
      if (!unquote_prefix(line, words.emplace_back(), used)) {
        return Error{Code::invalid_argument,
                     is_strict ? R"(unknown escape; write a backslash as \\, or use single quotes)"
                               : "invalid syntax"};
      }
    } else if (first == '\'' && (size = single_quoted_size(line)) != std::string_view::npos) {
      words.emplace_back(line.substr(1, size - 2));
    } else if (is_strict && (first == '"' || first == '\'')) {
      return Error{Code::invalid_argument, "a quote is not closed in this line"};
    } else if (is_blank(first) || first == '"' || first == '\'') {
      size = 1;  // between words, or a quote that nothing closes
    } else {
      size = bare_size(line);
      words.emplace_back(line.substr(0, size));
    }
    const char* const warning = is_strict && !is_blank(first) ? warning_about(line, size) : nullptr;
    if (warning != nullptr) return Error{Code::invalid_argument, warning};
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

std::string flaw_of_quotes(std::string_view line) {
  const auto words = cut_into_words(line, Splitting::strict_about_quotes);
  return words ? "" : words.error().message;
}

}  // namespace quorate::ctl
