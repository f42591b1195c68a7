#include "ctl/v3/client/http_get.h"

#include <optional>

#include <fmt/format.h>

#include "common/dial/stream.h"
#include "common/grpc/endpoint.h"

namespace quorate::ctl::v3 {
namespace {

// One request on one connection. It uses HTTP/1.0, so the response ends when the connection closes.
class Request {
 public:
  Request(EventLoop& loop, const grpc::Endpoint& to, const std::string& target,
          dial::TlsContext context)
      : text_{fmt::format("GET {} HTTP/1.0\r\nHost: {}\r\nConnection: close\r\n\r\n", target,
                          to.authority)},
        stream_{loop,
                {to.host, to.port, to.path},
                {std::move(context), to.server_name, "http/1.1"},
                {.opened = [this] { stream_.write(text_); },
                 .received = [this](std::string_view bytes) { response_ += bytes; },
                 .written = [] {},
                 .ended = [this] { end_ = std::move(response_); },
                 .failed = [this](const Error& error) { end_ = error; }}} {}

  // Set when the connection has ended: all bytes that were received, or the error.
  [[nodiscard]] const std::optional<Result<std::string>>& end() const { return end_; }

 private:
  std::string text_;
  std::string response_;
  std::optional<Result<std::string>> end_;
  dial::Stream stream_;
};

Result<std::string> body_of(const std::string& response) {
  const auto status = response.substr(0, response.find("\r\n"));
  const auto head_end = response.find("\r\n\r\n");
  const bool is_good = status.starts_with("HTTP/1.") && status.find(" 200") != std::string::npos;
  if (!is_good || head_end == std::string::npos) {
    return Error{Code::unavailable, "the server answers " + status};
  }
  return response.substr(head_end + 4);
}

}  // namespace

Result<std::string> http_get(EventLoop& loop, const std::string& endpoint,
                             const std::string& target, const dial::TlsSettings& tls,
                             bool wants_tls, Deadline deadline) {
  const grpc::Endpoint parsed = grpc::parse_endpoint(endpoint);
  dial::TlsContext context;
  if (grpc::wants_tls({endpoint}, wants_tls)) {
    auto made = dial::make_tls_context(tls);
    if (!made) return made.error();
    context = std::move(*made);
  }
  const Request request{loop, parsed, target, std::move(context)};
  const auto is_over = [&] { return request.end().has_value(); };
  if (!loop.run_until(is_over, deadline.value_or(EventLoop::Instant::max()))) {
    return Error{Code::deadline_exceeded, "context deadline exceeded"};
  }
  if (!*request.end()) return request.end()->error();
  return body_of(**request.end());
}

}  // namespace quorate::ctl::v3
