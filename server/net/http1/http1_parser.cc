#include "server/net/http1/http1_parser.h"

#include <algorithm>
#include <limits>

#include <boost/asio/buffer.hpp>
#include <boost/beast/http/basic_parser.hpp>
#include <boost/beast/http/error.hpp>
#include <boost/version.hpp>

namespace quorate::net {
namespace http = boost::beast::http;
using boost::beast::error_code;
using boost::beast::string_view;

namespace {
// The shortest end of a chunked body. Beast aborts the process (an assertion) if it gets the first
// three of these bytes and then only one more.
constexpr std::string_view kChunkedEnd = "0\r\n\r\n";

// Memory that stays for the next request of a connection.
constexpr std::size_t kKeptHeaderBytes = 1024;

// Each read copies a head with bare line feeds again, so it must be short.
constexpr std::size_t kLenientHeadBytesMax = 8 * 1024;

// The complete lines up to the first empty one, each with CRLF at its end.
std::string head_with_crlf(std::string_view bytes) {
  std::string head;
  for (auto end = bytes.find('\n'); end != bytes.npos; end = bytes.find('\n')) {
    std::string_view line = bytes.substr(0, end);
    if (line.ends_with('\r')) line.remove_suffix(1);
    head.append(line).append("\r\n");
    if (line.empty()) break;
    bytes.remove_prefix(end + 1);
  }
  return head;
}

std::string_view std_view(string_view text) {
  return {text.data(), text.size()};
}
}  // namespace

class Http1Parser::Impl final : public http::basic_parser<true> {
 public:
  Impl(Http1Events& events, std::size_t header_bytes_max) : events_{events} {
    header_limit(static_cast<std::uint32_t>(header_bytes_max));
    body_limit(boost::none);  // the consumer of the body limits its size
    eager(true);
  }

  // True if the head is complete and the parser is between two chunks.
  [[nodiscard]] bool awaits_chunk() const {
    return is_header_done() && chunked() && chunk_rest_ == 0;
  }

  // Health probes that are shell scripts end their lines with a bare LF (RFC 9112 §2.2), which
  // Beast refuses. A proxy may disagree about where such a request ends. So the request must have
  // no body, and is the last of its connection. Returns the number of bytes consumed.
  std::size_t put_head(std::string_view bytes, error_code& error) {
    look_for_bare_lf(bytes);
    if (!has_bare_lf) {
      const std::size_t taken = put(boost::asio::buffer(bytes.data(), bytes.size()), error);
      scanned_ -= std::min(scanned_, taken);
      return taken;
    }
    const std::string head = head_with_crlf(bytes.substr(0, kLenientHeadBytesMax));
    const std::size_t taken = head.empty() ? 0 : put(boost::asio::buffer(head), error);
    if (!is_header_done() && bytes.size() >= kLenientHeadBytesMax)
      error = http::error::bad_line_ending;
    std::size_t consumed = 0;  // Beast takes whole lines
    for (const char c : std::string_view{head}.substr(0, taken)) {
      if (c == '\n') consumed = bytes.find('\n', consumed) + 1;
    }
    return consumed;
  }

  void use_memory_of(Impl& finished) {
    headers = std::move(finished.headers);
    headers.clear();
    target = std::move(finished.target);
    target.clear();
  }

  std::string method;
  std::string target;
  Headers headers;
  int version = 11;  // 10 = HTTP/1.0
  Http1Fault fault = Http1Fault::none;
  std::uint64_t body_rest = 0;
  bool has_bare_lf = false;  // in the head

 private:
  void look_for_bare_lf(std::string_view bytes) {
    while (!has_bare_lf) {
      const std::size_t end = bytes.find('\n', scanned_);
      if (end == bytes.npos) return;
      has_bare_lf = end == 0 || bytes[end - 1] != '\r';
      if (end <= scanned_ + 1) return;  // the empty line
      scanned_ = end + 1;
    }
  }

