#include "common/s3/settings.h"

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <initializer_list>
#include <map>
#include <sstream>
#include <strings.h>

#include <absl/strings/ascii.h>

#include "common/fs/text_file.h"
#include "common/http/proxy.h"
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
    absl::AsciiStrToLower(&key);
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

// The variables and the files.
struct Sources {
  const Variables& variables;
  Sections& sections;
  Profile& profile;
};

// Empty for AWS. `service` is its name in the files.
Result<std::string> given_endpoint(const Sources& from, const char* variable,
                                   const std::string& service) {
  std::string given = first_of({from.variables(variable), from.variables("AWS_ENDPOINT_URL")});
  if (!given.empty()) return given;
  const std::string services = "services " + from.profile["services"];
  if (!from.profile["services"].empty() && !from.sections.contains(services)) {
    return Error{Code::invalid_argument,
                 "the profile names the section [" + services +
                     "], which is missing from the AWS config file: add it"};
  }
  const std::string key = service + ".endpoint_url";
  return first_of({from.sections[services][key], from.profile[key], from.profile["endpoint_url"]});
}

// AWS's SDKs refuse a variant beside any given endpoint. One that has the variant in its name does
// what was asked for.
Result<std::string> endpoint_of(const Sources& from, const char* variable,
                                const std::string& service, const Variant& variant) {
  auto given = given_endpoint(from, variable, service);
  if (!given || given->empty()) return given;
  const auto has = [&](const char* part) { return given->find(part) != std::string::npos; };
  const bool lacks_fips = variant.is_fips && !has("fips");
  const bool lacks_dual_stack = variant.is_dual_stack && !has("dualstack") && !has(".api.aws");
  if (!lacks_fips && !lacks_dual_stack) return given;
  return Error{Code::invalid_argument,
               std::string{lacks_fips ? "AWS_USE_FIPS_ENDPOINT" : "AWS_USE_DUALSTACK_ENDPOINT"} +
                   " cannot be combined with a custom endpoint: set it to false, or remove the "
                   "endpoint"};
}

Result<bool> read_switch(const Sources& from, const char* variable, const std::string& key) {
  const std::string text =
      first_of({from.variables(variable), from.profile[key], from.profile["s3." + key], "false"});
  if (::strcasecmp(text.c_str(), "true") == 0) return true;
  if (::strcasecmp(text.c_str(), "false") == 0) return false;
  return Error{Code::invalid_argument,
               std::string{variable} + " and " + key + " must be true or false"};
}

Result<Variant> read_variant(const Sources& from) {
  const auto fips = read_switch(from, "AWS_USE_FIPS_ENDPOINT", "use_fips_endpoint");
  if (!fips) return fips.error();
  const auto dual_stack = read_switch(from, "AWS_USE_DUALSTACK_ENDPOINT", "use_dualstack_endpoint");
  if (!dual_stack) return dual_stack.error();
  return Variant{*fips, *dual_stack};
}

struct Partition {
  const char* domain;
  const char* dual_stack_domain;  // not for S3, which keeps its domain
};

Partition partition_of(const std::string& region) {
  if (region.starts_with("cn-")) return {".amazonaws.com.cn", ".api.amazonwebservices.com.cn"};
  if (region.starts_with("eusc-")) return {".amazonaws.eu", ".api.amazonwebservices.eu"};
  return {".amazonaws.com", ".api.aws"};
}

// Follows the endpoint rules of AWS's SDKs. In GovCloud, the usual STS endpoint is the FIPS one.
std::string aws_endpoint(const std::string& service, const Settings& settings) {
  const auto [is_fips, is_dual_stack] = settings.variant;
  const std::string& region = settings.region;
  const Partition partition = partition_of(region);
  const bool is_sts = service == "sts";
  const bool is_always_fips = is_sts && !is_dual_stack && region.starts_with("us-gov-");
  const std::string name = "https://" + service + (is_fips && !is_always_fips ? "-fips." : ".");
  if (is_sts && is_dual_stack) return name + region + partition.dual_stack_domain;
  return name + (is_dual_stack ? "dualstack." : "") + region + partition.domain;
}

