#include "common/sys/resources.h"

#include <fstream>
#include <map>
#include <string>

#include <doctest/doctest.h>

#include "tests/unit/common/temp_dir.h"

namespace quorate {
namespace {

constexpr Resources kLargeMachine{.memory_bytes = 64'000, .cpus = 16};
const std::string kV2Mount = "30 22 0:26 / /sys/fs/cgroup rw shared:4 - cgroup2 cgroup2 rw\n";

// `files` are relative to /sys/fs/cgroup.
Resources resources_in(const std::string& mounts, const std::string& groups,
                       std::map<std::string, std::string> files) {
  const TempDir root;
  files["../../../proc/self/mountinfo"] = "22 1 8:1 / / rw - ext4 /dev/sda1 rw\n" + mounts;
  files["../../../proc/self/cgroup"] = groups;
  for (const auto& [name, text] : files) {
    const auto path = (root.path() / "sys/fs/cgroup" / name).lexically_normal();
    std::filesystem::create_directories(path.parent_path());
    std::ofstream{path} << text;
  }
  return within_cgroups(kLargeMachine, root.path());
}

TEST_CASE("cgroup v2: the lowest limit of the own cgroup and its ancestors counts") {
  CHECK(resources_in(kV2Mount, "0::/pods/a:b/server\n",
                     {{"pods/memory.max", "9000\n"},
                      {"pods/cpu.max", "250000 100000\n"},
                      {"pods/a:b/memory.max", "512\n"},
                      {"pods/a:b/cpu.max", "max 100000\n"},
                      {"pods/a:b/server/memory.max", "max\n"},
                      {"pods/a:b/server/cpu.max", "800000 100000\n"},
                      {"pods/other/memory.max", "1\n"}}) == Resources{512, 3});
}

TEST_CASE("cgroup v2: a container sees its limits at the top, and memory.high counts") {
  CHECK(resources_in(
            kV2Mount, "0::/\n",
            {{"memory.max", "512\n"}, {"memory.high", "400\n"}, {"cpu.max", "10000 100000\n"}}) ==
        Resources{400, 1});
}

TEST_CASE("cgroup v1: each controller has its own mount, which may begin at the container") {
  const std::string mounts =
      "31 30 0:27 /my\\040box /sys/fs/cgroup/memory ro - cgroup cgroup rw,memory\n"
      "32 30 0:28 / /sys/fs/cgroup/cpu,cpuacct ro master:9 - cgroup cgroup rw,cpu,cpuacct\n"
      "33 30 0:29 / /sys/fs/cgroup/unified ro - cgroup2 cgroup2 rw\n";
  const std::string groups = "4:memory:/my box/server\n3:cpu,cpuacct:/slow/server\n0::/\n";
  std::map<std::string, std::string> files{
      {"memory/memory.limit_in_bytes", "9223372036854771712\n"},
      {"memory/server/memory.limit_in_bytes", "700\n"},
      {"cpu,cpuacct/slow/cpu.cfs_quota_us", "100000\n"},
      {"cpu,cpuacct/slow/cpu.cfs_period_us", "50000\n"},
      {"cpu,cpuacct/slow/server/cpu.cfs_quota_us", "-1\n"},
      {"cpu,cpuacct/slow/server/cpu.cfs_period_us", "100000\n"}};
  CHECK(resources_in(mounts, groups, files) == Resources{700, 2});
  files["memory/memory.stat"] = "cache 1\nhierarchical_memory_limit 600\ntotal_cache 2\n";
  CHECK(resources_in(mounts, groups, files) == Resources{600, 2});
}

TEST_CASE("a cgroup never gives more than the machine has") {
  CHECK(resources_in(kV2Mount, "0::/\n",
                     {{"memory.max", "99000\n"}, {"cpu.max", "3200000 100000\n"}}) ==
        kLargeMachine);
}

TEST_CASE("files that are missing, malformed or of another cgroup set no limit") {
  CHECK(resources_in("", "", {}) == kLargeMachine);
  CHECK(resources_in(kV2Mount, "0::/a\n", {{"a/memory.max", "?"}, {"a/cpu.max", "5 0"}}) ==
        kLargeMachine);
  CHECK(resources_in(kV2Mount, "0::/../other\n", {{"memory.max", "512\n"}}) == kLargeMachine);
}

}  // namespace
}  // namespace quorate
