// Asks one endpoint for all that it can tell about itself, while the loop serves other visits too.
#pragma once

#include <chrono>
#include <memory>
#include <optional>
#include <string>

#include "common/client/round.h"
#include "ctl/overview/gather.h"
#include "ctl/v3/client/client.h"
#include "proto/inspect.pb.h"

namespace quorate::ctl::overview {

// Only the read needs a quorum, and only the metrics need no login. Thread: the client's loop.
class Visit {
 public:
  // Requires: the client has one endpoint. `timeout` limits each question.
  Visit(std::unique_ptr<v3::Client> client, std::chrono::nanoseconds timeout, Detail detail);
  Visit(const Visit&) = delete;
  Visit& operator=(const Visit&) = delete;

  // A waiting machine responds to no gRPC call.
  [[nodiscard]] bool is_over() const { return round_.is_over() || is_waiting(); }
  [[nodiscard]] const std::string& endpoint() const { return client_->config().endpoints[0]; }
  [[nodiscard]] std::string_view metrics() const;  // empty if they have not come
  [[nodiscard]] std::uint64_t member_id() const;   // 0 if it is not known
  // True if the machine says that it waits to found or join a cluster.
  [[nodiscard]] bool is_waiting() const;
  // Why the status, or else the list of members, has not come.
  [[nodiscard]] std::string error() const;
  [[nodiscard]] std::string error_advice() const;
  [[nodiscard]] ConnectFailure connect_failure() const {
    return error_ ? error_->connect_failure : ConnectFailure::none;
  }
  [[nodiscard]] EndpointFacts facts() const;

  std::optional<etcdserverpb::StatusResponse> status;
  std::optional<etcdserverpb::MemberListResponse> list;
  std::optional<quoratepb::OverviewResponse> overview;
  // An overview for which the member has asked its peers. Only Quorate with other voters has one.
  std::optional<quoratepb::OverviewResponse> poll;
  std::optional<bool> serves;
  std::optional<std::int64_t> history_since;         // Unix time of the oldest revision
  std::optional<findings::Certificate> certificate;  // that the endpoint has presented
  bool is_of_other_cluster = false;                  // set by the owner, once all visits are over

 private:
  template <class Request, class Response>
  void ask(rpc::Method<Request, Response> method, const Request& request,
           std::optional<Response>& response);
  void read_if_led();
  void ask_peers();
  void ask_history();

  std::unique_ptr<v3::Client> client_;
  client::Round round_;
  std::optional<Error> error_;
  http::Response page_;
  bool has_read_ = false;
  std::string variables_;  // /debug/vars; only for a report
};

}  // namespace quorate::ctl::overview
