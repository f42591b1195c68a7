#include "tests/unit/config/refusals.h"

#include <doctest/doctest.h>

#include "common/text/comma_list.h"
#include "tests/unit/config/try_load.h"

using namespace quorate;
using namespace quorate::config;

TEST_CASE("every refused command line gets its text and its exit status") {
  for (const Refusal& refusal : refusals()) {
    CAPTURE(join_commas(refusal.args));
    CAPTURE(join_commas(refusal.environment));
    const Tried tried = try_load(refusal.args, refusal.environment, DataState::none);
    REQUIRE(tried.error.has_value());
    const std::string reason = tried.error->what();
    CHECK(tried.error->exit_code == refusal.exit_code);
    CHECK_MESSAGE(reason.find(refusal.text) != std::string::npos, reason, " lacks ", refusal.text);
    CHECK_MESSAGE(reason.find(refusal.subject) != std::string::npos, reason);
    // The error is reported exactly once: in the log, or in plain text if it is a syntax error.
    CHECK(tried.error->is_reported());
    CHECK((tried.error->is_logged || tried.error->err.starts_with(reason)));
  }
}

TEST_CASE("the error for a value that cannot be read names the accepted forms") {
  const std::pair<const char*, const char*> cases[] = {
      {"--backup-interval=1y", "ms, s, m, h or d, such as 90s or 1h30m"},
      {"--auto-compaction-retention=1y", "ms, s, m, h or d, such as 90s or 1h30m"},
      {"--auto-compaction-mode=space", "write periodic, revision or size"},
      {"--heartbeat-interval=100ms", "write a number of milliseconds"},
      {"--quota-backend-bytes=8GB", "write a whole number without a unit"},
      {"--snapshot-count=-1", "write a whole number, 0 or more"},
      {"--max-concurrent-streams=x", "write a whole number from 0 to 4294967295"},
      {"--pre-vote=yes", "write true or false"},
      {"--experimental-initial-corrupt-check=yes", "write true or false"},
      {"--initial-cluster-state=old", "write new or existing"},
      {"--listen-client-urls=127.0.0.1:2379", "as in http://HOST:PORT"},
      {"--listen-peer-urls=localhost:2380", "as in http://HOST:PORT"},
      {"--proxy=x", "write off"},
      {"--proxy=on", "etcd's own proxy works in front of it"}};
  for (const auto& [word, forms] : cases) {
    const Tried tried = try_load({word}, {}, DataState::none);
    REQUIRE_MESSAGE(tried.error.has_value(), word);
    const std::string reason = tried.error->what();
    CHECK_MESSAGE(reason.find(forms) != std::string::npos, reason);
  }
}
