// A connection that is nothing but its part of an account.
#pragma once

#include <deque>
#include <memory>

#include "server/net/account.h"

namespace quorate::test {

struct HoldingClient {
  explicit HoldingClient(
      const std::shared_ptr<net::Account>& account = std::make_shared<net::Account>())
      : holder{new net::Holder{account, "client", [this](net::Shed) { close(); }}} {}
  HoldingClient(const HoldingClient&) = delete;
  HoldingClient& operator=(const HoldingClient&) = delete;
  ~HoldingClient() { holder->closed(); }

  HoldingClient& hold(net::Use use, std::size_t bytes) {
    charges.emplace_back(use).set(*holder, bytes);
    return *this;
  }
  void close() {
    is_closed = true;
    if (frees_at_once) charges.clear();
  }

  net::HolderPtr holder;
  std::deque<net::Charge> charges;
  bool is_closed = false;
  bool frees_at_once = true;
};

}  // namespace quorate::test
