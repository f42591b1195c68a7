#include "server/v2/form.h"

#include <algorithm>
#include <array>
#include <optional>

#include "common/text/comma_list.h"
#include "common/text/url_escape.h"

namespace quorate::v2 {
namespace {

constexpr std::array<std::string_view, 14> kParameterNames{
    "value",     "ttl",    "prevExist", "prevValue", "prevIndex", "refresh", "dir",
    "recursive", "sorted", "quorum",    "wait",      "waitIndex", "stream",  "noValueOnSuccess"};

// By character: whether it may be part of what RFC 7230 calls a token.
constexpr std::array<bool, 256> kIsTokenPart = [] {
  std::array<bool, 256> is_part{};
  for (std::size_t c = '!'; c < 0x7f; ++c) is_part[c] = true;
  for (const char c : std::string_view{"()<>@,;:\\\"/[]?="}) {
    is_part[static_cast<unsigned char>(c)] = false;
  }
  return is_part;
}();

std::string_view take_token(std::string_view& text) {
  std::size_t end = 0;
  while (end < text.size() && kIsTokenPart[static_cast<unsigned char>(text[end])]) ++end;
  const std::string_view token = text.substr(0, end);
  text.remove_prefix(end);
  return token;
}

Error bad_media_type(std::string_view why) {
  return {Code::invalid_argument, "mime: " + std::string{why}};
}

// NAME=VALUE or NAME="VALUE", each behind a semicolon.
bool are_parameters(std::string_view text) {
  while (!(text = trimmed(text)).empty()) {
    if (text.front() != ';') return false;
    text = trimmed(text.substr(1));
    if (text.empty()) return true;
    if (take_token(text).empty() || !text.starts_with('=')) return false;
    text.remove_prefix(1);
    if (!text.starts_with('"')) {
      if (take_token(text).empty()) return false;
      continue;
    }
    const auto end = text.find('"', 1);
    if (end == std::string_view::npos) return false;
    text.remove_prefix(end + 1);
  }
  return true;
}

}  // namespace

void Form::add(std::string_view text) {
  std::string error;
  while (!text.empty()) {
    const auto end = std::min(text.find('&'), text.size());
    const std::string_view pair = text.substr(0, end);
    text.remove_prefix(std::min(end + 1, text.size()));
    if (pair.find(';') != std::string_view::npos) {
      error = "invalid semicolon separator in query";
      continue;
    }
    if (pair.empty()) continue;
    const auto equals = std::min(pair.find('='), pair.size());
    auto name = url_unescape(pair.substr(0, equals), PlusSign::space);
    auto value = url_unescape(pair.substr(std::min(equals + 1, pair.size())), PlusSign::space);
    if (name && value) {
      const auto known = std::ranges::find(kParameterNames, *name);
      if (known == kParameterNames.end() || find(*known) != nullptr) continue;
      pairs_.emplace_back(*known, *std::move(value));
    } else if (error.empty()) {
      error = (name ? value : name).error().message;
    }
  }
  if (error_.empty()) error_ = std::move(error);
}

Result<std::string> media_type(std::string_view content_type) {
  const auto end = std::min(content_type.find(';'), content_type.size());
  std::string type{trimmed(content_type.substr(0, end))};
  for (char& c : type) {
    if (c >= 'A' && c <= 'Z') c = static_cast<char>(c + 32);
  }
  std::string_view rest = type;
  if (take_token(rest).empty()) return bad_media_type("no media type");
  if (!rest.empty()) {
    if (rest.front() != '/') return bad_media_type("expected slash after first token");
    rest.remove_prefix(1);
    if (take_token(rest).empty()) return bad_media_type("expected token after slash");
    if (!rest.empty()) return bad_media_type("unexpected content after media subtype");
  }
  if (!are_parameters(content_type.substr(end))) return bad_media_type("invalid media parameter");
  return type;
}

}  // namespace quorate::v2
