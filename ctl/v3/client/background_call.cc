#include "ctl/v3/client/background_call.h"

#include <utility>

namespace quorate::ctl::v3 {
namespace {

constexpr std::chrono::milliseconds kPause{25};

}  // namespace

BackgroundCall::BackgroundCall(Client& client, std::string_view method, std::string request,
                               Deadline deadline, Callback<void(Result<std::string>)> responded)
    : client_{client},
      method_{method},
      request_{std::move(request)},
      deadline_{deadline},
      responded_{std::move(responded)},
      retry_{client.loop()} {
  ask();
}

void BackgroundCall::ask() {
  call_ = grpc::start_unary(
      client_.channel(), method_, std::string_view{request_}, client_.options(deadline_),
      Callback<void(Result<std::string>)>{
          [this](Result<std::string> response) { on_response(std::move(response)); }});
}

void BackgroundCall::on_response(Result<std::string> response) {
  if (!response && client_.may_ask_voter(response.error())) {
    retry_.set(kPause, [this] { ask(); });
    return;
  }
  if (!response && client_.is_auth_retryable(response.error())) {
    retry_.set(kPause, [this] { renew(); });
    return;
  }
  auto responded = std::move(responded_);  // it may destroy the call
  responded(std::move(response));
}

void BackgroundCall::renew() {
  if (!client_.has_credentials()) {
    ask();
    return;
  }
  call_ = client_.start_login(deadline_, [this](const Status& done) {
    if (done) {
      ask();
    } else if (client_.may_ask_voter(done.error())) {
      retry_.set(kPause, [this] { renew(); });
    } else {
      auto responded = std::move(responded_);
      responded(done.error());
    }
  });
}

}  // namespace quorate::ctl::v3
