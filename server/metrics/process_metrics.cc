#include "server/metrics/process_metrics.h"

#include <charconv>
#include <filesystem>
#include <fstream>
#include <limits>
#include <sstream>
#include <string>
#include <sys/resource.h>
#include <unistd.h>

#include "common/sys/heap.h"
#include "common/sys/resources.h"
#include "common/version.h"
#include "server/metrics/text.h"

namespace quorate::metrics {
namespace {

// Reads up to 64 KiB of a file in /proc.
std::string contents(const char* path) {
  constexpr std::size_t kMax = std::size_t{1} << 16;
  std::ifstream in{path, std::ios::binary};
  std::string bytes(kMax, '\0');
  in.read(bytes.data(), static_cast<std::streamsize>(bytes.size()));
  bytes.resize(static_cast<std::size_t>(in.gcount()));
  return bytes;
}

class Families {
 public:
  void add(MetricType type, const char* name, const char* help, Series series) {
    all_.push_back({name, help, type, {std::move(series)}});
  }
  void gauge(const char* name, const char* help, double value) {
    add(MetricType::gauge, name, help, {.value = value});
  }
  // Without a value, a scrape omits the family.
  void counter(const char* name, const char* help, std::optional<double> value) {
    all_.push_back({name, help, MetricType::counter});
    if (value) all_.back().series.push_back({.value = *value});
  }
  [[nodiscard]] std::vector<Reading> take() { return std::move(all_); }

