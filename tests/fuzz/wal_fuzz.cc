#include "tests/fuzz/wal_fuzz.h"

#include <cstdio>
#include <sstream>

#include "common/byte_order.h"
#include "common/clock.h"
#include "common/ensure.h"
#include "server/wal/dump/dump_log.h"
#include "server/wal/group_builder.h"
#include "server/wal/wal.h"
#include "tests/sim/fake_disk.h"
#include "tests/sim/manual_executor.h"

namespace quorate::wal {
namespace {

const std::string kFuzzDir = "/wal";
constexpr std::size_t kChunksMax = 8;

std::string_view take(std::string_view& from, std::size_t count) {
  const auto taken = from.substr(0, count);
  from.remove_prefix(taken.size());
  return taken;
}

std::vector<std::string> chunks_of(std::string_view input) {
  std::vector<std::string> chunks;
  while (input.size() >= 4 && chunks.size() < kChunksMax) {
    const auto size = get_little_endian<std::uint32_t>(take(input, 4).data());
    chunks.emplace_back(take(input, size));
  }
  return chunks;
}

std::string path_of(std::size_t sequence) {
  char name[32];
  std::snprintf(name, sizeof name, "/%08zx.wal", sequence);
  return kFuzzDir + name;
}

// One segment: a head, and each chunk as a group's records.
std::string craft(const std::vector<std::string>& chunks) {
  GroupBuilder builder;
  builder.begin({});
  encode(Head{}, builder);
  auto chain = builder.seal(1, 0);
  std::string bytes{builder.pages().substr(0, builder.sectors() * kSectorBytes)};
  for (const auto& records : chunks) {
    const auto page = bytes.size() / kPageBytes * kPageBytes;
    builder.begin(std::string_view{bytes}.substr(page));
    builder.append(records);
    chain = builder.seal(1, chain);
    const auto end = bytes.size() + builder.sectors() * kSectorBytes;
    bytes.resize(page);
    bytes += builder.pages();
    bytes.resize(end);
  }
  bytes.resize((bytes.size() / kPageBytes + 2) * kPageBytes);
  return bytes;
}

class FuzzedLog {
 public:
  explicit FuzzedLog(std::string_view input) : disk_{Rng{1}} {
    options_.dir = kFuzzDir;
    options_.segment_bytes_first = 8 * 1024;
    options_.segment_bytes_max = 16 * 1024;
    ENSURE(disk_.make_dir(kFuzzDir).has_value());
    if (input.empty()) return;
    const auto kind = static_cast<FuzzInput>(input[0] & 1);
    const auto chunks = chunks_of(input.substr(1));
    if (kind == FuzzInput::crafted) {
      disk_.put(path_of(1), craft(chunks));
    } else {
      for (std::size_t i = 0; i < chunks.size(); ++i) disk_.put(path_of(i + 1), chunks[i]);
    }
  }

  bool check() {
    const bool dumps = dump();
    auto opened = open();
    if (!opened) {
      ENSURE(!dumps);
      return false;
    }
    ENSURE(dumps);
    const auto contents = std::move(opened->contents);
    opened = open();
    ENSURE(opened.has_value());
    ENSURE(same(opened->contents, contents));
    append_to(*opened->wal, contents);
    opened = open();
    ENSURE(opened.has_value());
    ENSURE(opened->contents.entries.size() == contents.entries.size() + 1);
    return true;
  }

 private:
  static bool same(const Contents& a, const Contents& b) {
    return a.identity == b.identity && a.hard_state == b.hard_state && a.snapshot == b.snapshot &&
           a.start_index == b.start_index && a.start_term == b.start_term && a.entries == b.entries;
  }

  bool dump() {
    std::ostringstream out;
    return dump_log(disk_, kFuzzDir, Payload::hint, out).has_value();
  }

  Result<Wal::Opened> open() {
    disk_.end_process();
    return Wal::open({.disk = disk_, .executor = executor_, .clock = clock_, .worker = &worker_},
                     options_);
  }

  void append_to(Wal& wal, const Contents& contents) {
    const auto last =
        contents.entries.empty() ? contents.start_index : contents.entries.back().index;
    raft::Persist batch;
    batch.entries = {{.term = Term{9}, .index = last.next(), .data = SharedBytes{"more"}}};
    bool is_durable = false;
    wal.append(std::move(batch), [&](const WriteStats&) { is_durable = true; });
    worker_.run();
    executor_.run();
    ENSURE(is_durable);
  }

  sim::FakeDisk disk_;
  sim::ManualExecutor executor_;
  sim::ManualExecutor worker_;
  SystemClock clock_;
  Options options_;
};

}  // namespace

std::string fuzz_input(FuzzInput kind, const std::vector<std::string>& chunks) {
  std::string input(1, static_cast<char>(kind));
  for (const auto& chunk : chunks) {
    char size[4];
    put_little_endian(static_cast<std::uint32_t>(chunk.size()), size);
    input.append(size, sizeof size);
    input += chunk;
  }
  return input;
}

bool check_fuzz_input(std::string_view input) {
  return FuzzedLog{input}.check();
}

}  // namespace quorate::wal
