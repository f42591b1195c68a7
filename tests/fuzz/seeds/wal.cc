// Valid WALs.
#include "server/wal/wal.h"

#include "server/wal/directory.h"
#include "server/wal/format.h"
#include "tests/fuzz/targets.h"
#include "tests/fuzz/wal_fuzz.h"
#include "tests/sim/fake_disk.h"
#include "tests/sim/manual_executor.h"
#include "tests/unit/wal/encoded.h"
#include "tests/unit/wal/workload.h"

namespace quorate::wal {

std::vector<std::string> real_files(Rng rng, std::size_t count) {
  sim::FakeDisk disk{rng.fork()};
  disk.set_block_bytes(512);
  sim::ManualExecutor executor;
  SystemClock clock;
  Options options;
  options.dir = "/wal";
  options.segment_bytes_first = options.segment_bytes_max = 8192;
  const auto wal =
      Wal::create({.disk = disk, .executor = executor, .clock = clock, .worker = &executor},
                  options, {ClusterId{1}, MemberId{2}});
  Workload workload{rng.fork()};
  while (read_directory(disk, "/wal").value().segments.size() < count) {
    auto step = workload.next();
    if (step.batch) wal.value()->append(std::move(*step.batch), [](const WriteStats&) {});
    executor.run();
  }
  std::vector<std::string> files;
  const auto items = disk.list("/wal");
  for (const DirItem& item : items.value()) {
    if (item.name.ends_with(".wal")) files.push_back(disk.bytes("/wal/" + item.name));
  }
  return files;
}

std::vector<std::string> real_records(Rng rng) {
  Workload workload{rng};
  std::vector<std::string> chunks;
  while (chunks.size() < 5) {
    const auto step = workload.next();
    if (!step.batch) continue;
    Text text;
    encode(*step.batch, text);
    chunks.push_back(text.text);
  }
  return chunks;
}

}  // namespace quorate::wal

namespace quorate::fuzz {

Target wal_target() {
  Target target{[](std::string_view input) { wal::check_fuzz_input(input); }, {}};
  Rng rng{1};
  for (int i = 0; i < 10; ++i) {
    target.seeds.push_back(fuzz_input(wal::FuzzInput::raw, wal::real_files(rng.fork(), 2)));
    target.seeds.push_back(fuzz_input(wal::FuzzInput::crafted, wal::real_records(rng.fork())));
  }
  return target;
}

}  // namespace quorate::fuzz
