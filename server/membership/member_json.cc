#include "server/membership/member_json.h"

#include "common/json/reader.h"
#include "common/json/writer.h"
#include "common/version.h"

namespace quorate::membership {

std::string to_json(const Member& member) {
  return to_json(MemberChange{member, false});
}

std::string to_json(const MemberChange& change) {
  const Member& member = change.member;
  return json::Object{}
      .add("id", member.id.value())
      .add("peerURLs", member.peer_urls.empty() ? std::nullopt : std::optional{member.peer_urls})
      .add_unless_empty("isLearner", member.is_learner)
      .add_unless_empty("name", member.name)
      .add_unless_empty("clientURLs", member.client_urls)
      .add_unless_empty("commandLevel", member.command_level)
      .add_unless_empty("autoPromote", member.auto_promote)
      .add_unless_empty("readReplica", member.is_read_replica)
      .add_unless_empty("isPromote", change.is_promotion)
      .add_unless_empty("maxLearners", change.learners_max)
      .text();
}

Result<MemberChange> parse_member(std::string_view json) {
  return read_member(json::Value::parse(json));
}

Result<MemberChange> read_member(const json::Value& object) {
  if (!object.is_object()) return Error{Code::data_loss, "a member is not a JSON object"};
  const auto id = object["id"].as<std::uint64_t>();
  if (!id) return Error{Code::data_loss, "a member has no id"};
  Member member;
  member.id = MemberId{*id};
  member.name = object["name"].text();
  member.peer_urls = object["peerURLs"].texts();
  member.client_urls = object["clientURLs"].texts();
  member.is_learner = object["isLearner"].get<bool>();
  member.auto_promote = object["autoPromote"].get<bool>();
  member.is_read_replica = object["readReplica"].get<bool>();
  member.command_level = object["commandLevel"].get<unsigned>();
  return MemberChange{member, object["isPromote"].get<bool>(),
                      object["maxLearners"].as<std::size_t>()};
}

// An entry without a limit comes from a version whose members each apply their own flag. etcd 3.4
// has no such flag. At 3.5, the entry may be that of an earlier release of Quorate.
std::optional<std::vector<Member>> members_in(const json::Value& list) {
  if (!list.is_array()) return {};
  std::vector<Member> members;
  for (const json::Value& each : list.elements()) {
    auto member = read_member(each);
    if (!member) return {};
    members.push_back(std::move(member->member));
  }
  return members;
}

std::size_t learners_max_of(const MemberChange& change, std::string_view cluster_version,
                            std::size_t configured) {
  return change.learners_max.value_or(minor_of(cluster_version) == 4 ? 1 : configured);
}

}  // namespace quorate::membership
