// A client for a caller that explains failures itself, and must not wait for a dead endpoint.
#pragma once

#include <memory>
#include <string>

#include "ctl/v3/client/client.h"

namespace quorate::ctl::v3 {

// As Client::make(), but the client prints nothing, and its blocking calls end as soon as
// is_refused() is true. Only the login waits for its timeout.
Outcome<std::unique_ptr<Client>> make_quiet_client(EventLoop& loop, const ClientConfig& config);

// True if the last attempt to connect has failed for every endpoint.
[[nodiscard]] bool is_refused(Client& client);

// Why a call has failed, in a few words. Names the trouble with the connection if there is one.
[[nodiscard]] std::string reason_of(Client& client, const Error& error);

}  // namespace quorate::ctl::v3
