// Time and memory of the v2 store with a million files, and the memory that a running
// etcd takes for the same. Run by hand:
//   QUORATE_PEERS=build/peers keyspace_bench [files]
// Files are spread over directories of a thousand each. Memory is what the process has grown by.
#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <fstream>
#include <memory>
#include <string>
#include <thread>
#include <unistd.h>
#include <vector>

#include "common/sys/heap.h"
#include "server/v2store/document/document.h"
#include "server/v2store/event_json.h"
#include "server/v2store/namespaces.h"
#include "server/v2store/store.h"
#include "tests/support/peers/etcd_process.h"
#include "tests/support/peers/http_client.h"

using namespace quorate;
using namespace quorate::v2store;

namespace {

constexpr std::size_t kFilesEach = 1000;
constexpr std::string_view kValue = "http://10.0.0.1:8080/health";
constexpr std::size_t kClients = 64;
constexpr std::size_t kWatchers = 10'000;

std::string key_of(std::size_t n) {
  char text[64];
  std::snprintf(text, sizeof text, "/services/app-%05zu/instance-%08zu", n / kFilesEach, n);
  return text;
}

double resident_mb() {
  std::ifstream statm{"/proc/self/statm"};
  double size = 0;
  double resident = 0;
  statm >> size >> resident;
  return resident * static_cast<double>(sysconf(_SC_PAGESIZE)) / 1e6;
}

class Stopwatch {
 public:
  void lap(const char* what, std::size_t operations) {
    const double seconds = std::chrono::duration<double>(Clock::now() - begin_).count();
    std::printf("%-40s %9.2f us each %10.1f ms\n", what,
                seconds * 1e6 / static_cast<double>(operations), seconds * 1e3);
    begin_ = Clock::now();
  }
  void restart() { begin_ = Clock::now(); }

 private:
  using Clock = std::chrono::steady_clock;
  Clock::time_point begin_ = Clock::now();
};

Command command(Operation operation, std::string_view key) {
  Command made;
  made.operation = operation;
  made.key = std::string{kKeys}.append(key);
  made.value = SharedBytes{kValue};
  return made;
}

struct Watcher final : WatchPort {
  std::size_t* bytes = nullptr;
  std::unique_ptr<Watch> watch{};
  bool on_event(const EventPtr& event) override {
    *bytes += event->bytes();
    return true;
  }
  void on_lost() override {}
};

void wake_watchers(Store& v2_store, Stopwatch& watch) {
  std::size_t bytes = 0;
  std::vector<Watcher> watchers(kWatchers);
  const std::string key = std::string{kKeys} + key_of(7);
  watch.restart();
  for (Watcher& each : watchers) {
    each.bytes = &bytes;
    each.watch = std::move(v2_store.watch({.key = key}, each).value());
    each.watch->resume();
  }
  watch.lap("watch one key, 10,000 clients", kWatchers);
  (void)v2_store.apply(command(Operation::set, key_of(7)));
  watch.lap("wake them all by one set", kWatchers);
  if (bytes < kWatchers) std::abort();
}

void measure_ours(std::size_t files) {
  Store v2_store;
  const double before = resident_mb();
  Stopwatch watch;
  const auto each_file = [&](const char* what, Operation operation) {
    watch.restart();
    for (std::size_t n = 0; n < files; ++n) {
      // Visit every file, in a scattered order that defeats the CPU's caches.
      const auto response = v2_store.apply(command(operation, key_of(n * 7919 % files)));
      if (!response) std::abort();
      // Drain the changes regularly, as the server does.
      if (n % 1000 == 0) (void)v2_store.take_changes();
    }
    watch.lap(what, files);
    (void)v2_store.take_changes();
  };
  each_file("set, new", Operation::set);
  release_free_heap();
  std::printf("%-40s %9.1f MB\n", "quorate: memory for that", resident_mb() - before);
  each_file("get", Operation::get);
  each_file("set, over", Operation::set);
  wake_watchers(v2_store, watch);

  watch.restart();
  std::string listing;
  append_get_event(**v2_store.get(kKeys), Listing::everything_below, {}, kKeys, listing);
  watch.lap("list everything", files);
  std::string document;
  save_document(v2_store, [&](std::string_view chunk) { document += chunk; });
  watch.lap("save a document", files);
  Store loaded;
  watch.restart();
  if (!load_document(document, loaded)) std::abort();
  watch.lap("load it", files);
  Command all = command(Operation::remove, "/services");
  all.is_recursive = true;
  (void)v2_store.apply(all);
  watch.lap("remove everything", files);
}

double metric(test::HttpClient& client, const std::string& name) {
  const std::string page = client.ask("GET", "/metrics").body;
  return std::stod(page.substr(page.find('\n' + name + ' ') + name.size() + 2));
}

void measure_etcd(std::size_t files) {
  test::EtcdProcess::Options options;
  options.more_flags = {"--enable-v2=true"};
  const test::EtcdProcess etcd{options};
  while (etcd.log().find("serving client traffic") == std::string::npos) {
    std::this_thread::yield();
  }
  test::HttpClient client{etcd.endpoint()};
  const double before = metric(client, "process_resident_memory_bytes");
  std::atomic<std::size_t> next{0};
  std::vector<std::thread> threads;
  Stopwatch watch;
  for (std::size_t n = 0; n < kClients; ++n) {
    threads.emplace_back([&] {
      test::HttpClient own{etcd.endpoint()};
      const std::string form = "value=" + test::percent_encoded(kValue);
      for (std::size_t file = next++; file < files; file = next++) {
        if (own.ask("PUT", "/v2/keys" + key_of(file), form).status >= 300) std::abort();
      }
    });
  }
  for (std::thread& thread : threads) thread.join();
  watch.lap("etcd: set, new, over HTTP", files);
  std::printf("%-40s %9.1f MB\n", "etcd: memory for that",
              (metric(client, "process_resident_memory_bytes") - before) / 1e6);
  std::printf("%-40s %9.1f MB\n", "etcd: of it, in use on the heap",
              metric(client, "go_memstats_heap_inuse_bytes") / 1e6);
}

}  // namespace

int main(int argc, char** argv) {
  const std::size_t files = argc > 1 ? std::strtoull(argv[1], nullptr, 10) : 1'000'000;
  std::setvbuf(stdout, nullptr, _IOLBF, 0);
  measure_ours(files);
  if (test::peer_program("etcd")) {
    measure_etcd(files);
  } else {
    std::printf("QUORATE_PEERS names no directory with an etcd in it\n");
  }
  return 0;
}
