// A server for tests of authentication, and calls to it as a given user.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "common/grpc/channel.h"
#include "common/grpc/stub.h"
#include "proto/rpc.pb.h"
#include "tests/support/peers/etcd_process.h"

namespace quorate::test {

// The errors for a user without permission, and for an anonymous client.
inline const std::string kDenied = "PermissionDenied etcdserver: permission denied";
inline const std::string kNobody = "InvalidArgument etcdserver: user name is empty";

class AuthServer {
 public:
  // Starts the server with a low bcrypt cost.
  explicit AuthServer(std::vector<std::string> flags = {});

  template <class Response, class Request>
  Result<Response> call(const std::string& method, const Request& request,
                        const std::string& token = {}) {
    return grpc::call_unary<Response>(channel, "/etcdserverpb." + method, request, options(token));
  }
  // Returns "" on success, or the error as "CODE text".
  template <class Response, class Request>
  std::string error(const std::string& method, const Request& request,
                    const std::string& token = {}) {
    return error_of<Response>("/etcdserverpb." + method, request, token);
  }
  // Like error(), but takes the full path, for services outside etcdserverpb.
  template <class Response, class Request>
  std::string error_of(const std::string& path, const Request& request, const std::string& token) {
    const auto response = grpc::call_unary<Response>(channel, path, request, options(token));
    return response ? std::string{} : text_of(response.error());
  }
  [[nodiscard]] static std::string text_of(const Error& error);
  [[nodiscard]] static grpc::CallOptions options(const std::string& token);

  // The password equals the name. The user gets a role of the same name.
  void add_user(const std::string& name, const std::string& token = {});
  void grant(const std::string& role, authpb::Permission::Type type, const std::string& key,
             const std::string& range_end = {}, const std::string& token = {});
  // Adds root and u, then enables authentication. u may read and write "mine", and write "box".
  void set_up();
  [[nodiscard]] std::string login(const std::string& name, const std::string& password);
  [[nodiscard]] std::string login(const std::string& name) { return login(name, name); }

  // Kills the server, starts it again, and waits until it serves.
  void restart();

  std::string put(const std::string& token, const std::string& key, std::int64_t lease = 0);
  std::string get(const std::string& token, const std::string& key,
                  const std::string& range_end = {});
  std::string txn(const std::string& token, const etcdserverpb::TxnRequest& request);

  EtcdProcess process;
  EventLoop loop;
  grpc::Channel channel;
};

// A watch stream and the responses that it has received.
class AuthWatch {
 public:
  AuthWatch(AuthServer& server, const std::string& token);
  // Creates a watch. Returns "created", or the reason for the refusal.
  std::string create(const std::string& key, const std::string& range_end = {});
  // Waits until `count` responses have arrived in total.
  void wait_for(std::size_t count);

  std::vector<etcdserverpb::WatchResponse> responses;

 private:
  AuthServer& server_;
  grpc::Call call_;
};

}  // namespace quorate::test