Result<Url> parse_endpoint(std::string text, const std::string& variable) {
  if (text.find("://") == std::string::npos) text = "https://" + text;
  while (text.ends_with('/')) text.pop_back();
  const bool has_port =
      text.find(':', std::max(text.find("://") + 3, text.rfind(']') + 1)) != text.npos;
  if (!has_port) text += text.starts_with("http:") ? ":80" : ":443";
  auto url = Url::parse(text);
  if (url && !url->is_unix() && text.find('@') == std::string::npos) return url;
  return Error{Code::invalid_argument,
               variable + " must have the form https://host or http://host:port"};
}

Result<Addressing> parse_addressing(const std::string& text) {
  if (text.empty() || text == "auto") return Addressing::automatic;
  if (text == "path") return Addressing::path;
  if (text == "virtual") return Addressing::virtual_host;
  return Error{Code::invalid_argument, "the addressing style must be auto, path or virtual"};
}

// "AES256", "aws:kms" or "aws:kms=KEY"
Result<Fields> parse_encryption(const std::string& text) {
  if (text.empty()) return Fields{};
  const std::string method = text.substr(0, text.find('='));
  Fields headers{{"x-amz-server-side-encryption", method}};
  const bool is_kms = method == "aws:kms" || method == "aws:kms:dsse";
  if (method == text && (is_kms || method == "AES256")) return headers;
  const auto is_visible = [](char c) { return c > ' ' && c <= '~'; };
  if (is_kms && text.size() > method.size() + 1 && std::ranges::all_of(text, is_visible)) {
    headers["x-amz-server-side-encryption-aws-kms-key-id"] = text.substr(method.size() + 1);
    return headers;
  }
  return Error{Code::invalid_argument,
               "AWS_S3_SSE must be AES256, aws:kms or aws:kms:dsse; a KMS key follows as in "
               "aws:kms=KEY"};
}

Status use_web_identity(const Sources& from, Settings& settings) {
  const auto setting = [&](const char* variable, const char* key) {
    return first_of({from.variables(variable), from.profile[key]});
  };
  const std::string role = setting("AWS_ROLE_ARN", "role_arn");
  if (role.empty()) {
    return Error{Code::unauthenticated, "a web identity token needs a role: set AWS_ROLE_ARN"};
  }
  const auto endpoint = endpoint_of(from, "AWS_ENDPOINT_URL_STS", "sts", settings.variant);
  if (!endpoint) return endpoint.error();
  const std::string url = first_of({*endpoint, aws_endpoint("sts", settings)});
  const auto address =
      http::parse_web_address(url.find("://") == url.npos ? "https://" + url : url);
  if (!address || url.find('@') != url.npos) {
    return Error{Code::invalid_argument,
                 "the STS endpoint is malformed: check AWS_ENDPOINT_URL_STS and AWS_REGION"};
  }
  settings.issuer = Issuer{
      .address = *address,
      .token_file = setting("AWS_WEB_IDENTITY_TOKEN_FILE", "web_identity_token_file"),
      .role = role,
      .session_name = first_of({setting("AWS_ROLE_SESSION_NAME", "role_session_name"), "quorate"})};
  return {};
}

// As in AWS's SDKs, plain HTTP may carry the token only to this machine, or to the agent of ECS or
// EKS.
Status use_container(const Sources& from, Settings& settings) {
  const auto address =
      http::parse_web_address(from.variables("AWS_CONTAINER_CREDENTIALS_FULL_URI"));
  const std::string_view host = address ? address->origin.host_name() : std::string_view{};
  const bool is_agent =
      host == "169.254.170.2" || host == "169.254.170.23" || host == "fd00:ec2::23";
  if (!address || !(address->origin.is_tls() || is_agent || http::is_loopback(address->origin))) {
    return Error{Code::invalid_argument,
                 "AWS_CONTAINER_CREDENTIALS_FULL_URI must be an https URL, or an http URL of a "
                 "loopback address or of the ECS or EKS agent"};
  }
  settings.issuer = Issuer{*address, from.variables("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE"),
                           from.variables("AWS_CONTAINER_AUTHORIZATION_TOKEN")};
  return {};
}

