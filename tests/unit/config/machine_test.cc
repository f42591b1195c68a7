#include "server/config/machine.h"

#include <arpa/inet.h>
#include <sys/resource.h>

#include <doctest/doctest.h>

using namespace quorate;

TEST_CASE("the default host is a real address if the machine has a default route") {
  const auto host = config::default_host();
  if (!host) {
    CHECK(host.error().message == "could not find default route");
    return;
  }
  in6_addr address{};
  CHECK((inet_pton(AF_INET, host->c_str(), &address) == 1 ||
         inet_pton(AF_INET6, host->c_str(), &address) == 1));
  CHECK_FALSE(host->starts_with("127."));
}

TEST_CASE("the limit of open files is above the three standard streams") {
  CHECK(config::file_descriptors_max() > 3);
}

TEST_CASE("the limit of open files is raised to the hard one") {
  rlimit before{};
  REQUIRE(::getrlimit(RLIMIT_NOFILE, &before) == 0);
  const rlimit low{before.rlim_max / 2, before.rlim_max};
  REQUIRE(::setrlimit(RLIMIT_NOFILE, &low) == 0);
  CHECK(config::raise_file_descriptors_max() == before.rlim_max);
  CHECK(config::file_descriptors_max() == before.rlim_max);
  ::setrlimit(RLIMIT_NOFILE, &before);
}
