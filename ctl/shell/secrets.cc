#include "ctl/shell/secrets.h"

#include <algorithm>
#include <array>
#include <filesystem>

#include <absl/strings/ascii.h>
#include <fmt/format.h>

#include "common/fs/text_file.h"
#include "common/pack/age_keys.h"
#include "common/text/comma_list.h"
#include "common/text/hidden_passwords.h"
#include "common/text/spelling.h"
#include "ctl/shell/completion.h"
#include "ctl/shell/text/shown.h"

namespace quorate::ctl {
namespace {

constexpr const char* kMask = "***";

// "ann:***" for "ann:password"
std::string masked_login(const std::string& login) {
  const auto colon = login.find(':');
  return colon == std::string::npos ? login : login.substr(0, colon + 1) + kMask;
}

// A word that begins with a dash: --password=x, -px, or -uann:x.
std::string masked_flag(const std::string& typed) {
  std::string word = without_attached_password(typed);
  const auto equals = word.find('=');
  if (word.find(':') < equals) return masked_login(word);
  if (equals == std::string::npos) return word;
  return word.substr(0, equals + 1) +
         without_secret(word.substr(0, equals), word.substr(equals + 1));
}

// True for "http://ann:begin", whose last colon cannot begin a port.
bool ends_within_password(const std::string& item) {
  if (item.starts_with("unix") || item.find_first_of("@[") != std::string::npos) return false;
  const auto scheme = item.find("://");
  const auto colon = item.find(':', scheme == std::string::npos ? 0 : scheme + 3);
  if (colon == std::string::npos) return false;
  const auto end = item.find_first_not_of("0123456789", colon + 1);
  return end == std::string::npos ? item.ends_with(':') : end == colon + 1 || item[end] != '/';
}

}  // namespace

std::vector<std::string> without_passwords(const std::vector<std::string>& items) {
  std::vector<std::string> masked;
  const auto has_at = [](const std::string& each) { return each.find('@') != std::string::npos; };
  auto last = items.begin();  // the next item that ends a password
  for (auto item = items.begin(); item != items.end(); ++item) {
    std::string endpoint = *item;
    if (last <= item) last = std::find_if(item, items.end(), has_at);
    if (last != items.end() && ends_within_password(endpoint)) {
      while (item != last) endpoint.append(",").append(*++item);
    }
    masked.push_back(without_password(std::move(endpoint)));
  }
  return masked;
}

std::string without_secret(std::string_view name, const std::string& value) {
  if (pack::has_secret_key(value)) return kMask;
  const std::string lower = absl::AsciiStrToLower(std::string{name});
  const auto has = [&](const char* part) { return lower.find(part) != std::string::npos; };
  const bool names_secret =
      has("pass") || has("pwd") || has("secret") || has("token") || ends_like(name, "password");
  if (names_secret && !value.empty() && !lower.ends_with("file")) return kMask;
  if (has("user") || ends_like(name, "user") || lower == "-u" || lower == "--u") {
    return masked_login(value);
  }
  return join_commas(without_passwords(split_commas(value)));
}

std::vector<std::string> without_secrets(const std::vector<std::string>& words) {
  std::vector<std::string> masked;
  std::string flag;  // the previous word, if this word may be its value
  bool is_of_user = false;
  bool takes_login = false;  // after `user add` or `user passwd`, which may be shortened
  for (const std::string& word : words) {
    const bool is_flag = word.starts_with('-');
    std::string text = without_secret(flag, is_flag ? masked_flag(word) : word);
    if (takes_login && !is_flag && flag != "--endpoints") text = masked_login(text);
    if (!masked.empty() && words.front() == kCompleteCommand) text = kMask;  // a whole line
    masked.push_back(std::move(text));
    const auto shortens = [&](std::string_view name) {
      return !word.empty() && name.starts_with(word);
    };
    takes_login = takes_login || (is_of_user && (shortens("add") || shortens("passwd")));
    is_of_user = is_of_user || shortens("user");
    flag = is_flag && word.find('=') == std::string::npos ? word : "";
  }
  return masked;
}

std::string without_secrets_of(const std::vector<std::string>& words, std::string error) {
  for (const std::string& word : words) {
    if (!word.starts_with('-')) continue;
    const auto at = error.find(word);
    if (at != std::string::npos) error.replace(at, word.size(), masked_flag(word));
  }
  return error;
}

Outcome<std::string> read_password_file(const std::string& path) {
  const auto text = read_text_file(path);
  if (!text) return bad_args("cannot read --password-file: " + text.error().message);
  std::string password{quorate::trimmed(std::string_view{*text}.substr(0, text->find('\n')))};
  if (password.empty()) {
    return bad_args(fmt::format("--password-file {} has no password in its first line", path));
  }
  return password;
}

Failure two_passwords() {
  return bad_args(
      "the password is given twice: use only one of --password-file, --password, ETCDCTL_PASSWORD "
      "and NAME:PASSWORD");
}

std::string tls_contradiction_text(const std::string& endpoint) {
  return fmt::format(
      "TLS flags are set, but the connection to {} would have no TLS, so it gets no password or "
      "token. Use only https:// endpoints, or omit the TLS flags and their variables",
      endpoint);
}

Outcome<> check_plain_name(const std::string& path, std::string_view advice) {
  static constexpr auto kEndings = std::to_array<std::string_view>(
      {".aes", ".age", ".asc", ".cpt", ".crypt", ".enc", ".encrypted", ".gpg", ".pgp"});
  const std::string lower = absl::AsciiStrToLower(path);
  const auto ending =
      std::ranges::find_if(kEndings, [&](std::string_view each) { return lower.ends_with(each); });
  std::error_code ignored;
  if (ending == kEndings.end() || std::filesystem::is_other(path, ignored)) return {};
  return bad_args(
      fmt::format("the name ends in {}, but the file would not be encrypted. {}", *ending, advice));
}

}  // namespace quorate::ctl
