#include "common/s3/settings.h"

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <initializer_list>
#include <map>
#include <sstream>

#include "common/fs/text_file.h"
#include "common/text/comma_list.h"

namespace quorate::s3 {
namespace {

using Profile = std::map<std::string, std::string>;
using Sections = std::map<std::string, Profile>;

std::string first_of(std::initializer_list<std::string> values) {
  const auto* const found = std::ranges::find(values, false, &std::string::empty);
  return found == values.end() ? std::string{} : *found;
}

std::string unquoted(std::string_view text) {
  const bool is_quoted = text.size() >= 2 && text.front() == '"' && text.back() == '"';
  return std::string{is_quoted ? text.substr(1, text.size() - 2) : text};
}

// "[profile a]" and "[a]" give "a", and "[services a]" gives "services a".
std::string section_of(std::string_view line) {
  const std::string_view name = trimmed(line.substr(1, line.find(']') - 1));
  if (name.starts_with("profile ")) return unquoted(trimmed(name.substr(8)));
  if (name.starts_with("services ")) return "services " + unquoted(trimmed(name.substr(9)));
  return std::string{name};
}

// A key without a value begins a group of the lines that are indented further. So `region` below
// `s3 =` becomes "s3.region".
void add_sections(const std::string& text, Sections& sections) {
  std::istringstream lines{text};
  Profile* section = nullptr;
  std::string group;
  std::size_t group_indent = 0;
  for (std::string each; std::getline(lines, each);) {
    const std::string_view line = trimmed(each);
    if (line.starts_with('[')) {
      section = &sections[section_of(line)];
      group.clear();
      continue;
    }
    const std::size_t sign = line.find_first_of("=:");
    if (section == nullptr || sign == line.npos || line[0] == '#' || line[0] == ';') continue;
    std::string key{trimmed(line.substr(0, sign))};
    for (char& c : key) c = c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
    std::string_view value = line.substr(sign + 1);
    value = trimmed(value.substr(0, std::min(value.find(" #"), value.find(" ;"))));
    const std::size_t indent = each.find_first_not_of(" \t");
    if (indent <= group_indent) group.clear();
    (*section)[group + key] = unquoted(value);
    if (group.empty() && value.empty()) {
      group = key + '.';
      group_indent = indent;
    }
  }
}

// Returns why the file is not there, or an empty text. AWS's tools do without such a file. A file
// at the usual place may also be closed to a service.
Result<std::string> add_file(const std::string& named, const std::string& usual,
                             Sections& sections) {
  const std::string& path = named.empty() ? usual : named;
  std::error_code ignored;
  if (std::filesystem::is_directory(path, ignored)) return path + " is a directory, not a file";
  const auto text = read_text_file(path);
  if (text) {
    add_sections(*text, sections);
    return std::string{};
  }
  if (!named.empty() && text.error().code != Code::not_found) return text.error();
  const bool is_ordinary = named.empty() && text.error().code == Code::not_found;
  return is_ordinary ? std::string{} : text.error().message;
}

// Empty for AWS.
Result<std::string> endpoint_of(const Variables& variables, Sections& sections, Profile& profile) {
  std::string given = first_of({variables("AWS_ENDPOINT_URL_S3"), variables("AWS_ENDPOINT_URL")});
  if (!given.empty()) return given;
  const std::string services = "services " + profile["services"];
  if (!profile["services"].empty() && !sections.contains(services)) {
    return Error{Code::invalid_argument, "the profile names the section [" + services +
                                             "], which the config file of AWS lacks: add it"};
  }
  return first_of(
      {sections[services]["s3.endpoint_url"], profile["s3.endpoint_url"], profile["endpoint_url"]});
}

Result<Url> parse_endpoint(std::string text) {
  if (text.find("://") == std::string::npos) text = "https://" + text;
  while (text.ends_with('/')) text.pop_back();
  const bool has_port =
      text.find(':', std::max(text.find("://") + 3, text.rfind(']') + 1)) != text.npos;
  if (!has_port) text += text.starts_with("http:") ? ":80" : ":443";
  auto url = Url::parse(text);
  if (url && !url->is_unix() && text.find('@') == std::string::npos) return url;
  return Error{Code::invalid_argument,
               "AWS_ENDPOINT_URL must have the form https://host or http://host:port"};
}

Result<Addressing> parse_addressing(const std::string& text) {
  if (text.empty() || text == "auto") return Addressing::automatic;
  if (text == "path") return Addressing::path;
  if (text == "virtual") return Addressing::virtual_host;
  return Error{Code::invalid_argument, "the addressing style must be auto, path or virtual"};
}

}  // namespace

std::string process_variable(const char* name) {
  const char* const value = ::secure_getenv(name);
  return value == nullptr ? std::string{} : std::string{trimmed(value)};
}

Result<Settings> read_settings(const Variables& variables) {
  const std::string name =
      first_of({variables("AWS_PROFILE"), variables("AWS_DEFAULT_PROFILE"), "default"});
  const std::string home = variables("HOME") + "/.aws/";
  const std::string keys_file = variables("AWS_SHARED_CREDENTIALS_FILE");
  Sections sections;
  const auto no_config = add_file(variables("AWS_CONFIG_FILE"), home + "config", sections);
  if (!no_config) return no_config.error();
  const auto no_keys = add_file(keys_file, home + "credentials", sections);
  if (!no_keys) return no_keys.error();
  Profile& profile = sections[name];

  Settings settings{{variables("AWS_ACCESS_KEY_ID"), variables("AWS_SECRET_ACCESS_KEY"),
                     variables("AWS_SESSION_TOKEN")},
                    first_of({variables("AWS_REGION"), variables("AWS_DEFAULT_REGION"),
                              profile["region"], "us-east-1"})};
  Credentials& keys = settings.credentials;
  if (keys.id.empty() && keys.secret.empty()) {
    keys = {profile["aws_access_key_id"], profile["aws_secret_access_key"],
            profile["aws_session_token"]};
  }
  if (keys.id.empty() || keys.secret.empty()) {
    const std::string cause = first_of({*no_keys, *no_config});
    return Error{Code::unauthenticated,
                 "there are no keys for the store" + (cause.empty() ? "" : " (" + cause + ")") +
                     ": set AWS_ACCESS_KEY_ID and "
                     "AWS_SECRET_ACCESS_KEY, or put them under [" +
                     name + "] in " + first_of({keys_file, home + "credentials"})};
  }
  const auto endpoint = endpoint_of(variables, sections, profile);
  if (!endpoint) return endpoint.error();
  if (!endpoint->empty()) {
    const auto url = parse_endpoint(*endpoint);
    if (!url) return url.error();
    settings.endpoint = *url;
  }
  const auto addressing =
      parse_addressing(first_of({variables("AWS_S3_ADDRESSING_STYLE"),
                                 profile["s3.addressing_style"], profile["addressing_style"]}));
  if (!addressing) return addressing.error();
  settings.addressing = *addressing;
  settings.ca_file = first_of({variables("AWS_CA_BUNDLE"), profile["ca_bundle"]});
  return settings;
}

Result<Address> address_of(const Settings& settings, const std::string& bucket) {
  const char* const domain = settings.region.starts_with("cn-") ? ".com.cn" : ".com";
  auto server = settings.endpoint
                    ? Result<Url>{*settings.endpoint}
                    : Url::parse("https://s3." + settings.region + ".amazonaws" + domain + ":443");
  // A certificate for *.s3.amazonaws.com covers no bucket with a dot in its name.
  const bool is_label = bucket.find_first_of("._ABCDEFGHIJKLMNOPQRSTUVWXYZ") == std::string::npos;
  const bool is_virtual = settings.addressing == Addressing::automatic
                              ? !settings.endpoint && is_label
                              : settings.addressing == Addressing::virtual_host;
  if (server && is_virtual) {
    server = Url::parse(server->scheme() + "://" + bucket + '.' + server->host());
  }
  if (!server) return Error{Code::invalid_argument, "check AWS_REGION and AWS_ENDPOINT_URL"};
  std::string host = server->host();
  if (server->port() == (server->is_tls() ? "443" : "80")) host.resize(host.rfind(':'));
  return Address{*server, std::move(host), is_virtual ? "" : '/' + bucket};
}

}  // namespace quorate::s3
