#include "server/v3/plain/response.h"

#include <utility>

namespace quorate::v3::plain {

Response::Response(net::ExchangePtr exchange, const net::RequestHead& head, http::Sender sender)
    : exchange_{std::move(exchange)},
      allowed_origin_{sender == http::Sender::named_origin ? head.headers->find("origin") : ""},
      is_http2_{head.version == net::HttpVersion::http2},
      is_head_{head.method == "HEAD"} {}

void Response::add_common(net::HeaderLines& lines) const {
  lines.insert(lines.end(), http::kProtectiveHeaders.begin(), http::kProtectiveHeaders.end());
  if (allowed_origin_.empty()) return;
  lines.insert(lines.end(),
               {{"access-control-allow-origin", allowed_origin_},
                {"access-control-allow-credentials", "true"},
                {"access-control-expose-headers", "etag, quorate-revision, quorate-ttl"}});
}

void Response::send(int status, net::HeaderLines lines, std::string body) {
  if (std::exchange(is_begun_, true)) return;
  std::string length;
  if (is_head_ && is_http2_ && status != 304) {  // a session of HTTP/1.1 adds the length itself
    length = std::to_string(body.size());
    lines.push_back({"content-length", length});
  }
  add_common(lines);
  exchange_->respond(status, lines, std::move(body));
}

void Response::refuse(const Problem& problem, net::HeaderLines lines) {
  lines.push_back(kJsonType);
  if (problem.status == 401) {
    lines.push_back({"www-authenticate", R"(Basic realm="quorate", charset="UTF-8")"});
    lines.push_back({"www-authenticate", R"(Bearer realm="quorate")"});
  }
  send(problem.status, std::move(lines), json_of(problem) + "\n");
}

void Response::begin_events() {
  if (std::exchange(is_begun_, true)) return;
  // nginx holds back a response unless it gets the second line.
  net::HeaderLines lines{{"content-type", "text/event-stream"}, {"x-accel-buffering", "no"}};
  add_common(lines);
  exchange_->begin(200, lines);
}

void Response::begin_snapshot(std::uint64_t bytes) {
  if (std::exchange(is_begun_, true)) return;
  const std::string length = std::to_string(bytes);
  net::HeaderLines lines{{"content-type", "application/octet-stream"},
                         {"content-length", length},
                         {"content-disposition", R"(attachment; filename="snapshot.db")"},
                         {"accept-ranges", "none"}};
  add_common(lines);
  exchange_->begin(200, lines);
}

}  // namespace quorate::v3::plain
