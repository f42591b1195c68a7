// HTTP/1.1 to a server on this machine, one request after the other over one connection.
#pragma once

#include <memory>
#include <string>
#include <string_view>

namespace quorate::test {

struct HttpResponse {
  int status = 0;
  std::string body{};
  std::string etcd_index{};  // X-Etcd-Index, if there is one
};

class HttpClient {
 public:
  explicit HttpClient(std::string endpoint);  // "127.0.0.1:PORT"
  ~HttpClient();
  HttpClient(HttpClient&&) noexcept;

  // `form` is sent as application/x-www-form-urlencoded; without one there is no body. Requires:
  // the server responds.
  HttpResponse ask(std::string_view method, std::string_view target, std::string_view form = {});

  void log_in(std::string_view name, std::string_view password);  // Basic auth for later requests

  // Sends a GET whose response is a stream of lines. Returns when the headers have arrived.
  void open_stream(std::string_view target);
  // The next line, without its newline. Empty when the response has ended.
  std::string next_line();

 private:
  struct State;
  std::unique_ptr<State> state_;
};

// Encodes `text` for a query, a form, or one segment of a path.
[[nodiscard]] std::string percent_encoded(std::string_view text);

}  // namespace quorate::test