  void on_request_impl(http::verb, string_view method_text, string_view target_text,
                       int http_version, error_code&) override {
    version = http_version;
    method = std_view(method_text);
    target = std_view(target_text);
  }
  void on_response_impl(int, string_view, int, error_code&) override {}
  void on_field_impl(http::field, string_view name, string_view value, error_code&) override {
    headers.add_lowered(std_view(name), std_view(value));
  }
#if BOOST_VERSION >= 109000
  void on_trailer_field_impl(http::field, string_view, string_view, error_code&) override {}
#endif
  void on_header_impl(error_code& error) override {
    body_rest =
        chunked() ? std::numeric_limits<std::uint64_t>::max() : content_length().value_or(0);
    if (has_bare_lf && body_rest > 0) {
      error = http::error::bad_line_ending;
      return;
    }
    events_.on_head();
  }
  void on_body_init_impl(boost::optional<std::uint64_t> const&, error_code&) override {}
  std::size_t on_body_impl(string_view body, error_code&) override {
    body_rest -= body.size();
    events_.on_body(std_view(body));
    return body.size();
  }
  void on_chunk_header_impl(std::uint64_t size, string_view, error_code&) override {
    chunk_rest_ = size;
  }
  std::size_t on_chunk_body_impl(std::uint64_t, string_view body, error_code&) override {
    chunk_rest_ -= body.size();
    events_.on_body(std_view(body));
    return body.size();
  }
  void on_finish_impl(error_code&) override {
    body_rest = 0;
    events_.on_request_end();
  }

  Http1Events& events_;
  std::uint64_t chunk_rest_ = 0;  // missing bytes of the current chunk
  std::size_t scanned_ = 0;       // unconsumed bytes of the head whose lines end with CRLF
};

Http1Parser::Http1Parser(Http1Events& events, std::size_t header_bytes_max)
    : events_{events},
      header_bytes_max_{header_bytes_max},
      impl_{std::make_unique<Impl>(events, header_bytes_max)} {}

Http1Parser::~Http1Parser() = default;

std::size_t Http1Parser::put(std::string_view bytes) {
  std::size_t consumed = 0;
  while (consumed < bytes.size() && !impl_->is_done() && impl_->fault == Http1Fault::none) {
    error_code error;
    const auto rest = bytes.substr(consumed);
    if (impl_->awaits_chunk() && rest.size() < kChunkedEnd.size()) break;
    const std::size_t taken = impl_->is_header_done()
                                  ? impl_->put(boost::asio::buffer(rest.data(), rest.size()), error)
                                  : impl_->put_head(rest, error);
    consumed += taken;
    if (error == http::error::need_more) break;
    if (error == http::error::header_limit)
      impl_->fault = Http1Fault::headers_too_large;
    else if (error)
      impl_->fault = Http1Fault::malformed;
    else if (taken == 0)
      break;
  }
  return consumed;
}

Http1Fault Http1Parser::fault() const {
  return impl_->fault;
}
bool Http1Parser::is_head_done() const {
  return impl_->is_header_done();
}
bool Http1Parser::is_done() const {
  return impl_->is_done();
}
std::uint64_t Http1Parser::body_rest() const {
  return impl_->body_rest;
}
void Http1Parser::next_request() {
  auto next = std::make_unique<Impl>(events_, header_bytes_max_);
  if (impl_->headers.bytes() + impl_->target.size() <= kKeptHeaderBytes)
    next->use_memory_of(*impl_);
  impl_ = std::move(next);
}
std::string_view Http1Parser::method() const {
  return impl_->method;
}
std::string_view Http1Parser::target() const {
  return impl_->target;
}
const Headers& Http1Parser::headers() const {
  return impl_->headers;
}
bool Http1Parser::is_keep_alive() const {
  return impl_->keep_alive() && !impl_->has_bare_lf;
}
bool Http1Parser::is_http10() const {
  return impl_->version < 11;
}

}  // namespace quorate::net
