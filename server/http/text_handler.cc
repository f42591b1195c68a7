#include "server/http/text_handler.h"

#include <utility>

namespace quorate::http {
namespace {

class TextHandler final : public net::Responder {
 public:
  TextHandler(net::ExchangePtr exchange, int status, net::HeaderLines lines, std::string body,
              OwnLine own)
      : exchange_{std::move(exchange)},
        status_{status},
        lines_{std::move(lines)},
        own_{std::move(own)},
        body_{std::move(body)} {
    if (!own_.name.empty()) lines_.push_back({own_.name, own_.value});
    exchange_->limit_body_time();
  }

  void on_body(std::string_view /*bytes*/) override {}
  void on_end() override { exchange_->respond(status_, lines_, std::move(body_)); }
  void on_cancelled() override {}

 private:
  net::ExchangePtr exchange_;
  int status_;
  net::HeaderLines lines_;
  OwnLine own_;
  std::string body_;
};

}  // namespace

net::ResponderPtr open_handler(net::ExchangePtr exchange, int status, net::HeaderLines lines,
                               std::string body, OwnLine own) {
  return new TextHandler{std::move(exchange), status, std::move(lines), std::move(body),
                         std::move(own)};
}

net::ResponderPtr open_text_handler(net::ExchangePtr exchange, int status, std::string text) {
  return open_handler(std::move(exchange), status, {kPlainText, kNoSniff}, std::move(text));
}

net::ResponderPtr open_wrong_method(net::ExchangePtr exchange, std::string_view allowed) {
  return open_handler(std::move(exchange), 405, {kPlainText, kNoSniff, {"allow", allowed}},
                      "Method Not Allowed\n");
}

}  // namespace quorate::http
