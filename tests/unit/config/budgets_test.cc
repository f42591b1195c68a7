#include "server/config/budgets.h"

#include <fstream>

#include <doctest/doctest.h>

#include "server/config/flags/changed_settings.h"
#include "tests/unit/common/temp_dir.h"
#include "tests/unit/config/try_load.h"

namespace quorate::config {
namespace {

constexpr std::uint64_t kMebibyte = std::uint64_t{1} << 20;

Config in_container(const std::vector<std::string>& args,
                    const std::vector<std::string>& environment = {}) {
  const Resources limits{.memory_bytes = 256 * kMebibyte, .cpus = 1};
  return try_load(args, environment, DataState::present, limits).config.value_or(Config{});
}

TEST_CASE("with 16 GiB, the defaults are those that the help shows") {
  const Budgets budgets = budgets_for(16384 * kMebibyte, ClientLimits{}.max_request_bytes);
  CHECK(budgets.responses == ClientLimits{}.client_memory_bytes);
  CHECK(budgets.value_cache == StorageConfig{}.value_cache_bytes);
}

TEST_CASE("the defaults shrink with the memory limit, and do not count as changed settings") {
  const Config c = in_container({});
  CHECK(c.limits.client_memory_bytes == 64 * kMebibyte);
  CHECK(c.storage.value_cache_bytes == 8 * kMebibyte);
  CHECK(c.backup.unsynced_bytes_max == 32 * kMebibyte);
  CHECK(c.budgets.backlog == 32 * kMebibyte);
  CHECK(changed_settings(c) == changed_settings(loaded({})));
}

TEST_CASE("a flag, a variable and a file win over the memory limit") {
  constexpr std::uint64_t kGiven = 2048 * kMebibyte;
  const TempDir dir;
  std::ofstream{dir.file("config")} << "client-memory-bytes: 2147483648\n";
  for (const Config& c : {in_container({"--client-memory-bytes=2147483648"}),
                          in_container({}, {"ETCD_CLIENT_MEMORY_BYTES=2147483648"}),
                          in_container({"--config-file=" + dir.file("config")})}) {
    CHECK(c.limits.client_memory_bytes == kGiven);
    CHECK(c.storage.value_cache_bytes == 8 * kMebibyte);
  }
  const Config c = in_container({"--value-cache-bytes=0"});
  CHECK(c.storage.value_cache_bytes == 0);
}

TEST_CASE("the largest request fits into the budget for bodies, also as JSON") {
  const Config c = in_container({"--max-request-bytes=30000000"});
  CHECK(c.limits.client_memory_bytes / 4 > 30'000'000 / 3 * 4);
  CHECK(c.budgets.backlog > 2 * 30'000'000);
  CHECK(c.budgets.proposals > 2 * 30'000'000);
  CHECK(budgets_for(0, 0).inflight > ClientLimits{}.max_request_bytes);
}

}  // namespace
}  // namespace quorate::config
