// Stand-ins for the server's handlers on the peer port, for a test member without a server.
#pragma once

#include <string>
#include <string_view>
#include <utility>

#include "common/clock.h"
#include "common/text/hex.h"
#include "common/text/rfc3339.h"
#include "server/membership/member_json.h"
#include "server/net/http.h"
#include "server/peer/wire/peer_headers.h"

namespace quorate::test {

// Serves /raft/probing, /version and /members.
class MemberHandlers final : public net::Application {
 public:
  MemberHandlers(const membership::Members& members, const peer::Identity& me)
      : members_{members}, me_{me} {}

  net::ResponderPtr open(const net::RequestHead& head, net::ExchangePtr exchange) override {
    return new Page{std::move(exchange), body_of(head.path), to_hex(me_.cluster)};
  }

 private:
  struct Page final : net::Responder {
    Page(net::ExchangePtr e, std::string b, std::string c)
        : exchange{std::move(e)}, body{std::move(b)}, cluster{std::move(c)} {}
    void on_body(std::string_view /*bytes*/) override {}
    void on_end() override {
      exchange->respond(body.empty() ? 404 : 200,
                        {{"content-type", "application/json"}, {"x-etcd-cluster-id", cluster}},
                        std::move(body));
    }
    void on_cancelled() override {}
    net::ExchangePtr exchange;
    std::string body;
    std::string cluster;
  };

  std::string body_of(std::string_view path) const {
    if (path == "/raft/probing") {
      return "{\"OK\":true,\"Now\":\"" + rfc3339(SystemClock{}.wall()) + "\"}\n";
    }
    if (path == "/version") {
      return "{\"etcdserver\":\"" + me_.version + "\",\"etcdcluster\":\"3.4.0\"}";
    }
    if (path != "/members") return {};
    std::string out;
    for (const auto& member : members_.list()) {
      out += (out.empty() ? "[" : ",") + membership::to_json(member);
    }
    return out + "]\n";
  }

  const membership::Members& members_;
  const peer::Identity& me_;
};

}  // namespace quorate::test
