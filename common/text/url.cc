#include "common/text/url.h"

#include <algorithm>

#include <fmt/format.h>

#include "common/error_cause.h"
#include "common/text/comma_list.h"
#include "common/text/go_text.h"
#include "common/text/hex_digit.h"
#include "common/text/hidden_passwords.h"
#include "common/text/url_escape.h"

namespace quorate {
namespace {

constexpr auto kNowhere = std::string_view::npos;
// A host may have these unescaped, beside letters and digits: those of RFC 3986 section 3.2.2, and
// the quote and angle brackets.
constexpr std::string_view kPlainInHost = "-_.~!$&'()*+,;=:[]<>\"";
// A path may have these beside kPlainInPath, and still keeps its spelling.
constexpr std::string_view kToleratedInPath = "!'()*[]%";

Error bad_url(std::string message) {
  return Error{Code::invalid_argument, std::move(message)};
}

// The components of RFC 3986 section 3. All but the scheme keep their delimiters.
struct UrlParts {
  std::string scheme;  // in lower case
  std::string_view authority, path, query, fragment;
};

// Splits any text, as in appendix B of the RFC.
UrlParts split_url(std::string_view text) {
  const auto take = [&](const char* stops, std::size_t from = 0) {
    const std::string_view part = text.substr(0, text.find_first_of(stops, from));
    text.remove_prefix(part.size());
    return part;
  };
  UrlParts parts;
  if (const auto end = text.find_first_of(":/?#"); end != kNowhere && text[end] == ':') {
    parts.scheme = take(":");
    for (char& c : parts.scheme) c = c >= 'A' && c <= 'Z' ? static_cast<char>(c | 0x20) : c;
    text.remove_prefix(1);
  }
  if (text.starts_with("//")) parts.authority = take("/?#", 2);
  parts.path = take("?#");
  parts.query = take("#");
  parts.fragment = text;
  return parts;
}

// Checks "host:port" as it is written, and returns it without escapes.
Result<std::string> read_host(std::string_view host) {
  const bool is_literal = host.starts_with('[');
  const auto last = host.rfind(is_literal ? ']' : ':');
  if (is_literal && last == kNowhere) return bad_url("missing ']' in host");
  const std::string_view port = last == kNowhere ? "" : host.substr(last + (is_literal ? 1 : 0));
  if (!port.empty() && (port[0] != ':' || port.find_first_not_of("0123456789", 1) != kNowhere)) {
    return bad_url(fmt::format("invalid port {} after host", go_quoted(port)));
  }
  for (std::string_view rest = host; !rest.empty(); rest.remove_prefix(1)) {
    const std::string_view first = rest.substr(0, 1);
    // Only the bytes beyond ASCII may be escaped, and the % before an IPv6 zone (RFC 6874).
    const char byte = first == "%" ? hex_byte(rest.substr(1)).value_or(0) : rest[0];
    if (static_cast<unsigned char>(byte) >= 0x80 || byte == '%') continue;
    if (first == "%") return bad_url("invalid URL escape " + go_quoted(rest.substr(0, 3)));
    if (url_escape(first, kPlainInHost) != first) {
      return bad_url(fmt::format("invalid character {} in host name", go_quoted(first)));
    }
  }
  return url_unescape(host, PlusSign::kept);
}

// The cause of a bad `item`, if it is a slip in writing the list. The API's errors lack this
// advice.
Error with_list_advice(Error error, std::string_view item, std::string_view list) {
  if (item.empty() && list.find(',') != kNowhere) {
    return bad_url(go_quoted(list) + " has an empty item; remove the extra comma");
  }
  if (item.find('$') != kNowhere) {
    error.message += "; nothing expands a variable here, so write its value";
  } else if (item.find("://", item.find(' ')) != kNowhere) {
    error.message += "; separate the URLs with commas";
  }
  return error;
}

// A slash or a comma in a password ends the URL early, so `error` may quote a part of the password.
Error list_error(Error error, std::string_view item, std::string_view list) {
  const std::string masked = list.find("://") == kNowhere ? without_url_password(std::string{list})
                                                          : without_url_passwords(list);
  if (masked == list) return with_list_advice(std::move(error), item, list);
  if (const auto urls = parse_urls(masked); !urls) return urls.error();
  return bad_url(go_quoted(masked) + " has a special character in a password; percent-encode it");
}

}  // namespace

// Member IDs are hashes of text_, so no release may spell it differently.
Result<Url> Url::parse(std::string_view text) {
  const UrlParts parts = split_url(text);
  const std::string_view checked = text.substr(0, text.size() - parts.fragment.size());
  const auto malformed = [&](const std::string& why) {
    return bad_url(fmt::format("parse {}: {}", go_quoted(checked), why));
  };
  const auto refused = [&](ErrorCause cause, const char* why) {
    return caused_by(cause, Code::invalid_argument, go_quoted(text) + why);
  };
  if (std::ranges::any_of(checked, [](unsigned char c) { return c < ' ' || c == 0x7f; })) {
    return malformed("net/url: invalid control character in URL");
  }
  Url url;
  url.scheme_ = parts.scheme;
  if (!url.is_unix() && !url.is_tls() && url.scheme_ != "http") {
    return refused(text.empty() ? ErrorCause::url_is_empty : ErrorCause::url_lacks_scheme,
                   " does not begin with http://, https://, unix:// or unixs://; write a URL with "
                   "its scheme, as in http://HOST:PORT");
  }

  // "//", or "//user@", or nothing.
  const auto before_host = parts.authority.substr(0, parts.authority.find_last_of("/@") + 1);
  const auto host = read_host(parts.authority.substr(before_host.size()));
  if (!host) return malformed(host.error().message);
  url.host_ = *host;
  // A path without a leading slash, as in "unix:name", names no file and keeps its spelling.
  std::string spelled_path{parts.path};
  if (parts.path.starts_with('/')) {
    const auto path = url_unescape(parts.path, PlusSign::kept);
    if (!path) return malformed(path.error().message);
    url.path_ = *path;
    if (url_escape(parts.path, std::string{kPlainInPath}.append(kToleratedInPath)) != parts.path) {
      spelled_path = url_escape(*path, kPlainInPath);
    }
  }
  if (!url.is_unix() && !split_host_port(url.host_)) {
    return refused(ErrorCause::url_lacks_port,
                   " must name a host and a port; write HOST:PORT after the scheme, and an IPv6 "
                   "address in brackets");
  }
  if (!url.is_unix() && !url.path_.empty()) {
    return refused(ErrorCause::url_has_path,
                   " has a path; remove everything after the port, also a final slash");
  }
  url.text_ =
      fmt::format("{}:{}{}{}{}{}", url.scheme_, before_host, url_escape(*host, kPlainInHost),
                  spelled_path, parts.query, parts.fragment == "#" ? "" : parts.fragment);
  return url;
}

std::string_view Url::host_name() const {
  const auto parts = split_host_port(host_);
  return parts ? parts->host : std::string_view{host_};
}

std::string_view Url::port() const {
  const auto parts = split_host_port(host_);
  return parts ? parts->port : std::string_view{};
}

Result<std::vector<Url>> parse_urls(std::string_view comma_separated) {
  std::vector<Url> urls;
  for (const std::string& item : split_commas(comma_separated)) {
    auto url = Url::parse(trimmed(item));
    if (!url) return list_error(url.error(), trimmed(item), comma_separated);
    urls.push_back(std::move(*url));
  }
  std::sort(urls.begin(), urls.end());
  return urls;
}

Result<std::vector<Url>> parse_unique_urls(std::string_view comma_separated) {
  auto urls = parse_urls(comma_separated);
  if (urls) urls->erase(std::unique(urls->begin(), urls->end()), urls->end());
  return urls;
}

std::vector<std::string> url_texts(const std::vector<Url>& urls) {
  std::vector<std::string> texts;
  texts.reserve(urls.size());
  for (const Url& url : urls) texts.push_back(url.text());
  return texts;
}

Result<HostPort> split_host_port(std::string_view text) {
  const auto colon = text.rfind(':');
  HostPort parts{text.substr(0, colon), text.substr(colon + 1)};
  const bool is_literal = parts.host.starts_with('[') && parts.host.ends_with(']');
  if (is_literal) parts.host = parts.host.substr(1, parts.host.size() - 2);
  if (colon == kNowhere || parts.host.find_first_of(is_literal ? "[]" : "[]:") != kNowhere ||
      parts.port.find(']') != kNowhere) {
    return bad_url(go_quoted(text) + " is not HOST:PORT");
  }
  return parts;
}

}  // namespace quorate
