#include "server/peer/base/position.h"

#include "common/json/reader.h"
#include "common/json/writer.h"

namespace quorate::peer {

std::string position_json(const Identity& me, const replica::Position& position) {
  return json::Object{}
      .add("applied_index", position.applied.value())
      .add("cluster_id", me.cluster.value())
      .add("compact_revision", position.compacted.value())
      .add("data_bytes", position.data_bytes)
      .add("has_first_entry", position.has_first_entry)
      .add("is_serving", position.is_serving)
      .add("last_index", position.last.value())
      .add("leads_term", position.leads.value())
      .add("member_id", me.member.value())
      .add("quota_bytes", position.quota_bytes)
      .add("revision", position.revision.value())
      .text();
}

Result<replica::Position> parse_position(const http::Response& response, ClusterId cluster,
                                         MemberId member) {
  if (response.head.status != 200) return Error{Code::unavailable, response.body};
  const auto body = json::Value::parse(response.body);
  const auto applied = body["applied_index"].as<std::uint64_t>();
  const auto revision = body["revision"].as<std::int64_t>();
  const auto compacted = body["compact_revision"].as<std::int64_t>();
  const auto has_first_entry = body["has_first_entry"].as<bool>();
  const auto is_serving = body["is_serving"].as<bool>();
  const auto leads = body["leads_term"].as<std::uint64_t>();
  const auto last = body["last_index"].as<std::uint64_t>();
  if (!applied || !revision || !compacted || !has_first_entry || !is_serving || !leads || !last) {
    return Error{Code::unavailable, "malformed response"};
  }
  if (body["cluster_id"].as<std::uint64_t>() != cluster.value() ||
      body["member_id"].as<std::uint64_t>() != member.value()) {
    return Error{Code::unavailable, "another member responds at this address"};
  }
  return replica::Position{Index{*applied},
                           Revision{*revision},
                           Revision{*compacted},
                           *has_first_entry,
                           *is_serving,
                           Term{*leads},
                           Index{*last},
                           body["quota_bytes"].get<std::int64_t>(),
                           body["data_bytes"].get<std::int64_t>()};
}

}  // namespace quorate::peer
