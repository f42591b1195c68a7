#include "server/http/sender.h"

#include <algorithm>
#include <arpa/inet.h>
#include <string>
#include <utility>

#include <boost/algorithm/string/predicate.hpp>

#include "common/text/comma_list.h"
#include "common/text/go_text.h"
#include "common/text/shell_word.h"
#include "common/text/url.h"
#include "server/http/forwarding_exchange.h"

namespace quorate::http {
namespace {

// A browser sends Sec-Fetch-Site only over TLS and to localhost. It sends Origin with a WebSocket
// handshake, with every method but GET and HEAD, and with every cross-origin request whose response
// the page could read. The User-Agent of every browser contains "Gecko", but Firefox lets a page
// replace it in fetch(). A page can change Accept-Language too, but cannot remove it.
bool is_from_browser(const net::RequestHead& head) {
  const net::Headers& headers = *head.headers;
  if (headers.has("sec-fetch-site")) return true;
  const bool has_origin = headers.has("origin");
  const bool has_language = headers.has("accept-language");
  const bool is_gecko = headers.find("user-agent").find("Gecko") != std::string_view::npos;
  // Many WebSocket libraries make up an Origin. A page has no say in the headers of a handshake.
  if (headers.has("sec-websocket-key")) return has_origin && (is_gecko || has_language);
  if (has_origin) return true;
  // Node's fetch() sends Accept-Language, but also this, which a browser never sends alone.
  if (headers.has("sec-fetch-mode")) return false;
  return is_gecko || (has_language && (head.method == "GET" || head.method == "HEAD"));
}

// A proxy may have ended TLS, so a request without TLS may come from a page with either scheme.
bool is_origin_of_host(std::string_view origin, const net::RequestHead& head) {
  const bool is_https = head.peer->is_tls || origin.starts_with("https:");
  return is_same_origin((is_https ? "https://" : "http://") + std::string{head.authority}, origin);
}

// A site can point its own name at this server (DNS rebinding). Its pages then have the server's
// origin. With TLS, the browser would reject the server's certificate for that name. That holds for
// a proxy's TLS too: a page from an https origin can make no request without TLS.
bool may_be_rebound(const net::RequestHead& head, const Policy& policy) {
  if (head.peer->is_tls || head.headers->find("origin").starts_with("https:")) return false;
  const std::string host{host_of(head.authority)};
  if (host == "localhost" || policy.names_host(host)) return false;
  in6_addr address{};
  return inet_pton(AF_INET, host.c_str(), &address) != 1 &&
         inet_pton(AF_INET6, host.c_str(), &address) != 1;
}

// The flag's value for a shell. A JSON log or error would escape double quotes.
std::string with_item(std::vector<std::string> list, std::string_view item) {
  list.emplace_back(item);
  const std::string value = join_commas(list);
  std::string word = shell_word(value);
  return word == '"' + value + '"' && value.find('\'') == value.npos ? "'" + value + "'" : word;
}

std::string advice_for_host(std::string_view authority, const Policy& policy) {
  return "without TLS, a browser may use this server only at an IP address, at localhost, or at a "
         "known host name; to add this name, start the server with --host-whitelist " +
         with_item(policy.hosts.empty() ? Policy{}.hosts : policy.hosts, host_of(authority));
}

// A browser leaves out the default port, which --cors needs. A link, an image, a file or an
// extension has no origin that --cors could name.
std::string advice_for_origin(std::string_view origin, const Policy& policy) {
  std::string message =
      "a page from another site may use this server only if --cors names its origin";
  std::string url{origin};
  if (!Url::parse(url)) url += origin.starts_with("https:") ? ":443" : ":80";
  if (!Url::parse(url)) return message;
  return message + "; if you trust this page, start the server with --cors " +
         with_item(policy.allows_all_origins() ? Policy{}.origins : policy.origins, url);
}

class ProtectedExchange final : public ForwardingExchange {
 public:
  using ForwardingExchange::ForwardingExchange;

  void respond(int status, const net::HeaderLines& headers, std::string body) override {
    ForwardingExchange::respond(status, extended(headers), std::move(body));
  }
  void begin(int status, const net::HeaderLines& headers) override {
    ForwardingExchange::begin(status, extended(headers));
  }

 private:
  [[nodiscard]] static net::HeaderLines extended(net::HeaderLines lines) {
    for (const net::HeaderLine& line : kProtectiveHeaders) {
      const auto is_same = [&](const net::HeaderLine& own) {
        return boost::iequals(own.name, line.name);
      };
      if (std::ranges::none_of(lines, is_same)) lines.push_back(line);
    }
    return lines;
  }
};

}  // namespace

// One request of another site passes as Sender::browser: the GET of an image, a script or a frame
// over plain HTTP. It changes nothing, and kProtectiveHeaders keep the result from the page.
Sender sender_of(const net::RequestHead& head, const Policy& policy) {
  if (!is_from_browser(head)) return Sender::program;
  const net::Headers& headers = *head.headers;
  const std::string_view origin = headers.find("origin");
  if (policy.names_origin(origin)) return Sender::named_origin;
  const std::string_view site = headers.find("sec-fetch-site");
  if (site == "same-origin" || site == "none") return Sender::browser;
  if (!site.empty()) return Sender::other_site;
  if (headers.has("origin") && !is_origin_of_host(origin, head)) return Sender::other_site;
  return may_be_rebound(head, policy) ? Sender::unknown_host : Sender::browser;
}

std::string report_refusal(const net::RequestHead& head, Sender sender, const Policy& policy,
                           std::string_view reason) {
  constexpr std::size_t kNameBytesMax = 300;  // a host name has at most 253
  constexpr std::chrono::seconds kLogInterval{10};
  const std::string_view host = head.authority.substr(0, kNameBytesMax);
  const std::string_view origin = head.headers->find("origin").substr(0, kNameBytesMax);
  std::string message{reason};
  if (message.empty()) {
    message = sender == Sender::unknown_host ? advice_for_host(host, policy)
                                             : advice_for_origin(origin, policy);
  }
  message += " (the request has the host " + go_quoted(host) + " and " +
             (origin.empty() ? "no origin" : "the origin " + go_quoted(origin)) + ")";
  if (const auto now = std::chrono::steady_clock::now(); now >= policy.quiet_until) {
    policy.quiet_until = now + kLogInterval;
    policy.log.warn("refused a browser", {{"remote-addr", head.peer->address}, {"error", message}});
  }
  return message;
}

net::ExchangePtr with_protective_headers(net::ExchangePtr exchange) {
  return new ProtectedExchange{std::move(exchange)};
}

}  // namespace quorate::http
