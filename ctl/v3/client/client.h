// One command's client of an etcd cluster. It adds to client::Client what a command needs: the
// settings of the flags, calls that a signal interrupts, and a word on endpoints that are down.
#pragma once

#include <chrono>
#include <functional>
#include <iosfwd>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/client/client.h"
#include "common/sys/event_loop.h"
#include "ctl/shell/failure.h"
#include "proto/rpc.pb.h"

namespace quorate::ctl::v3 {

namespace pb = etcdserverpb;

using client::Credentials;
using client::Deadline;

// How to reach a cluster, and as whom.
struct ClientConfig {
  std::vector<std::string> endpoints;
  dial::TlsSettings tls;
  bool wants_tls = false;  // for endpoints without a scheme
  client::Login login;
  std::chrono::nanoseconds dial_timeout = std::chrono::seconds{2};  // limits the login
  Deadline login_deadline;  // until then, the first login waits for an unavailable cluster
  std::chrono::nanoseconds keepalive_time{};
  std::chrono::nanoseconds keepalive_timeout{};
  std::size_t send_bytes_max = 0;     // 0 = 2 MiB
  std::size_t receive_bytes_max = 0;  // 0 = the protocol's limit

  struct MadeTls {
    dial::TlsSettings settings;
    dial::TlsContext context;
    std::shared_ptr<dial::RenewableTlsContext> renewable;  // null if a file is a pipe
  };
  std::shared_ptr<MadeTls> made_tls = std::make_shared<MadeTls>();  // shared by the copies

  // The context for `tls`. It is made once for this config and its copies: loading the system's CAs
  // blocks the loop, on a busy machine for seconds, while the timeouts of other calls run.
  [[nodiscard]] Result<dial::TlsContext> tls_context() const;
  // True if an endpoint without a scheme uses TLS: the flags or the first endpoint ask for it.
  [[nodiscard]] bool defaults_to_tls() const;
  // The settings for one member, whose URL may come from the list of members.
  [[nodiscard]] ClientConfig for_member(const std::string& url) const;
};

// Tells the operator why `url` gets no login, and what to do.
[[nodiscard]] std::string withheld_login_text(const std::string& url);

// Thread: the loop's thread, which is the only one here.
class Client {
 public:
  // Fails with status 128 if the TLS files are wrong, and with 2 if there is no endpoint or the
  // login fails. The client connects at its first call. If no endpoint can be reached, the client
  // reports that once on `err`, which must outlive it.
  static Outcome<std::unique_ptr<Client>> make(EventLoop& loop, const ClientConfig& config,
                                               std::ostream& err) {
    return make(loop, config, &err);
  }
  // For a caller that explains failures itself. The client prints nothing, and its calls fail as
  // soon as every endpoint has refused a connection. Only the login waits for its timeout.
  static Outcome<std::unique_ptr<Client>> make_quiet(EventLoop& loop, const ClientConfig& config) {
    return make(loop, config, nullptr);
  }

  // A unary call. It is repeated if it only reads and the server is unavailable, and in the cases
  // that client::Client repeats by itself.
  template <class Response, class Request>
  Result<Response> call(rpc::Method<Request, Response> method, const Request& request,
                        Deadline deadline, grpc::Metadata metadata = {}) {
    auto bytes = call_bytes(method, request.SerializeAsString(), deadline, std::move(metadata));
    if (!bytes) return bytes.error();
    return grpc::parse_message<Response>(*bytes);
  }

  // A call with a streamed response. `take` gets each message, and ends the call by returning an
  // error. The call is repeated like call(), but only until the first message arrives.
  // `pause_max` limits the wait for each message.
  using Take = std::function<Status(const std::string& part)>;
  Status receive(rpc::Route method, const google::protobuf::Message& request, Deadline deadline,
                 const Take& take, std::optional<std::chrono::nanoseconds> pause_max = {});
  // True if a call has failed like this after its request had left, or may have.
  [[nodiscard]] bool has_timed_out_at_server(const Error& error) const;

  // Starts a stream without waiting for it. It is never repeated.
  enum class NeedsLeader : bool { no, yes };  // yes: the call fails while there is no leader
  [[nodiscard]] grpc::Call open(rpc::Route method, grpc::CallEvents events,
                                NeedsLeader needs_leader = NeedsLeader::no);

  // For calls that go on beside others, and for questions about the login.
  [[nodiscard]] client::Client& core();
  [[nodiscard]] EventLoop& loop() { return loop_; }
  [[nodiscard]] const grpc::Channel& channel() const { return core_.channel(); }
  [[nodiscard]] const ClientConfig& config() const { return config_; }

  // Blocking calls end with Cancelled, "context canceled", as soon as `is_interrupted` returns
  // true. It is checked after every event on the loop. An empty function never interrupts.
  void interrupt_when(std::function<bool()> is_interrupted);
  [[nodiscard]] bool is_interrupted() const { return is_interrupted_ && is_interrupted_(); }

 private:
  static Outcome<std::unique_ptr<Client>> make(EventLoop& loop, const ClientConfig& config,
                                               std::ostream* err);
  Client(EventLoop& loop, const ClientConfig& config, grpc::ChannelOptions options,
         std::ostream* err);
  Result<std::string> call_bytes(rpc::Route method, std::string request, Deadline deadline,
                                 grpc::Metadata metadata);
  [[nodiscard]] client::CallOptions patient(Deadline deadline, grpc::Metadata metadata) const;
  template <class T>
  T await(std::optional<T>& result);
  Status log_in();
  void complain();

  EventLoop& loop_;
  const ClientConfig config_;
  std::ostream* const err_;  // null if the client is quiet
  client::Client core_;
  std::function<bool()> is_interrupted_;
  Timer complaint_;  // fires when it is time to report unreachable endpoints
  bool has_called_ = false;
  bool has_complained_ = false;
};

// Why a call of a quiet client has failed, in a few words.
[[nodiscard]] std::string reason_of(const Error& error);

}  // namespace quorate::ctl::v3
