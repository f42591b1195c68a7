#include "tests/support/peers/http_client.h"

#include <array>
#include <optional>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/http.hpp>

#include "common/ensure.h"
#include "common/json/base64.h"

namespace quorate::test {

namespace asio = boost::asio;
namespace beast = boost::beast;
namespace http = boost::beast::http;

struct HttpClient::State {
  std::string endpoint;
  std::string authorization{};
  asio::io_context context{1};
  asio::ip::tcp::socket socket{context};
  beast::flat_buffer buffer{};
  std::optional<http::response_parser<http::buffer_body>> stream{};
  std::string lines{};

  void send(std::string_view method, std::string_view target, std::string_view form) {
    if (!socket.is_open()) {
      const auto colon = endpoint.find(':');
      const auto port = static_cast<std::uint16_t>(std::stoi(endpoint.substr(colon + 1)));
      socket.connect({asio::ip::make_address(endpoint.substr(0, colon)), port});
      socket.set_option(asio::ip::tcp::no_delay{true});
    }
    http::request<http::string_body> request;
    request.version(11);
    request.method_string({method.data(), method.size()});
    request.target({target.data(), target.size()});
    request.set(http::field::host, endpoint);
    if (!authorization.empty()) request.set(http::field::authorization, authorization);
    request.body() = form;
    if (!form.empty()) request.set(http::field::content_type, "application/x-www-form-urlencoded");
    request.prepare_payload();
    http::write(socket, request);
  }
};

HttpClient::HttpClient(std::string endpoint) : state_{std::make_unique<State>()} {
  state_->endpoint = std::move(endpoint);
}
HttpClient::~HttpClient() = default;
HttpClient::HttpClient(HttpClient&&) noexcept = default;

HttpResponse HttpClient::ask(std::string_view method, std::string_view target,
                             std::string_view form) {
  state_->send(method, target, form);
  http::response_parser<http::string_body> parser;
  parser.body_limit(boost::none);
  parser.skip(method == "HEAD");
  http::read(state_->socket, state_->buffer, parser);
  const auto& response = parser.get();
  if (!response.keep_alive()) state_->socket.close();
  return {static_cast<int>(response.result_int()), response.body(),
          std::string{response["X-Etcd-Index"]}};
}

void HttpClient::log_in(std::string_view name, std::string_view password) {
  state_->authorization = "Basic ";
  json::append_base64(std::string{name}.append(":").append(password), state_->authorization);
}

void HttpClient::open_stream(std::string_view target) {
  state_->send("GET", target, {});
  state_->stream.emplace().body_limit(boost::none);
  http::read_header(state_->socket, state_->buffer, *state_->stream);
  ENSURE(state_->stream->get().result() == http::status::ok);
}

std::string HttpClient::next_line() {
  auto& parser = state_->stream.value();
  std::string& lines = state_->lines;
  std::size_t end = 0;
  while ((end = lines.find('\n')) == std::string::npos) {
    if (parser.is_done()) return {};
    std::array<char, 4096> chunk;
    parser.get().body() = {chunk.data(), chunk.size(), true};
    beast::error_code error;
    http::read_some(state_->socket, state_->buffer, parser, error);
    ENSURE(!error || error == http::error::need_buffer);
    lines.append(chunk.data(), chunk.size() - parser.get().body().size);
  }
  const std::string line = lines.substr(0, end);
  lines.erase(0, end + 1);
  return line;
}

std::string percent_encoded(std::string_view text) {
  static constexpr std::string_view kPlain =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-._~";
  static constexpr std::string_view kDigits = "0123456789ABCDEF";
  std::string out;
  for (const char c : text) {
    if (kPlain.find(c) != std::string_view::npos) {
      out += c;
    } else {
      const auto byte = static_cast<unsigned char>(c);
      out.append("%").append(1, kDigits[byte >> 4]).append(1, kDigits[byte & 15]);
    }
  }
  return out;
}

}  // namespace quorate::test
