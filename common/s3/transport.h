// Signs and sends one request to a bucket, and waits for its response. Each request reads the
// settings anew, so that changed files count at once.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "common/clock.h"
#include "common/http/client.h"
#include "common/s3/signature.h"
#include "common/s3/temporary_credentials.h"

namespace quorate::s3 {

struct Options {
  Variables variables = process_variable;
  // Asked ten times a second while a request waits. True ends it with Code::cancelled.
  std::function<bool()> is_cancelled{};
  int attempt_count = 5;
  // An attempt fails if no byte moves for this long.
  std::chrono::seconds silence_max{30};
};

struct Request {
  std::string method;
  std::string key{};  // empty: the bucket itself
  Fields query{};
  Fields headers{};
  std::string_view body{};  // must outlive the request
  // If it is set, gets the body of a successful response. Its failure ends the request.
  std::function<Status(const http::ResponseHead&, std::string_view)> take{};
  // If it is set, judges a successful response. Code::unavailable leads to another attempt.
  std::function<Status(const http::Response&)> check{};
  bool creates_object = false;              // so it gets the headers for server-side encryption
  std::optional<Clock::Steady> deadline{};  // ends an attempt even while bytes move
};

// Thread: one thread.
class Transport {
 public:
  Transport(std::string bucket, Options options);
  ~Transport();

  [[nodiscard]] const std::string& bucket() const { return bucket_; }
  [[nodiscard]] Options& options() { return options_; }
  // A message if the last response showed that the clocks differ.
  [[nodiscard]] const std::optional<std::string>& skew() const { return skew_; }

  // Repeats the request after a transient failure, with a random and growing delay as S3's
  // documents advise. `before_retry` may change the request.
  Result<http::Response> send(Request request,
                              const std::function<void(Request&)>& before_retry = {});

 private:
  // A server, and the way to it.
  struct Target {
    std::string name;  // for messages
    http::WebAddress address;
    std::string ca_file;
    std::string setting;  // the variables that choose the address; for messages
    bool may_use_proxy = true;
  };

  Result<http::Response> attempt(const Request& request, Unsigned head, Status& taken);
  Result<Issued> fetch_credentials(const Issuer& issuer, const std::string& ca_file,
                                   std::optional<Clock::Steady> deadline);
  Result<http::Response> ask(const Target& target, http::Request head, const Request& request,
                             Status& taken);
  Result<http::Response> exchange(http::Request head, const Request& request, Status& taken);
  // False if the wait was cancelled.
  bool wait_until(const std::function<bool()>& done);

  std::string bucket_;
  Options options_;
  EventLoop loop_;
  std::optional<http::Client> client_;
  std::string connected_to_;  // the server, the proxy and the CAs of `client_`
  CredentialCache temporary_;
  std::optional<std::string> skew_;
};

}  // namespace quorate::s3
