// The fuzzer's properties over mutations of valid files, for everyday runs.
#include "tests/fuzz/etcd_files_fuzz.h"

#include <array>
#include <cstdlib>
#include <string>

#include <doctest/doctest.h>

#include "common/rng.h"
#include "server/v2store/command.h"
#include "tests/common/test_seed.h"
#include "tests/datadir/etcd/crafted_log.h"
#include "tests/sim/fake_disk.h"

using namespace quorate;
using namespace quorate::datadir::etcd;
using namespace quorate::datadir::etcd::testing;
using quorate::fuzz::EtcdInput;

namespace {

// Leaders come and go, overwrite entries, and send snapshots.
CraftedLog random_log(Rng& rng, std::string* first_file) {
  CraftedLog log;
  std::uint64_t last = 0;
  std::uint64_t commit = 0;
  std::uint64_t term = 1;
  for (int step = 0; step < 30; ++step) {
    if (step == 15 && first_file != nullptr) *first_file = log.cut();
    const auto kind = rng.below(12);
    if (kind == 0) {
      log.entry(last = commit + 1, ++term);
    } else if (kind == 1) {
      log.snapshot(commit = last = commit + 1 + rng.below(5), ++term);
      log.hard_state(term, 0, commit);
    } else if (kind < 4) {
      log.hard_state(term, 0, commit = last);
    } else if (kind < 8) {
      const auto type = static_cast<raftpb::ConfChangeType>(rng.below(4));
      log.entry(++last, term, change_data(type, 1 + rng.below(3)), raftpb::EntryConfChange);
    } else {
      const std::array keys{"/1/a", "/0/version", "/0/members/1/attributes", "/0/members"};
      const v2store::Command put{.key = keys[rng.below(keys.size())], .value = SharedBytes{"{}"}};
      log.entry(++last, term, v2store::encode_command(put));
    }
  }
  return log;
}

std::string short_records(const std::string& file) {
  sim::FakeDisk disk{Rng{1}};
  disk.put("/file", file);
  auto reader = RecordReader::open(disk, {"/file", file.size()}, {});
  std::string bytes;
  while (const auto record = reader->next().value()) {
    bytes += {static_cast<char>(record->type), static_cast<char>(record->data.size())};
    bytes += record->data;
  }
  return bytes;
}

std::string sound_input(EtcdInput kind, Rng& rng) {
  std::string bytes;
  if (kind == EtcdInput::log_files) {
    const CraftedLog log = random_log(rng, &bytes);
    return bytes.append(fuzz::kNextFile).append(log.bytes()).append(rng.below(2) * 600, '\0');
  }
  if (kind == EtcdInput::crafted_records) return short_records(random_log(rng, nullptr).bytes());
  raftpb::Snapshot snapshot;
  snapshot.set_data(std::string{kCraftedDocument});
  snapshot.mutable_metadata()->mutable_conf_state()->add_voters(CraftedLog::kMember.value());
  return snapshot.SerializeAsString();
}

void corrupt(std::string& bytes, Rng& rng) {
  if (bytes.empty()) return;
  const auto at = rng.below(bytes.size());
  const auto span = 1 + rng.below(std::min<std::uint64_t>(bytes.size() - at, 100));
  const auto kind = rng.below(8);
  if (kind == 0) {
    bytes.replace(at, span, span, rng.chance(1, 2) ? '\0' : '\xff');
  } else if (kind == 1) {
    bytes.erase(at, span);
  } else if (kind == 2) {
    bytes.insert(at, bytes.substr(rng.below(bytes.size()), span));
  } else {
    bytes[at] = static_cast<char>(bytes[at] ^ (1 << rng.below(8)));
  }
}

std::uint64_t setting(const char* name, std::uint64_t otherwise) {
  const char* const text = std::getenv(name);
  return text == nullptr ? otherwise : std::stoull(text);
}

}  // namespace

TEST_CASE("corrupt files of etcd are read or refused, and never crash the reader") {
  const std::uint64_t rounds = setting("QUORATE_FUZZ_ROUNDS", 6000);
  const std::uint64_t seed = first_seed();
  MESSAGE("replay with: QUORATE_SEED=" << seed << " QUORATE_FUZZ_ROUNDS=" << rounds
                                       << " etcd_files_fuzz_test");
  Rng rng{seed};
  for (std::uint64_t round = 0; round < rounds; ++round) {
    CAPTURE(round);
    const auto kind = static_cast<EtcdInput>(round % 3);
    std::string bytes = sound_input(kind, rng);
    const auto changes = rng.below(4);
    for (std::uint64_t n = 0; n < changes; ++n) corrupt(bytes, rng);
    const bool is_accepted = fuzz::check_etcd_files(static_cast<char>(kind) + bytes);
    if (changes == 0) REQUIRE(is_accepted);
  }
}
