#include "server/peer/clients/member_lists.h"

#include <optional>

#include "common/client/round.h"
#include "common/json/reader.h"
#include "common/text/dialed_url.h"
#include "common/text/hex.h"
#include "server/membership/member_json.h"

namespace quorate::peer {
namespace {

std::optional<std::string> parse_cluster_version(const http::Response& response) {
  if (response.head.status != 200) return {};
  return json::Value::parse(response.body)["etcdcluster"].as<std::string>();
}

// `parse` returns nothing for an invalid response, which is then skipped.
template <class Response, class Parse>
std::vector<Response> ask_all(const Question& question, const char* path, Parse parse) {
  EventLoop loop;
  std::vector<Response> responses;
  client::Round round{loop, question.timeout};
  for (const Url& url : question.urls) {
    const http::Origin origin = http::origin_of(dialed_url(url));
    round.get(origin, question.options, path, [&](const Result<http::Response>& got) {
      if (!got && question.failed) question.failed(url, got.error());
      if (auto reply = got ? parse(*got) : std::nullopt) responses.push_back(*std::move(reply));
    });
  }
  round.wait([&] { return responses.size() >= question.enough; });
  return responses;
}

}  // namespace

std::optional<std::vector<membership::Member>> parse_members(std::string_view text) {
  return membership::members_in(json::Value::parse(text));
}

std::optional<MemberList> parse_list(const http::Response& response) {
  const auto cluster = parse_hex(response.head.find("x-etcd-cluster-id"));
  auto members = parse_members(response.body);
  if (response.head.status != 200 || !cluster || !members) return {};
  return MemberList{ClusterId{*cluster}, *std::move(members)};
}

std::vector<MemberList> ask_for_members(const Question& question) {
  return ask_all<MemberList>(question, "/members", parse_list);
}

std::vector<std::string> ask_for_cluster_versions(const Question& question) {
  return ask_all<std::string>(question, "/version", parse_cluster_version);
}

}  // namespace quorate::peer
