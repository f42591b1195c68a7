// A running etcd 3.4 and our v2 store, which receive the same requests.
#pragma once

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "tests/support/peers/etcd_process.h"
#include "tests/support/peers/has_etcd.h"
#include "tests/support/peers/http_client.h"
#include "tests/unit/v2store/requests.h"

namespace quorate::v2store {

using test::has_etcd;

// A request as a client writes it: PUT /a value=1&prevExist=true
struct ClientRequest {
  std::string method{};
  std::string key{};  // "/a/b", not encoded
  std::vector<std::pair<std::string, std::string>> parameters{};

  [[nodiscard]] std::optional<std::string> find(const std::string& name) const;
  [[nodiscard]] bool is_set(const std::string& name) const { return find(name) == "true"; }
  [[nodiscard]] std::string target() const;  // the path, encoded
  [[nodiscard]] std::string form() const;    // the parameters, encoded
};

class EtcdPair {
 public:
  explicit EtcdPair(const std::vector<std::string>& more_flags = {});

  // The responses of both sides, without their TTLs. They must be equal. Our store takes each
  // node's expiration time from etcd's response.
  struct Responses {
    std::string theirs{};
    std::string ours{};
  };
  Responses ask(const ClientRequest& request);

  [[nodiscard]] test::EtcdProcess& etcd() { return etcd_; }
  void wait_until_ready();  // after a start
  [[nodiscard]] test::HttpClient connect() const { return test::HttpClient{etcd_.endpoint()}; }
  [[nodiscard]] StartedV2Store& ours() { return ours_; }
  [[nodiscard]] test::HttpClient& theirs() { return client_; }

 private:
  std::string respond(const ClientRequest& request, const std::string& theirs);

  test::EtcdProcess etcd_;
  test::HttpClient client_;
  StartedV2Store ours_{};
};

// Removes fields such as "ttl":99, which depend on the time of the response.
[[nodiscard]] std::string without_ttl(std::string text);

}  // namespace quorate::v2store