 private:
  std::vector<Reading> all_;
};

template <class Number>
double number(Number value) {
  return static_cast<double>(value);
}

rlim_t limit_of(__rlimit_resource resource) {
  rlimit limit{};
  return ::getrlimit(resource, &limit) == 0 ? limit.rlim_cur : 0;
}

std::size_t open_files() {
  std::error_code error;
  std::size_t count = 0;
  for (std::filesystem::directory_iterator at{"/proc/self/fd", error}, end; !error && at != end;
       at.increment(error)) {
    ++count;
  }
  return count > 0 ? count - 1 : 0;  // one is the directory being read
}

// Seconds since 1970 at which the machine started; does not change while it runs.
double boot_seconds() {
  std::istringstream lines{contents("/proc/stat")};
  for (std::string line; std::getline(lines, line);) {
    if (line.starts_with("btime ")) return std::stod(line.substr(6));
  }
  return 0;
}

void add_files(Families& families) {
  const double used = number(open_files());
  const double limit = number(limit_of(RLIMIT_NOFILE));
  families.gauge("os_fd_used", "Files and connections that are open.", used);
  families.gauge("os_fd_limit", "The process's limit of open files and connections.", limit);
  families.gauge(
      "process_open_fds",
      "Files and connections that are open. Near the process's limit, new clients cannot connect.",
      used);
  families.gauge("process_max_fds", "The process's limit of open files and connections.", limit);
}

void add_stat(Families& families, const ProcessStat& stat, double boot) {
  const double ticks_per_second = number(::sysconf(_SC_CLK_TCK));
  families.counter("process_cpu_seconds_total",
                   "Seconds of CPU time that all threads have used, including those in the kernel.",
                   number(stat.cpu_ticks) / ticks_per_second);
  families.gauge("process_start_time_seconds",
                 "When this process started, in Unix seconds. A change means a restart.",
                 boot + number(stat.start_ticks) / ticks_per_second);
  families.gauge("process_resident_memory_bytes",
                 "Bytes of the process that are in RAM, including mapped pages of the backend, "
                 "which the kernel can reclaim.",
                 number(stat.resident_pages) * number(::sysconf(_SC_PAGESIZE)));
  families.gauge(
      "process_virtual_memory_bytes",
      "Bytes of address space, including the map of the backend. It says little about RAM.",
      number(stat.virtual_bytes));
  families.gauge("process_virtual_memory_max_bytes",
                 "The process's limit of address space, in bytes.", number(limit_of(RLIMIT_AS)));
  families.gauge("go_goroutines", "OS threads of this process; it has no goroutines.",
                 number(stat.threads));
  families.gauge("go_threads", "OS threads of this process.", number(stat.threads));
}

void add_network(Families& families) {
  const auto bytes = parse_netstat(contents("/proc/self/net/netstat"));
  families.counter(
      "process_network_receive_bytes_total",
      "Bytes that have arrived in this process's network namespace, also for other processes.",
      bytes ? std::optional{number(bytes->received)} : std::nullopt);
  families.counter(
      "process_network_transmit_bytes_total",
      "Bytes that have left this process's network namespace, also from other processes.",
      bytes ? std::optional{number(bytes->sent)} : std::nullopt);
}

void add_memory(Families& families) {
  const HeapUse heap = heap_use();
  const double used = number(heap.used_bytes);
  const double obtained = number(heap.obtained_bytes);
  families.gauge("go_memstats_alloc_bytes", "Bytes of the C++ heap that hold objects.", used);
  families.gauge("go_memstats_heap_alloc_bytes", "Bytes of the C++ heap that hold objects.", used);
  families.gauge("go_memstats_heap_inuse_bytes", "Bytes of the C++ heap that hold objects.", used);
  families.gauge("go_memstats_heap_idle_bytes",
                 "Bytes of the C++ heap that the allocator keeps for later.", obtained - used);
  families.gauge("go_memstats_heap_sys_bytes", "Bytes of the C++ heap, used or kept for later.",
                 obtained);
  families.gauge("go_memstats_sys_bytes", "Bytes of the C++ heap, used or kept for later.",
                 obtained);
}

// Go's metrics that have no meaning here. They are always 0.
void add_nothing(Families& families) {
  constexpr const char* kHelp = "Always 0: this server has no Go runtime.";
  for (const char* name :
       {"go_gc_gogc_percent", "go_memstats_buck_hash_sys_bytes", "go_memstats_gc_sys_bytes",
        "go_memstats_heap_objects", "go_memstats_heap_released_bytes",
        "go_memstats_last_gc_time_seconds", "go_memstats_mcache_inuse_bytes",
        "go_memstats_mcache_sys_bytes", "go_memstats_mspan_inuse_bytes",
        "go_memstats_mspan_sys_bytes", "go_memstats_next_gc_bytes", "go_memstats_other_sys_bytes",
        "go_memstats_stack_inuse_bytes", "go_memstats_stack_sys_bytes"}) {
    families.gauge(name, kHelp, 0);
  }
  for (const char* name : {"go_memstats_alloc_bytes_total", "go_memstats_frees_total",
                           "go_memstats_lookups_total", "go_memstats_mallocs_total"}) {
    families.counter(name, kHelp, 0);
  }
  families.add(MetricType::summary, "go_gc_duration_seconds", kHelp,
               {.steps = {{0, 0}, {0.25, 0}, {0.5, 0}, {0.75, 0}, {1, 0}}});
}

void add_environment(Families& families) {
  static const unsigned cpus = usable_resources().cpus;
  families.add(MetricType::gauge, "go_info",
               "Always 1. The label says that this server is not written in Go.",
               {.labels = {{"version", std::string{kGoVersion}}}, .value = 1});
  families.gauge("go_gc_gomemlimit_bytes",
                 "Always the largest value: this server has no Go runtime.",
                 number(std::numeric_limits<std::int64_t>::max()));
  families.gauge("go_sched_gomaxprocs_threads",
                 "Number of threads that can run at a time, one for each CPU.", number(cpus));
}

std::vector<std::string_view> words(std::string_view text) {
  std::vector<std::string_view> all;
  while (true) {
    const auto begin = text.find_first_not_of(" \n");
    if (begin == std::string_view::npos) return all;
    const auto end = std::min(text.find_first_of(" \n", begin), text.size());
    all.push_back(text.substr(begin, end - begin));
    text.remove_prefix(end);
  }
}

std::optional<std::uint64_t> unsigned_number(std::string_view text) {
  std::uint64_t value = 0;
  const char* const end = text.data() + text.size();
  const auto [stop, error] = std::from_chars(text.data(), end, value);
  if (error != std::errc{} || stop != end) return std::nullopt;
  return value;
}

}  // namespace

std::optional<ProcessStat> parse_process_stat(std::string_view text) {
  const auto name_end = text.rfind(')');
  if (name_end == std::string_view::npos) return std::nullopt;
  // Counted from the state, which proc(5) numbers 3.
  const auto fields = words(text.substr(name_end + 1));
  constexpr std::size_t kUser = 11, kSystem = 12, kThreads = 17, kStart = 19, kVirtual = 20,
                        kResident = 21;
  if (fields.size() <= kResident) return std::nullopt;
  const auto user = unsigned_number(fields[kUser]);
  const auto system = unsigned_number(fields[kSystem]);
  const auto threads = unsigned_number(fields[kThreads]);
  const auto start = unsigned_number(fields[kStart]);
  const auto bytes = unsigned_number(fields[kVirtual]);
  const auto pages = unsigned_number(fields[kResident]);
  if (!user || !system || !threads || !start || !bytes || !pages) return std::nullopt;
  return ProcessStat{*user + *system, *threads, *start, *bytes, *pages};
}

std::optional<NetworkBytes> parse_netstat(std::string_view text) {
  // Two lines each: "IpExt: NAME NAME .." and "IpExt: 1 2 ..".
  constexpr std::string_view kHead = "IpExt:";
  const auto first = text.find(kHead);
  if (first == std::string_view::npos) return std::nullopt;
  const auto second = text.find(kHead, first + kHead.size());
  if (second == std::string_view::npos) return std::nullopt;
  const auto names = words(text.substr(first, second - first));
  auto values = words(text.substr(second, text.find('\n', second) - second));
  NetworkBytes bytes;
  bool has_received = false;
  bool has_sent = false;
  for (std::size_t i = 0; i < std::min(names.size(), values.size()); ++i) {
    const auto value = unsigned_number(values[i]);
    if (names[i] == "InOctets" && value) {
      bytes.received = *value;
      has_received = true;
    } else if (names[i] == "OutOctets" && value) {
      bytes.sent = *value;
      has_sent = true;
    }
  }
  if (!has_received || !has_sent) return std::nullopt;
  return bytes;
}

void add_process(Registry& registry) {
  registry.add([boot = boot_seconds()] {
    Families families;
    add_files(families);
    if (const auto stat = parse_process_stat(contents("/proc/self/stat"))) {
      add_stat(families, *stat, boot);
    }
    add_network(families);
    add_memory(families);
    add_nothing(families);
    add_environment(families);
    return families.take();
  });
}

}  // namespace quorate::metrics
