#include "server/http/policy.h"

#include <algorithm>
#include <utility>

namespace quorate::http {
namespace {

bool contains(const std::vector<std::string>& list, std::string_view value) {
  return std::find(list.begin(), list.end(), value) != list.end();
}

class CorsExchange final : public net::Exchange {
 public:
  CorsExchange(net::ExchangePtr exchange, std::string_view origin)
      : exchange_{std::move(exchange)}, origin_{origin} {}

  void respond(int status, const net::HeaderLines& headers, std::string body) override {
    exchange_->respond(status, extended(headers), std::move(body));
  }
  void begin(int status, const net::HeaderLines& headers) override {
    exchange_->begin(status, extended(headers));
  }
  void write(std::string chunk) override { exchange_->write(std::move(chunk)); }
  void finish(const net::HeaderLines& trailers) override { exchange_->finish(trailers); }
  void reset(net::ResetCode code) override { exchange_->reset(code); }
  void take_over() override { exchange_->take_over(); }
  void limit_body_time() override { exchange_->limit_body_time(); }
  void response_may_last() override { exchange_->response_may_last(); }
  void hold_body(bool is_held) override { exchange_->hold_body(is_held); }
  [[nodiscard]] std::size_t unsent_bytes() const override { return exchange_->unsent_bytes(); }
  [[nodiscard]] bool is_open() const override { return exchange_->is_open(); }
  [[nodiscard]] net::TimerWheel& timers() override { return exchange_->timers(); }

 private:
  [[nodiscard]] net::HeaderLines extended(const net::HeaderLines& headers) const {
    net::HeaderLines lines;
    lines.reserve(3 + headers.size());
    lines.push_back({"Access-Control-Allow-Headers", "accept, content-type, authorization"});
    lines.push_back({"Access-Control-Allow-Methods", "POST, GET, OPTIONS, PUT, DELETE"});
    lines.push_back({"Access-Control-Allow-Origin", origin_});
    lines.insert(lines.end(), headers.begin(), headers.end());
    return lines;
  }

  net::ExchangePtr exchange_;
  std::string origin_;
};

}  // namespace

std::string_view host_of(std::string_view authority) {
  if (!authority.empty() && authority.front() == '[') {
    return authority.substr(1, authority.find(']') - 1);
  }
  return authority.substr(0, authority.find(':'));
}

std::string_view Policy::allowed_origin(std::string_view origin) const {
  if (contains(origins, "*")) return "*";
  return !origin.empty() && contains(origins, origin) ? origin : std::string_view{};
}

bool Policy::accepts_host(std::string_view authority) const {
  return hosts.empty() || contains(hosts, "*") || contains(hosts, host_of(authority));
}

net::ExchangePtr with_cors(net::ExchangePtr exchange, std::string_view origin) {
  if (origin.empty()) return exchange;
  return new CorsExchange{std::move(exchange), origin};
}

}  // namespace quorate::http
