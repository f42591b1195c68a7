#include "ctl/v3/client/http_get.h"

#include <fmt/format.h>

#include "common/grpc/endpoint.h"

namespace quorate::ctl::v3 {
namespace {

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

// The request uses HTTP/1.0, so the response ends when the connection closes.
HttpGet::HttpGet(EventLoop& loop, const std::string& endpoint, const std::string& target,
                 const dial::TlsSettings& tls, bool wants_tls, dial::TlsHooks hooks) {
  const grpc::Endpoint to = grpc::parse_endpoint(endpoint);
  dial::TlsContext context;
  if (grpc::wants_tls({endpoint}, wants_tls)) {
    auto made = dial::make_tls_context(tls);
    if (!made) {
      body_ = made.error();
      return;
    }
    context = std::move(*made);
  }
  request_ =
      fmt::format("GET {} HTTP/1.0\r\nHost: {}\r\nConnection: close\r\n\r\n", target, to.authority);
  stream_.emplace(
      loop, dial::Destination{to.host, to.port, to.path},
      dial::StreamOptions{std::move(context), to.server_name, "http/1.1", std::move(hooks)},
      dial::Stream::Events{.opened = [this] { stream_->write(request_); },
                           .received = [this](std::string_view bytes) { response_ += bytes; },
                           .written = [] {},
                           .ended = [this] { body_ = body_of(response_); },
                           .failed = [this](const Error& error) { body_ = error; }});
}

Result<std::string> http_get(EventLoop& loop, const std::string& endpoint,
                             const std::string& target, const dial::TlsSettings& tls,
                             bool wants_tls, Deadline deadline) {
  const HttpGet request{loop, endpoint, target, tls, wants_tls};
  const auto is_over = [&] { return request.body().has_value(); };
  if (!loop.run_until(is_over, deadline.value_or(EventLoop::Instant::max()))) {
    return Error{Code::deadline_exceeded, "context deadline exceeded"};
  }
  return *request.body();
}

}  // namespace quorate::ctl::v3
