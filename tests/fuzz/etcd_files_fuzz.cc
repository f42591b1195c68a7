#include "tests/fuzz/etcd_files_fuzz.h"

#include <cstddef>
#include <string>

#include "common/boltfile/cursor.h"
#include "common/crc32c.h"
#include "common/wire.h"
#include "server/datadir/etcd/etcd_log.h"
#include "server/datadir/etcd/v2_replay.h"
#include "server/raft/configuration.h"
#include "tests/fuzz/parsers/memory_file.h"
#include "tests/fuzz/targets.h"
#include "tests/sim/fake_disk.h"

namespace quorate::fuzz {
namespace {

using namespace datadir::etcd;

// A log that is accepted has consecutive entries, whose terms never go back.
bool check_log_files(std::string_view bytes) {
  sim::FakeDisk disk{Rng{1}};
  ENSURE(disk.make_dir("/wal").has_value());
  const std::size_t cut = bytes.find(kNextFile);
  disk.put("/wal/" + log_file_name(0, Index{}), std::string{bytes.substr(0, cut)});
  if (cut != std::string_view::npos) {
    disk.put("/wal/" + log_file_name(1, Index{}),
             std::string{bytes.substr(cut + kNextFile.size())});
  }
  auto log = EtcdLog::read(disk, "/wal", [](std::uint64_t) { return Status{}; });
  if (!log) return false;
  const EtcdLog::Snapshot start = log->snapshots().front();
  if (!log->start_after(start)) return false;
  raft::Entry last{start.term, start.index};
  V2Replay replay{std::set<MemberId>{}};
  const Status read = log->read_entries(start.index, log->last_index(), [&](raft::Entry entry) {
    ENSURE(entry.index == last.index.next());
    ENSURE(entry.term >= last.term);
    ENSURE(entry.term == log->term_at(entry.index));
    (void)replay.apply(entry);
    last = std::move(entry);
    return Status{};
  });
  ENSURE(read.has_value());
  ENSURE(last.index == log->last_index());
  ENSURE(last.index >= log->hard_state().commit);
  ENSURE(raft::check_conf(replay.conf()).has_value());
  (void)replay.buckets();
  return true;
}

std::string with_checksums(std::string_view bytes) {
  std::string file;
  std::uint32_t checksum = 0;
  append_record(RecordType::checksum, {}, checksum, file);
  while (bytes.size() >= 2) {
    const std::string_view data = bytes.substr(2, static_cast<unsigned char>(bytes[1]));
    append_record(static_cast<RecordType>(bytes[0]), data, checksum, file);
    bytes.remove_prefix(2 + data.size());
  }
  return file;
}

bool check_snap_file(std::string_view snapshot) {
  (void)parse_snap_file(snapshot);
  std::string bytes;
  wire::append_number(1, std::uint64_t{crc32c(0, snapshot)}, bytes);
  wire::append_bytes(2, snapshot, bytes);
  const auto file = parse_snap_file(bytes);
  V2Replay replay{std::set<MemberId>{}};
  if (!file || !replay.load(*file)) return false;
  ENSURE(raft::check_conf(replay.conf()).has_value());
  ENSURE(replay.buckets().has_value());
  return true;
}

std::string with_meta_pages(std::string_view bytes) {
  boltfile::Meta meta{.page_bytes = kBoltPageBytes, .root = take_byte(bytes)};
  if (const unsigned page = take_byte(bytes); page != 0) meta.freelist = page;
  meta.high_water = 2 + (bytes.size() + kBoltPageBytes - 1) / kBoltPageBytes;
  std::string file = make_meta_page(0, meta) + make_meta_page(1, meta);
  file.append(bytes).resize(meta.high_water * kBoltPageBytes);
  return file;
}

// In a file that passes the check, a search finds the same pairs as a walk.
void check_bolt_bucket(const boltfile::Bucket& bucket, const Status& checked) {
  std::string previous;
  boltfile::Cursor cursor = bucket.cursor();
  for (auto pair = cursor.next(); pair && *pair; pair = cursor.next()) {
    ENSURE(std::exchange(previous, (*pair)->key) < (*pair)->key);
    const auto found = bucket.find((*pair)->key);
    ENSURE(!checked || found.value() == (*pair)->value);
  }
  const auto last = bucket.last_key();
  ENSURE(!checked || last.value().value_or("") == previous);
}

bool check_bolt_file(std::string_view bytes) {
  const auto file = boltfile::File::open(MemoryFile{bytes}.path());
  if (!file) return false;
  const Status checked = file->check();
  ENSURE(file->digest() || !checked);
  boltfile::Cursor names = file->root().cursor();
  for (auto name = names.next(); name && *name; name = names.next()) {
    const auto bucket = file->bucket((*name)->key);
    ENSURE(!checked || bucket.value());
    if (bucket && *bucket) check_bolt_bucket(**bucket, checked);
  }
  return checked.has_value();
}

}  // namespace

bool check_etcd_files(std::string_view input) {
  if (input.empty()) return false;
  const auto kind = static_cast<EtcdInput>(static_cast<unsigned char>(input[0]) % kEtcdInputCount);
  input.remove_prefix(1);
  if (kind == EtcdInput::crafted_snap) return check_snap_file(input);
  if (kind == EtcdInput::crafted_pages) return check_bolt_file(with_meta_pages(input));
  return check_log_files(kind == EtcdInput::log_files ? std::string{input} : with_checksums(input));
}

}  // namespace quorate::fuzz
