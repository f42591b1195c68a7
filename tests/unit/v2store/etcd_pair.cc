#include "tests/unit/v2store/etcd_pair.h"

#include <doctest/doctest.h>

#include "common/text/rfc3339.h"
#include "tests/support/peers/command.h"

namespace quorate::v2store {
namespace {

test::EtcdProcess::Options with_v2(const std::vector<std::string>& more_flags) {
  test::EtcdProcess::Options options;
  options.more_flags = more_flags;
  options.more_flags.emplace_back("--enable-v2=true");
  return options;
}

// Returns the expiration time of the response's node, or zero if it has none.
Clock::Wall expiration_in(std::string_view response) {
  static constexpr std::string_view kName = R"("expiration":")";
  const std::string_view node = response.substr(0, response.find(R"("prevNode")"));
  const std::size_t found = node.find(kName);
  if (found == std::string_view::npos) return {};
  const std::size_t begin = found + kName.size();
  return parse_rfc3339(node.substr(begin, node.find('"', begin) - begin)).value();
}

Operation operation_of(const ClientRequest& request) {
  const bool compares = request.find("prevValue") || request.find("prevIndex").value_or("0") != "0";
  if (request.method == "GET") return Operation::get;
  if (request.method == "POST") return Operation::create_in_order;
  if (request.method == "DELETE") return delete_operation(compares);
  const auto exists = request.find("prevExist");
  return put_operation(exists ? std::optional{*exists == "true"} : std::nullopt, compares);
}

}  // namespace

std::optional<std::string> ClientRequest::find(const std::string& name) const {
  for (const auto& [each, value] : parameters) {
    if (each == name) return value;
  }
  return {};
}

std::string ClientRequest::target() const {
  std::string path = "/v2/keys";
  for (std::size_t begin = 1; begin < key.size();) {
    const std::size_t end = std::min(key.find('/', begin), key.size());
    path += '/' + test::percent_encoded(std::string_view{key}.substr(begin, end - begin));
    begin = end + 1;
  }
  return path;
}

std::string ClientRequest::form() const {
  std::string out;
  for (const auto& [name, value] : parameters) {
    if (!out.empty()) out += '&';
    out += name + '=' + test::percent_encoded(value);
  }
  return out;
}

void EtcdPair::wait_until_ready() {
  const auto ready =
      test::run_command({test::peer_program("etcdctl")->string(), "--endpoints=" + etcd_.endpoint(),
                         "--dial-timeout=60s", "--command-timeout=60s", "get", "x"});
  REQUIRE_MESSAGE(ready.status == 0, etcd_.log());
}

EtcdPair::EtcdPair(const std::vector<std::string>& more_flags)
    : etcd_{with_v2(more_flags)}, client_{etcd_.endpoint()} {
  wait_until_ready();
  // Repeat etcd's internal reads, so that the statistics match. A new etcd member makes one failed
  // lookup of a member, then writes its own attributes and the cluster version.
  (void)ours_.get("/0/members/2");
  for (std::string index; index != "3";) {
    index = client_.ask("GET", "/v2/keys").etcd_index;
    (void)ours_.get("/2/enabled");
    (void)ours_.get(kKeys);
  }
}

EtcdPair::Responses EtcdPair::ask(const ClientRequest& request) {
  const bool has_form = request.method == "PUT" || request.method == "POST";
  const std::string target = request.target() + (has_form ? "" : '?' + request.form());
  std::string theirs = client_.ask(request.method, target, has_form ? request.form() : "").body;
  REQUIRE(theirs.ends_with('\n'));
  theirs.pop_back();
  std::string ours = respond(request, theirs);
  return {without_ttl(std::move(theirs)), without_ttl(std::move(ours))};
}

std::string EtcdPair::respond(const ClientRequest& request, const std::string& theirs) {
  Request command =
      v2store::request(operation_of(request), request.key, request.find("value").value_or(""));
  command.is_directory = request.is_set("dir");
  command.is_recursive = request.is_set("recursive");
  command.is_refresh = request.is_set("refresh");
  command.previous_value = request.find("prevValue").value_or("");
  command.previous_index = EventIndex{std::stoull(request.find("prevIndex").value_or("0"))};
  if (request.find("ttl")) command.expires = expiration_in(theirs);
  // Before each request, etcd reads whether authentication is enabled. That read counts too.
  (void)ours_.get("/2/enabled");
  const auto applied = ours_.apply(command);
  std::string out;
  if (!applied) {
    append_failure(applied.error(), kKeys, out);
  } else if (applied->event) {
    append_event(*applied->event, kKeys, out);
  } else {
    const Listing listing = command.is_recursive ? Listing::everything_below : Listing::children;
    append_get_event(*applied->node, listing, command.time, kKeys, out);
  }
  return out;
}

std::string without_ttl(std::string text) {
  static constexpr std::string_view kName = R"("ttl":)";
  for (std::size_t at = text.find(kName); at != std::string::npos; at = text.find(kName, at)) {
    text.erase(at, text.find(',', at) + 1 - at);
  }
  return text;
}

}  // namespace quorate::v2store
