// A connection to each member of a cluster, for commands that must know who responds. It begins
// with --endpoints, and learns the other addresses from the member list.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "ctl/v3/context.h"

namespace quorate::ctl::v3 {

class Contacts {
 public:
  struct Contact {
    std::unique_ptr<Client> client;
    pb::StatusResponse status;
  };

  // The context must outlive this object.
  Contacts(Context& context, ClientConfig config)
      : context_{context}, config_{std::move(config)}, endpoints_{config_.endpoints} {}

  // Asks every member for its status, and a voter for the member list. Fails if no voter with a
  // leader responds, if --endpoints leads to several clusters, or if a member responds only at a
  // URL that may not get the login.
  Outcome<pb::MemberListResponse> look();

  // The member's contact if it has responded to the last look, otherwise null.
  [[nodiscard]] const Contact* find(std::uint64_t member) const;
  // The leader if it has responded, otherwise a voter that follows it. Null if the look has failed.
  [[nodiscard]] const Contact* best() const;

  // True if the member has not responded to the last look, and the leader does not hear it either.
  // False if the leader cannot be asked. Requires: the last look has succeeded.
  [[nodiscard]] bool is_unreachable(std::uint64_t member) const;
  // Zero if the member does not tell, as etcd does not.
  [[nodiscard]] std::chrono::seconds uptime_of(std::uint64_t member) const;
  // False if the member that best() names cannot tell. Requires: the last look has succeeded.
  [[nodiscard]] bool is_read_replica(std::uint64_t member) const;
  // Empty if the cluster has no token, or best() does not tell. Requires: the last look has
  // succeeded.
  [[nodiscard]] std::string cluster_token() const;

 private:
  void ask_advertised(const pb::Member& member);
  void ask_through_read_replica();
  void ask_status(const std::string& endpoint);
  Outcome<> check_withheld(const pb::Member& member);
  [[nodiscard]] Deadline soon() const;
  Result<pb::StatusResponse> status_of(Client& client) const;

  Context& context_;
  ClientConfig config_;
  std::vector<std::string> endpoints_;
  std::uint64_t cluster_ = 0;                // of the first endpoint that has responded
  std::string stray_;                        // one of --endpoints that belongs to another cluster
  std::map<std::string, Contact> contacts_;  // by endpoint
  std::vector<std::string> errors_;          // of the last look
};

}  // namespace quorate::ctl::v3
