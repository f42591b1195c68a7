// Sends the same random requests to a running etcd 3.4 and to our v2 store.
#include <map>
#include <string>

#include <doctest/doctest.h>

#include "common/rng.h"
#include "tests/unit/common/test_seed.h"
#include "tests/unit/v2store/etcd_pair.h"
#include "tests/unit/v2store/random_requests.h"

using namespace quorate;
using namespace quorate::v2store;

TEST_CASE("etcd responds to random requests with our events, indices, errors and statistics") {
  if (!has_etcd()) return;
  for (const std::uint64_t seed : test_seeds(1)) {
    INFO("again: QUORATE_SEED=", seed, " v2store_etcd_test -tc='etcd responds to random*'");
    EtcdPair pair;
    RandomRequests requests{Rng{seed}, pair.ours()};
    std::map<std::string, int> kinds;  // {"errorCode":100, {"action":"set", ..
    for (int n = 0; n < 1500; ++n) {
      const ClientRequest request = requests.next();
      const auto responses = pair.ask(request);
      INFO(n, ": ", request.method, " ", request.key, " ", request.form());
      REQUIRE(responses.theirs == responses.ours);
      ++kinds[responses.ours.substr(0, responses.ours.find(','))];
    }
    CHECK(kinds.size() == 14);
    CHECK(pair.theirs().ask("GET", "/v2/stats/store").body == pair.ours().statistics_json());
  }
}
