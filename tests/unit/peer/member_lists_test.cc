#include "server/peer/clients/member_lists.h"

#include <doctest/doctest.h>

#include "tests/support/peers/etcd_process.h"
#include "tests/support/peers/has_etcd.h"

using namespace quorate;
using namespace quorate::test;

TEST_CASE("the other members' lists show whether a member has run") {
  if (!has_etcd()) return;
  const EtcdProcess::Options options;
  const EtcdProcess etcd{options};
  REQUIRE(etcd.prints("serving client traffic insecurely"));
  const std::string etcd_url = "http://127.0.0.1:" + std::to_string(options.peer_port);
  const std::string nobody = "http://127.0.0.1:" + std::to_string(free_port());
  const peer::Question question{
      {*Url::parse(nobody), *Url::parse(etcd_url)}, {}, std::chrono::seconds{20}};
  const auto lists = peer::ask_for_members(question);
  REQUIRE(lists.size() == 1);
  REQUIRE(lists[0].members.size() == 1);
  CHECK(lists[0].members[0].peer_urls == std::vector{etcd_url});
  CHECK(lists[0].members[0].name == "default");
  CHECK(!lists[0].members[0].client_urls.empty());
}
