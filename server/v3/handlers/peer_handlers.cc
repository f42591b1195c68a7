#include "server/v3/handlers/peer_handlers.h"

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/json/writer.h"
#include "common/text/clean_path.h"
#include "common/text/hex.h"
#include "common/text/rfc3339.h"
#include "common/text/url_escape.h"
#include "proto/inspect.pb.h"
#include "server/http/redirect.h"
#include "server/http/text_handler.h"
#include "server/v3/handlers/handlers.h"
#include "server/v3/services/inspect/condition.h"

namespace quorate::v3 {
namespace {

constexpr net::HeaderLine kJson{"content-type", "application/json"};

// The member list in the form that etcd's peers read: ordered by id, without empty fields.
std::string members_body(const membership::Members& members) {
  const auto member_json = [](const membership::Member& member) {
    return json::Object{}
        .add("id", member.id.value())
        .add("peerURLs", member.peer_urls)
        .add_unless_empty("isLearner", member.is_learner)
        .add_unless_empty("name", member.name)
        .add_unless_empty("clientURLs", member.client_urls);
  };
  return json::text_of(json::each(members.list(), member_json)) + '\n';
}

// An etcd asks before it joins. After "true" it joins only a cluster that is one version above its
// own, so the response is "false" as soon as the cluster has the target version.
bool awaits_downgrade(const replica::Replica& replica) {
  const membership::Downgrade& downgrade = replica.state().downgrade();
  return downgrade.is_enabled && downgrade.target != replica.cluster_version();
}

std::string_view readiness_of(const Services& services) {
  if (!services.is_fit()) return kMemberUnfit;
  return services.rollout_check == membership::RolloutCheck::held ? kMemberHeld : kMemberReady;
}

}  // namespace

net::ResponderPtr PeerHandlers::open(const net::RequestHead& head, net::ExchangePtr exchange) {
  const auto path = url_unescape(head.path, PlusSign::kept);
  if (!path) return http::open_text_handler(std::move(exchange), 400, "400 Bad Request");
  if (const std::string clean = clean_path(*path, TrailingSlash::kept); clean != *path) {
    return http::open_redirect(std::move(exchange), head, clean);
  }
  if (*path == "/raft/probing") {
    return http::open_handler(
        std::move(exchange), 200, {http::kPlainText},
        json::Object{}.add("OK", true).add("Now", rfc3339(clock_.wall())).line());
  }
  if (*path != "/version" && *path != "/members" && *path != "/members/condition" &&
      *path != "/members/readiness" && *path != "/downgrade/enabled") {
    return http::open_text_handler(std::move(exchange), 404, "404 page not found\n");
  }
  if (head.method != "GET") return http::open_wrong_method(std::move(exchange), "GET");
  if (*path == "/downgrade/enabled") {
    return http::open_handler(std::move(exchange), 200, {http::kPlainText},
                              awaits_downgrade(services_.replica) ? "true" : "false");
  }
  if (*path == "/members/condition") {
    return http::open_handler(std::move(exchange), 200, {{"content-type", "application/protobuf"}},
                              condition_of(services_).SerializeAsString());
  }
  if (*path == "/members/readiness") {
    return http::open_handler(std::move(exchange), 200, {http::kPlainText},
                              std::string{readiness_of(services_)});
  }
  if (*path == "/version") {
    return http::open_handler(std::move(exchange), 200, {kJson}, version_body(services_));
  }
  return http::open_handler(std::move(exchange), 200, {kJson},
                            members_body(services_.replica.state().members()),
                            {"x-etcd-cluster-id", to_hex(services_.replica.config().cluster)});
}

}  // namespace quorate::v3
