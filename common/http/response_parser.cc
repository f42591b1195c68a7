#include "common/http/response_parser.h"

#include <absl/strings/ascii.h>
#include <boost/asio/buffer.hpp>
#include <boost/beast/http/basic_parser.hpp>
#include <boost/beast/http/error.hpp>
#include <boost/version.hpp>

namespace quorate::http {

namespace beast = boost::beast;
using beast::error_code;
using beast::string_view;

namespace {

constexpr std::uint32_t kHeadBytesMax = 1024 * 1024;
// The length of the shortest end of a chunked body. Beast fails an assertion, and so ends the
// process, if it gets the first three of these bytes and then only one more.
constexpr std::size_t kChunkedEndBytes = 5;

std::string_view std_view(string_view text) {
  return {text.data(), text.size()};
}

}  // namespace

class ResponseParser::Impl final : public beast::http::basic_parser<false> {
 public:
  Impl(ResponseEvents& events, Body body) : events_{events} {
    header_limit(kHeadBytesMax);
    body_limit(boost::none);  // the consumer of the body enforces a limit
    eager(true);
    skip(body == Body::none);
  }

  // True if the head is complete and the parser is between two chunks.
  [[nodiscard]] bool awaits_chunk() const {
    return is_header_done() && chunked() && chunk_rest_ == 0;
  }
  // True for a 1xx response, such as "100 Continue". The final response follows it.
  [[nodiscard]] bool is_preliminary() const { return head_.status / 100 == 1; }

 private:
  void on_request_impl(beast::http::verb, string_view, string_view, int, error_code&) override {}
  void on_response_impl(int status, string_view, int, error_code&) override {
    head_.status = status;
  }
  void on_field_impl(beast::http::field, string_view name, string_view value,
                     error_code&) override {
    Header& header = head_.headers.emplace_back();
    header.name = std_view(name);
    absl::AsciiStrToLower(&header.name);
    header.value = std_view(value);
  }
#if BOOST_VERSION >= 109000
  void on_trailer_field_impl(beast::http::field, string_view, string_view, error_code&) override {}
#endif
  void on_header_impl(error_code&) override {
    if (!is_preliminary()) events_.on_head(head_);
  }
  void on_body_init_impl(boost::optional<std::uint64_t> const&, error_code&) override {}
  std::size_t on_body_impl(string_view body, error_code&) override {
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
    if (!is_preliminary()) events_.on_end();
  }

  ResponseEvents& events_;
  ResponseHead head_;
  std::uint64_t chunk_rest_ = 0;  // bytes still missing from the current chunk
};

ResponseParser::ResponseParser(ResponseEvents& events, Body body)
    : events_{events}, body_{body}, impl_{std::make_unique<Impl>(events, body)} {}

ResponseParser::~ResponseParser() = default;

Status ResponseParser::put(std::string_view bytes) {
  input_.append(bytes);
  return parse();
}

Status ResponseParser::parse() {
  std::size_t taken = 0;
  while (taken < input_.size() && !is_done()) {
    error_code error;
    const std::size_t rest = input_.size() - taken;
    if (impl_->awaits_chunk() && rest < kChunkedEndBytes) break;
    const std::size_t now = impl_->put(boost::asio::buffer(input_.data() + taken, rest), error);
    taken += now;
    if (impl_->is_done() && impl_->is_preliminary()) {
      impl_ = std::make_unique<Impl>(events_, body_);
      continue;
    }
    if (error == beast::http::error::need_more || (!error && now == 0)) break;
    if (error) return Error{Code::unavailable, "malformed HTTP response: " + error.message()};
  }
  input_.erase(0, taken);
  if (is_done() && !input_.empty()) {
    return Error{Code::unavailable, "malformed HTTP response: unexpected data after the response"};
  }
  return {};
}

Status ResponseParser::put_end() {
  error_code error;
  if (!is_done() && impl_->got_some()) impl_->put_eof(error);
  if (error || !is_done()) return Error{Code::unavailable, "unexpected EOF"};
  return {};
}

bool ResponseParser::is_done() const {
  return impl_->is_done() && !impl_->is_preliminary();
}

bool ResponseParser::is_keep_alive() const {
  return impl_->keep_alive();
}

}  // namespace quorate::http
