#include "server/peer/clients/questions.h"

#include <utility>

namespace quorate::peer {

void Questions::ask(http::Request request, const http::Fetch::Limits& limits,
                    Callback<void(const Result<http::Response>&)> done) {
  const auto client = addresses_.pick();
  if (client == nullptr) return;
  const auto slot = open_.emplace(open_.end());
  *slot = std::make_unique<http::Fetch>(
      context_.loop, *client, std::move(request), limits,
      [this, slot, client, done = std::move(done)](const Result<http::Response>& response) mutable {
        const auto ended = std::move(*slot);  // keeps the Fetch alive while it runs this callback
        open_.erase(slot);
        addresses_.request_ended(client, response);
        done(response);
      });
}

}  // namespace quorate::peer
