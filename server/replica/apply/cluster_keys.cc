#include "server/replica/apply/cluster_keys.h"

#include <string>

#include "common/json/reader.h"
#include "common/json/writer.h"
#include "common/text/hex.h"
#include "server/v2store/path.h"

namespace quorate::replica {
namespace {

using v2store::Operation;

constexpr std::string_view kMembers = "/0/members/";
constexpr std::string_view kRemoved = "/0/removed_members/";
constexpr std::string_view kVersion = "/0/version";
constexpr std::string_view kRaftAttributes = "/raftAttributes";
constexpr std::string_view kAttributes = "/attributes";

std::string member_key(MemberId id, std::string_view attribute = {}) {
  return std::string{kMembers}.append(to_hex(id)).append(attribute);
}

v2store::Command write(Operation operation, std::string key, std::string_view value) {
  return {.operation = operation, .key = std::move(key), .value = SharedBytes{value}};
}

// {"peerURLs":["http://a:2380"],"isLearner":true}
std::string raft_attributes(const membership::Member& member) {
  json::Object out;
  return out.add("peerURLs", member.peer_urls)
      .add_unless_empty("isLearner", member.is_learner)
      .text();
}

// {"name":"a","clientURLs":["http://a:2379"]}; empty fields are left out.
json::Object attributes(const membership::Member& member) {
  json::Object out;
  out.add_unless_empty("name", member.name).add_unless_empty("clientURLs", member.client_urls);
  return out;
}

std::optional<Published> published_member(std::string_view hex_id, std::string_view json) {
  const auto id = parse_hex(hex_id);
  const auto object = json::Value::parse(json);
  if (!id || !object.is_object()) return {};
  membershippb::ClusterMemberAttrSetRequest request;
  request.set_member_id(*id);
  auto& attributes = *request.mutable_member_attributes();
  attributes.set_name(object["name"].text());
  for (const std::string& url : object["clientURLs"].texts()) attributes.add_client_urls(url);
  return PublishedMember{
      std::move(request),
      {object["commandLevel"].get<unsigned>(), object["readReplica"].get<bool>()}};
}

}  // namespace

v2store::Command added_key(const membership::Member& member) {
  return write(Operation::create, member_key(member.id, kRaftAttributes), raft_attributes(member));
}

v2store::Command changed_key(const membership::Member& member) {
  return write(Operation::update, member_key(member.id, kRaftAttributes), raft_attributes(member));
}

v2store::Command published_key(const membership::Member& member) {
  return write(Operation::set, member_key(member.id, kAttributes), attributes(member).text());
}

v2store::Command publication(const membership::Member& member) {
  const std::string json = attributes(member)
                               .add("commandLevel", member.command_level)
                               .add_unless_empty("readReplica", member.is_read_replica)
                               .text();
  return write(Operation::set, member_key(member.id, kAttributes), json);
}

std::vector<v2store::Command> keys_of_removal(MemberId id) {
  v2store::Command removal{.operation = Operation::remove, .key = member_key(id)};
  removal.is_directory = true;
  removal.is_recursive = true;
  return {std::move(removal),
          write(Operation::create, std::string{kRemoved}.append(to_hex(id)), "")};
}

v2store::Command version_key(std::string_view version) {
  return write(Operation::set, std::string{kVersion}, version);
}

std::optional<Published> published_by(const v2store::Command& command) {
  if (command.operation != Operation::set || !command.key.starts_with("/0/")) return {};
  if (command.key == kVersion) {
    membershippb::ClusterVersionSetRequest request;
    request.set_ver(std::string{command.value.view()});
    return request;
  }
  const std::string_view key = command.key;
  if (!key.starts_with(kMembers) || !key.ends_with(kAttributes)) return {};
  if (key.size() < kMembers.size() + kAttributes.size()) return {};
  const auto id_size = key.size() - kMembers.size() - kAttributes.size();
  return published_member(key.substr(kMembers.size(), id_size), command.value.view());
}

}  // namespace quorate::replica
