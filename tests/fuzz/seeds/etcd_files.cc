// Valid WAL, .snap and bbolt files of etcd.
#include <array>

#include "server/v2store/command.h"
#include "tests/fuzz/etcd_files_fuzz.h"
#include "tests/fuzz/targets.h"
#include "tests/sim/fake_disk.h"
#include "tests/unit/boltfile/images.h"
#include "tests/unit/datadir/etcd/crafted_log.h"

namespace quorate::fuzz {
namespace {

using namespace datadir::etcd;
using namespace datadir::etcd::testing;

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

// Our writer makes no freelist, so half of the files get an empty one here.
std::string bolt_pages(Rng& rng) {
  std::string file = boltfile::write_snapshot(
      {{"key", boltfile::random_pairs(rng, rng.below(10), 8, 1500)}, {"meta", {{"a", "b"}}}},
      {kBoltPageBytes});
  const boltfile::Meta meta = boltfile::choose_meta(file).value();
  const boltfile::PageId freelist = rng.below(2) * meta.high_water;
  if (freelist != 0) boltfile::append_head({freelist, boltfile::kFreelistFlag}, file);
  return std::string{static_cast<char>(meta.root), static_cast<char>(freelist)} +
         file.substr(std::size_t{2} * kBoltPageBytes);
}

}  // namespace

std::string valid_input(EtcdInput kind, Rng& rng) {
  std::string bytes;
  if (kind == EtcdInput::log_files) {
    const CraftedLog log = random_log(rng, &bytes);
    return bytes.append(kNextFile).append(log.bytes()).append(rng.below(2) * 600, '\0');
  }
  if (kind == EtcdInput::crafted_records) return short_records(random_log(rng, nullptr).bytes());
  if (kind == EtcdInput::crafted_pages) return bolt_pages(rng);
  raftpb::Snapshot snapshot;
  snapshot.set_data(std::string{kCraftedDocument});
  snapshot.mutable_metadata()->mutable_conf_state()->add_voters(CraftedLog::kMember.value());
  return snapshot.SerializeAsString();
}

Target etcd_files_target() {
  Target target{[](std::string_view input) { check_etcd_files(input); }, {}};
  Rng rng{1};
  for (unsigned i = 0; i < 10 * kEtcdInputCount; ++i) {
    const auto kind = static_cast<EtcdInput>(i % kEtcdInputCount);
    target.seeds.push_back(static_cast<char>(kind) + valid_input(kind, rng));
  }
  return target;
}

}  // namespace quorate::fuzz
