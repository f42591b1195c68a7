// A call with one answer that comes while the command does other things.
#pragma once

#include <string>
#include <string_view>

#include "ctl/v3/client/client.h"

namespace quorate::ctl::v3 {

// Asked again, after a new login if there are credentials, when a change of users made the login
// old. Thread: the client's loop.
class BackgroundCall {
 public:
  // `answered` is called from the loop and may destroy the call. `client` outlives it.
  BackgroundCall(Client& client, std::string_view method, std::string request, Deadline deadline,
                 Callback<void(Result<std::string>)> responded);

 private:
  void ask();
  void on_response(Result<std::string> response);
  void renew();

  Client& client_;
  const std::string method_;
  const std::string request_;
  const Deadline deadline_;
  Callback<void(Result<std::string>)> responded_;
  Timer retry_;
  grpc::Call call_;
};

}  // namespace quorate::ctl::v3
