#include "ctl/v3/client/quiet_client.h"

#include <algorithm>
#include <ostream>

namespace quorate::ctl::v3 {

Outcome<std::unique_ptr<Client>> make_quiet_client(EventLoop& loop, const ClientConfig& config) {
  static std::ostream nowhere{nullptr};  // drops everything, so it has no state to share
  auto client = Client::make(loop, config, nowhere);
  if (client) (*client)->interrupt_when([self = client->get()] { return is_refused(*self); });
  return client;
}

bool is_refused(Client& client) {
  const auto troubles = client.channel().troubles();
  const auto has_failed = [](const grpc::Channel::CallError& trouble) {
    return !trouble.error.message.ends_with("no answer so far");
  };
  return troubles.size() == client.config().endpoints.size() &&
         std::ranges::all_of(troubles, has_failed);
}

std::string reason_of(Client& client, const Error& error) {
  if (is_refused(client)) return client.channel().troubles().front().error.message;
  return error.code == Code::deadline_exceeded ? "no response in time" : error.message;
}

}  // namespace quorate::ctl::v3
