// Stands in for an application that runs on another thread. Neither side notices the relay: the
// sessions still call an Application, and the application still calls an Exchange.
//
//   connections' thread                              application's thread
//   session <-> RelayFront --- Channel ---> RelayBack <-> Application
//                          <-- Channel ----
#pragma once

#include <cstdint>
#include <memory>
#include <vector>

#include "server/net/http.h"
#include "server/net/threads/channel.h"

namespace quorate::net {

// Thread: the connections' loop.
class RelayFront final : public Application {
 public:
  // `account`: the real application's.
  RelayFront(std::shared_ptr<Account> account, Channel& to_application);
  ~RelayFront() override;

  ResponderPtr open(const RequestHead& head, ExchangePtr exchange) override;
  [[nodiscard]] const std::shared_ptr<Account>& account() override { return account_; }

  // Passes the messages of the application to the connections.
  void take(MessageBatch& batch);

 private:
  class Request;
  using RequestPtr = boost::intrusive_ptr<Request>;

  [[nodiscard]] std::uint32_t number_for(RequestPtr request);
  void take(Request& request, const MessageBatch::Message& message, MessageBatch& batch);

  std::shared_ptr<Account> account_;
  Channel& post_;
  std::vector<RequestPtr> requests_;  // by number; null = free
  std::vector<std::uint32_t> free_;
  HeaderLines lines_;  // of the message being read
};

}  // namespace quorate::net
