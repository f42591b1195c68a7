// Valid WALs.
#include "server/wal/format.h"
#include "tests/fuzz/targets.h"
#include "tests/fuzz/wal_fuzz.h"
#include "tests/wal/encoded.h"
#include "tests/wal/log_host.h"
#include "tests/wal/workload.h"

namespace quorate::wal {

std::vector<std::string> real_files(Rng rng) {
  LogHost host{rng.next()};
  auto wal = host.create();
  Workload workload{rng.fork()};
  while (host.segments().size() < 3) {
    auto step = workload.next();
    if (step.batch) host.append(*wal, std::move(*step.batch));
  }
  std::vector<std::string> files;
  for (const auto& [name, bytes] : host.image()) {
    if (name.ends_with(".wal")) files.push_back(bytes);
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
  Target target{wal::check_fuzz_input, {}};
  Rng rng{1};
  for (int i = 0; i < 10; ++i) {
    target.seeds.push_back(fuzz_input(wal::FuzzInput::raw, wal::real_files(rng.fork())));
    target.seeds.push_back(fuzz_input(wal::FuzzInput::crafted, wal::real_records(rng.fork())));
  }
  return target;
}

}  // namespace quorate::fuzz
