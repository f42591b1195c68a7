#include "ctl/contexts/settings.h"

#include <array>
#include <vector>

#include "common/text/comma_list.h"
#include "common/text/go_text.h"
#include "common/text/typed_path.h"
#include "ctl/shell/typed_values.h"

namespace quorate::ctl::contexts {
namespace {

using Kind = Setting::Kind;

constexpr auto kSettings = std::to_array<Setting>({
    {"endpoints", "endpoints", Kind::endpoints},
    {"discovery-srv", "discovery-srv", Kind::dns_name},
    {"discovery-srv-name", "discovery-srv-name", Kind::dns_name},
    {"cacert", "ca-file", Kind::path},
    {"cert", "cert-file", Kind::path},
    {"key", "key-file", Kind::path},
    {"user", "username", Kind::user},
    {"password-file", "password-file", Kind::path},
    {"dial-timeout", "timeout", Kind::duration},
    {"command-timeout", "total-timeout", Kind::duration},
    {"keepalive-time", "", Kind::duration},
    {"keepalive-timeout", "", Kind::duration},
    {"insecure-discovery", "insecure-discovery", Kind::boolean},
    {"insecure-transport", "", Kind::boolean},
    {"insecure-skip-tls-verify", "", Kind::boolean},
    {"max-request-bytes", "", Kind::number},
    {"max-recv-bytes", "", Kind::number},
});

Error unusable(std::string why) {
  return {Code::invalid_argument, std::move(why)};
}

// Symbolic links stay, because they often lead to the newest of several certificates.
std::string absolute_path(const std::string& path, const std::filesystem::path& base) {
  std::error_code error;
  const std::filesystem::path whole = std::filesystem::absolute(base / path, error);
  if (error) return path;  // the working directory is gone
  const std::filesystem::path normal = whole.lexically_normal();
  const bool is_same =
      path.find("..") == std::string::npos || std::filesystem::equivalent(whole, normal, error);
  return is_same ? normal : whole;  // "link/.." is not the link's directory
}

Result<std::string> stored_endpoints(const std::string& typed, const std::filesystem::path& base) {
  std::vector<std::string> endpoints;
  for (const std::string& each : split_commas(typed)) {
    std::string endpoint{trimmed(each)};
    if (endpoint.starts_with("unix:") || endpoint.starts_with("unixs:")) {
      const std::string scheme = endpoint.substr(0, endpoint.find(':') + 1);
      std::string path = endpoint.substr(scheme.size());
      if (path.starts_with("//")) path.erase(0, 2);
      if (!path.starts_with('@')) endpoint = scheme + "//" + absolute_path(path, base);
    } else if (endpoint.find('@') != std::string::npos) {
      return unusable("has credentials in a URL, but a context holds no password. Remove them");
    } else if (endpoint.find_first_of(" \t\"'") != std::string::npos) {
      return unusable("must be a list with only commas between the addresses");
    }
    if (!endpoint.empty()) endpoints.push_back(std::move(endpoint));
  }
  if (endpoints.empty()) return unusable("is empty");
  return join_commas(endpoints);
}

}  // namespace

std::span<const Setting> all_settings() {
  return kSettings;
}

Result<std::string> stored_value(const Setting& setting, const std::string& typed,
                                 const std::filesystem::path& base, const std::string& home_dir) {
  if (trimmed(typed).empty()) return unusable("is empty");
  switch (setting.kind) {
    case Kind::endpoints:
      return stored_endpoints(typed, base);
    case Kind::path:
      return absolute_path(meant_path(typed, home_dir), base);
    case Kind::user:
      if (typed.find(':') == std::string::npos) break;
      return unusable("must be a name without a colon, because a context holds no password");
    case Kind::duration:
      if (const auto value = parse_go_duration(typed)) return go_duration(*value);
      return unusable("must be a duration with a unit, such as 10s");
    case Kind::boolean:
      if (const auto value = parse_go_bool(typed)) return std::string{*value ? "true" : "false"};
      return unusable("must be true or false");
    case Kind::number:
      if (parse_go_int(typed) && check_not_octal(typed)) break;
      return unusable("must be a number of bytes, without a leading zero");
    case Kind::dns_name:
      break;
  }
  return typed;
}

}  // namespace quorate::ctl::contexts
