#include "server/peer/base/addresses.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "common/text/dialed_url.h"

namespace quorate::peer {

Addresses::Addresses(const Context& context, const std::vector<std::string>& urls)
    : context_{context} {
  set(urls);
}

void Addresses::set(const std::vector<std::string>& urls) {
  if (urls == urls_) return;
  urls_ = urls;
  clients_.clear();
  picked_ = 0;
  failed_dials_ = 0;
  refusing_.clear();
  for (const std::string& text : urls) {
    const auto url = Url::parse(text);
    if (!url) continue;
    const http::ClientOptions options{.tls = context_.options.tls,
                                      .tls_hooks = context_.options.tls_hooks,
                                      .connect_timeout = context_.options.dial_timeout};
    clients_.push_back(std::make_shared<http::Client>(context_.loop, dialed_url(*url), options));
  }
}

std::shared_ptr<http::Client> Addresses::pick() const {
  return clients_.empty() ? nullptr : clients_[picked_];
}

void Addresses::failed(const std::shared_ptr<http::Client>& picked) {
  if (picked == pick() && !clients_.empty()) picked_ = (picked_ + 1) % clients_.size();
}

void Addresses::dialed(const std::shared_ptr<http::Client>& picked, bool is_refused) {
  const auto found = std::ranges::find(clients_, picked);
  if (found == clients_.end()) return;  // the URLs have changed
  const auto position = static_cast<std::size_t>(found - clients_.begin());
  if (is_refused) {
    refusing_.insert(position);
  } else {
    refusing_.erase(position);
  }
}

void Addresses::request_ended(const std::shared_ptr<http::Client>& picked,
                              const Result<http::Response>& response) {
  if (picked != pick()) return;
  if (response) {
    failed_dials_ = 0;
    return;
  }
  // A slow response or a broken connection says nothing about the address.
  const ConnectFailure why = response.error().connect_failure;
  if (why == ConnectFailure::none || why == ConnectFailure::closed || why == ConnectFailure::read) {
    return;
  }
  ++failed_dials_;
  failed(picked);
}

// The other connections may still lead to the machine that has rejected the earlier attempts.
void Addresses::stream_opened() {
  failed_dials_ = 0;
  refusing_.clear();
  if (std::exchange(dropped_at_, std::nullopt)) drop_connections();
}

// A rejection does not tell which machine has sent it. A new member rejects all streams until it
// has its snapshot, and a new connection for each attempt would cost twenty TLS handshakes a
// second. But after pods have swapped addresses, a stale DNS record leads to the wrong machine, and
// only a new connection looks the name up again. So keep the connections, but only for a while.
void Addresses::rejected() {
  const auto now = std::chrono::steady_clock::now();
  if (dropped_at_ && now - *dropped_at_ < context_.options.reconnect_interval) return;
  dropped_at_ = now;
  drop_connections();
}

void Addresses::drop_connections() {
  for (const auto& client : clients_) client->drop_connections();
}

bool Addresses::do_all_refuse() const {
  return !clients_.empty() && refusing_.size() == clients_.size();
}

}  // namespace quorate::peer
