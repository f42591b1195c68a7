#include "common/text/hidden_passwords.h"

#include <algorithm>

namespace quorate {

std::string without_url_password(std::string url) {
  if (url.starts_with("unix:") || url.starts_with("unixs:")) return url;
  const std::size_t scheme = url.find("://");
  const std::size_t start = scheme == std::string::npos ? 0 : scheme + 3;
  const std::size_t colon = url.find(':', start);
  // A slash begins the path only after a port. Otherwise it is part of the password.
  const std::size_t slash = url.find('/', start);
  const std::size_t last = url.find_last_not_of("0123456789", slash - 1);
  const bool has_path = slash != std::string::npos && last != std::string::npos &&
                        last + 1 < slash && url[last] == ':';
  const std::size_t at = url.rfind('@', has_path ? slash : std::string::npos);
  if (at != std::string::npos && colon < at) url.replace(colon + 1, at - colon - 1, "***");
  return url;
}

std::string without_url_passwords(std::string_view text) {
  std::string out;
  for (auto start = text.find("://"); start != text.npos; start = text.find("://")) {
    const std::string_view rest = text.substr(start, text.find("://", start + 1) - start);
    const std::string_view url = rest.substr(0, rest.find_first_of(" \t\n\""));
    out.append(text.substr(0, start)).append(without_url_password(std::string{url}));
    text.remove_prefix(start + url.size());
  }
  return out.append(text);
}

std::string without_attached_password(const std::string& word) {
  const auto flags = {"-password-file", "-path",  "-peer",  "-pre-vote",
                      "-prefix",        "-prev-", "-print", "-proxy"};
  const auto begins_word = [&](const char* flag) { return word.starts_with(flag); };
  if (word.size() <= 2 || !word.starts_with("-p")) return word;
  return std::ranges::any_of(flags, begins_word) ? word : "-p***";
}

}  // namespace quorate
