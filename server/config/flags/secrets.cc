#include "server/config/flags/secrets.h"

#include "common/pack/age_keys.h"
#include "common/text/hidden_passwords.h"
#include "common/text/spelling.h"

namespace quorate::config {

std::string loggable(std::string_view name, std::string_view value) {
  const std::string bare = bare_name(name);
  // The start refuses these secrets, but only after the arguments are logged.
  const bool is_bucket = bare.find("backup") != std::string::npos && bare.ends_with("url");
  if (is_bucket && value.find_first_of("@?") != value.npos) return "***";
  if (pack::has_secret_key(value)) return "***";
  // A backup script's own variables, such as ETCD_BACKUP_PASSPHRASE. No flag has such a name.
  const auto has = [&](std::string_view part) { return bare.find(part) != std::string::npos; };
  if (has("backup") && (has("pass") || has("secret") || has("key") || has("token"))) return "***";
  if (value.empty() || bare.ends_with("file")) return std::string{value};
  // A client's variables, such as ETCD_PASSWORD, often reach the server too. The server's own
  // flags with "token" name a cluster or a kind of token.
  const bool is_login = has("join") || has("discovery") || has("rootpas");
  const bool is_token = has("token") && !has("cluster") && !has("authtoken") && !is_login;
  if (has(is_login ? "pas" : "pass") || has("pwd") || has("secret") || is_token) return "***";
  if (ends_like(name, "password") || name == "-p") return "***";
  const bool names_user =
      has("user") || ends_like(name, "user") || has("credential") || bare.ends_with("auth");
  if (const auto colon = value.find(':'); names_user && colon != value.npos) {
    return std::string{value.substr(0, colon)} + ":***";
  }
  // A list of flags, which some units keep in ETCD_OPTS.
  const auto holds = [&](std::string_view part) { return value.find(part) != value.npos; };
  if (has("opts") &&
      (holds("password") || holds("-user") || value.starts_with("-p") || holds(" -p")))
    return "***";
  // "http://root:secret@host:2379", or only "root:secret@host:2379"
  const auto at = value.rfind('@');
  if (at == value.npos) return std::string{value};
  const bool is_address =
      is_login || value.starts_with("http") || (value.find(':') < at && !holds("unix"));
  return is_address ? "***" + std::string{value.substr(at)} : std::string{value};
}

std::string loggable(std::string_view assignment) {
  const auto equals = assignment.find('=');
  if (equals == assignment.npos) return std::string{assignment};
  const std::string_view name = assignment.substr(0, equals);
  return std::string{name} + '=' + loggable(name, assignment.substr(equals + 1));
}

std::vector<std::string> loggable(std::vector<std::string> words) {
  std::string flag;  // the word before, if it was a flag without a value
  for (std::string& word : words) {
    const std::string typed = word;
    const bool is_flag = typed.starts_with('-');
    if (is_flag) word = without_attached_password(loggable(std::string_view{typed}));
    word = loggable(flag, word);
    flag = is_flag && typed.find('=') == std::string::npos ? typed : "";
  }
  return words;
}

}  // namespace quorate::config
