#include "server/bootstrap/probe/wire.h"

#include <string>

#include <doctest/doctest.h>

namespace quorate::bootstrap {
namespace {

Report running_report() {
  return {ProcessId{7}, Running{.cluster = ClusterId{0xc1},
                                .member = MemberId{0xa1},
                                .name = "m1",
                                .peer_urls = {Url::parse("http://m1:2380").value()},
                                .members = {{MemberId{0xa1}, "m1", {"http://m1:2380"}, {}}},
                                .removed = {MemberId{0xb2}},
                                .leader = MemberId{0xa1},
                                .cluster_name = "blue"}};
}

TEST_CASE("a member's report is read as it was written") {
  const auto read = parse_report(to_json(running_report()));
  REQUIRE(read);
  const auto& running = std::get<Running>(read->state);
  CHECK(running.cluster == ClusterId{0xc1});
  CHECK(running.cluster_name == "blue");
  CHECK(running.removed.contains(MemberId{0xb2}));
  CHECK(running.find(MemberId{0xa1}) != nullptr);
}

TEST_CASE("a member that reports the default token as its cluster's name has no name") {
  Report report = running_report();
  std::get<Running>(report.state).cluster_name = kDefaultToken;
  CHECK(std::get<Running>(parse_report(to_json(report)).value().state).cluster_name.empty());
}

TEST_CASE("a report with a wrong character anywhere does not end the process") {
  const std::string sound = to_json(running_report());
  int refused = 0;
  for (std::size_t at = 0; at < sound.size(); ++at) {
    std::string changed = sound;
    changed[at] = 'z';
    if (!parse_report(changed)) ++refused;
  }
  CHECK(refused > 0);
}

}  // namespace
}  // namespace quorate::bootstrap
