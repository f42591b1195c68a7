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

  // `form` is sent as application/x-www-form-urlencoded; without one there is no body.
  // Requires: the server answers.
  HttpResponse ask(std::string_view method, std::string_view target, std::string_view form = {});

  void log_in(std::string_view name, std::string_view password);  // Basic, from now on

  // A request whose answer comes line by line, with no end: returns when its head is there.
  void open_stream(std::string_view target);
  // The next line, without its end; nothing when the answer has ended.
  std::string next_line();

 private:
  struct State;
  std::unique_ptr<State> state_;
};

// What stands for `text` in a query, a form, or as one part of a path.
[[nodiscard]] std::string percent_encoded(std::string_view text);

}  // namespace quorate::test
