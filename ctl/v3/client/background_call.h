// A unary call whose response arrives while the command does other work.
#pragma once

#include <string>
#include <string_view>

#include "ctl/v3/client/client.h"

namespace quorate::ctl::v3 {

// If a change of users has made the login invalid, the call is repeated, after a new login if there
// are credentials. Thread: the client's loop.
class BackgroundCall {
 public:
  // `responded` is called from the loop and may destroy the call. `client` must outlive the call.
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
