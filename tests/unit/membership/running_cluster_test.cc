#include "server/membership/running_cluster.h"

#include <doctest/doctest.h>

using namespace quorate;
using namespace quorate::membership;

namespace {

Member member(const std::string& name, const std::string& peer_url) {
  Member made;
  made.name = name;
  made.peer_urls = {peer_url};
  return made;
}

// Whether the refusal of c, whose list lacks b, advises `member add`.
bool advises_add(const Member& third) {
  const RunningCluster cluster{ClusterId{1},
                               {member("a", "http://a:1"), member("b", "http://b:1"), third}};
  const auto described = parse_initial_cluster("a=http://a:1,c=http://c:1").value();
  const auto found =
      find_joining(cluster, described, "c", [](const Url& url) { return Result<Url>{url}; });
  REQUIRE(!found);
  CHECK(found.error().message.starts_with("error validating peerURLs"));
  return found.error().message.find("member add") != std::string::npos;
}

}  // namespace

TEST_CASE("a refused member is advised to run member add only if nobody has") {
  CHECK(advises_add(member("d", "http://d:1")));
  CHECK_FALSE(advises_add(member("", "http://c:1")));
  CHECK_FALSE(advises_add(member("", "http://mistyped:1")));
  CHECK_FALSE(advises_add(member("renamed", "http://c:1")));
  CHECK_FALSE(advises_add(member("c", "http://moved:1")));
}