// Takes the first source that is set. A source that is incomplete or unsupported is an error,
// because the next one would be another identity. Unlike in AWS's SDKs, a profile's keys come
// before the variables of web identity: EKS sets those by itself, and earlier releases used the
// keys.
Status choose_credentials(const Sources& from, const Error& no_keys, Settings& settings) {
  const auto has = [&](const char* variable) { return !from.variables(variable).empty(); };
  const auto use_keys = [&](Credentials keys) -> Status {
    if (keys.id.empty() || keys.secret.empty()) return no_keys;
    settings.credentials = std::move(keys);
    return {};
  };
  if (has("AWS_ACCESS_KEY_ID") || has("AWS_SECRET_ACCESS_KEY")) {
    return use_keys({from.variables("AWS_ACCESS_KEY_ID"), from.variables("AWS_SECRET_ACCESS_KEY"),
                     from.variables("AWS_SESSION_TOKEN")});
  }
  Profile& profile = from.profile;
  if (!profile["aws_access_key_id"].empty() || !profile["aws_secret_access_key"].empty()) {
    return use_keys({profile["aws_access_key_id"], profile["aws_secret_access_key"],
                     profile["aws_session_token"]});
  }
  if (has("AWS_WEB_IDENTITY_TOKEN_FILE") || !profile["web_identity_token_file"].empty()) {
    return use_web_identity(from, settings);
  }
  for (const char* const key : {"role_arn", "credential_process", "sso_session", "sso_start_url"}) {
    if (profile[key].empty()) continue;
    return Error{no_keys.code, no_keys.message + ". The profile's " + key + " is not supported"};
  }
  if (has("AWS_CONTAINER_CREDENTIALS_FULL_URI")) return use_container(from, settings);
  if (!has("AWS_ROLE_ARN")) return no_keys;
  return Error{no_keys.code, no_keys.message + ". AWS_ROLE_ARN needs AWS_WEB_IDENTITY_TOKEN_FILE"};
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
  const Sources from{variables, sections, profile};

  Settings settings{{},
                    first_of({variables("AWS_REGION"), variables("AWS_DEFAULT_REGION"),
                              profile["region"], "us-east-1"})};
  const auto variant = read_variant(from);
  if (!variant) return variant.error();
  settings.variant = *variant;
  const std::string cause = first_of({*no_keys, *no_config});
  const Error missing{Code::unauthenticated,
                      "no access keys were found for the object storage" +
                          (cause.empty() ? "" : " (" + cause + ")") +
                          ": set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, put them under [" +
                          name + "] in " + first_of({keys_file, home + "credentials"}) +
                          ", or use web identity or container credentials"};
  if (const Status chosen = choose_credentials(from, missing, settings); !chosen) {
    return chosen.error();
  }
  static constexpr const char* kOwnEndpoint = "AWS_ENDPOINT_URL_S3";
  if (!variables(kOwnEndpoint).empty()) settings.endpoint_variable = kOwnEndpoint;
  const auto endpoint = endpoint_of(from, kOwnEndpoint, "s3", settings.variant);
  if (!endpoint) return endpoint.error();
  if (!endpoint->empty()) {
    const auto url = parse_endpoint(*endpoint, settings.endpoint_variable);
    if (!url) return url.error();
    settings.endpoint = *url;
  }
  const auto addressing =
      parse_addressing(first_of({variables("AWS_S3_ADDRESSING_STYLE"),
                                 profile["s3.addressing_style"], profile["addressing_style"]}));
  if (!addressing) return addressing.error();
  settings.addressing = *addressing;
  settings.ca_file = first_of({variables("AWS_CA_BUNDLE"), profile["ca_bundle"]});
  const auto encryption =
      parse_encryption(first_of({variables("AWS_S3_SSE"), profile["s3.sse"], profile["sse"]}));
  if (!encryption) return encryption.error();
  settings.encryption = *encryption;
  return settings;
}

Result<Address> address_of(const Settings& settings, const std::string& bucket) {
  if (!settings.endpoint && settings.variant.is_fips && settings.region.starts_with("cn-")) {
    return Error{Code::invalid_argument,
                 "S3 has no FIPS endpoints in China: set AWS_USE_FIPS_ENDPOINT to false"};
  }
  auto server = settings.endpoint ? Result<Url>{*settings.endpoint}
                                  : Url::parse(aws_endpoint("s3", settings) + ":443");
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
