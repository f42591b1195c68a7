#include "common/sys/resources.h"

#include <algorithm>
#include <fstream>
#include <iterator>
#include <optional>
#include <sched.h>
#include <sstream>
#include <string>
#include <thread>
#include <unistd.h>
#include <vector>

#include "common/text/comma_list.h"

namespace quorate {
namespace {

// The files are described in cgroups(7), proc(5) and the kernel's admin-guide/cgroup-v2.rst.
struct CgroupMount {
  std::vector<std::string> options;  // in v1 they name the controllers
  bool is_v2 = false;
  std::filesystem::path top;  // the cgroup that is mounted; a container may see only its own
  std::filesystem::path point;
};

// mountinfo writes a space or a backslash as a backslash and three octal digits.
std::string without_octal_escapes(const std::string& text) {
  std::string out;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] != '\\' || i + 3 >= text.size()) {
      out += text[i];
      continue;
    }
    out +=
        static_cast<char>((text[i + 1] - '0') * 64 + (text[i + 2] - '0') * 8 + text[i + 3] - '0');
    i += 3;
  }
  return out;
}

// A line is: ID PARENT DEVICE TOP POINT OPTIONS [TAG...] - TYPE SOURCE OPTIONS
std::vector<CgroupMount> cgroup_mounts(const std::filesystem::path& root) {
  std::vector<CgroupMount> mounts;
  std::ifstream file{root / "proc/self/mountinfo"};
  for (std::string line; std::getline(file, line);) {
    if (line.find(" - cgroup") == std::string::npos) continue;
    std::istringstream text{line};
    const std::vector<std::string> words{std::istream_iterator<std::string>{text}, {}};
    if (words.size() < 9) continue;
    mounts.push_back({split_commas(words.back()), line.find(" - cgroup2 ") != std::string::npos,
                      without_octal_escapes(words[3]), without_octal_escapes(words[4])});
  }
  return mounts;
}

// Nothing for "max" and for -1, which mean no limit.
std::optional<std::uint64_t> next_limit(std::istream& text) {
  std::int64_t number = 0;
  if (!(text >> number) || number <= 0) return std::nullopt;
  return static_cast<std::uint64_t>(number);
}

void lower_memory(Resources& resources, std::istream&& text) {
  if (const auto limit = next_limit(text)) {
    resources.memory_bytes = std::min(resources.memory_bytes, *limit);
  }
}

void lower_cpus(Resources& resources, std::istream& quota_text, std::istream& period_text) {
  const auto quota = next_limit(quota_text);
  const auto period = next_limit(period_text);
  if (!quota || !period) return;
  const std::uint64_t cpus = (*quota + *period - 1) / *period;
  resources.cpus = static_cast<unsigned>(std::min<std::uint64_t>(resources.cpus, cpus));
}

void lower_to_v2_group(Resources& resources, const std::filesystem::path& group) {
  lower_memory(resources, std::ifstream{group / "memory.max"});
  // Above memory.high, the kernel nearly stops the process.
  lower_memory(resources, std::ifstream{group / "memory.high"});
  std::ifstream cpu{group / "cpu.max"};
  lower_cpus(resources, cpu, cpu);
}

void lower_to_v1_group(Resources& resources, const std::filesystem::path& group) {
  lower_memory(resources, std::ifstream{group / "memory.limit_in_bytes"});
  // This limit includes the ancestors that a container cannot see.
  std::ifstream statistics{group / "memory.stat"};
  for (std::string word; statistics >> word;) {
    if (word == "hierarchical_memory_limit") {
      lower_memory(resources, std::move(statistics));
      break;
    }
  }
  std::ifstream quota{group / "cpu.cfs_quota_us"};
  std::ifstream period{group / "cpu.cfs_period_us"};
  lower_cpus(resources, quota, period);
}

// `controllers` is empty in v2.
bool has_limits_of(const CgroupMount& mount, const std::string& controllers) {
  if (controllers.empty()) return mount.is_v2;
  return std::ranges::any_of(split_commas(controllers), [&](const std::string& name) {
    return (name == "memory" || name == "cpu") && std::ranges::count(mount.options, name) > 0;
  });
}

unsigned allowed_cpus() {
  cpu_set_t set;
  // This fails on a machine with more than 1,024 CPUs.
  if (::sched_getaffinity(0, sizeof set, &set) == 0) return static_cast<unsigned>(CPU_COUNT(&set));
  return std::max(std::thread::hardware_concurrency(), 1u);
}

}  // namespace

Resources within_cgroups(Resources machine, const std::filesystem::path& root) {
  const std::vector<CgroupMount> mounts = cgroup_mounts(root);
  std::ifstream groups{root / "proc/self/cgroup"};
  std::string id;
  std::string controllers;
  std::string own;
  while (std::getline(groups, id, ':') && std::getline(groups, controllers, ':') &&
         std::getline(groups, own)) {
    for (const CgroupMount& mount : mounts) {
      if (!has_limits_of(mount, controllers)) continue;
      const auto below = std::filesystem::path{own}.lexically_relative(mount.top);
      if (below.empty() || *below.begin() == "..") continue;  // the mount shows other cgroups
      const auto lower = mount.is_v2 ? lower_to_v2_group : lower_to_v1_group;
      std::filesystem::path group = root / mount.point.relative_path();
      lower(machine, group);
      for (const auto& name : below) lower(machine, group /= name);
    }
  }
  return machine;
}

Resources usable_resources() {
  Resources machine{.cpus = allowed_cpus()};
  if (const long pages = ::sysconf(_SC_PHYS_PAGES); pages > 0) {
    machine.memory_bytes = static_cast<std::uint64_t>(pages * ::sysconf(_SC_PAGESIZE));
  }
  return within_cgroups(machine, "/");
}

}  // namespace quorate
