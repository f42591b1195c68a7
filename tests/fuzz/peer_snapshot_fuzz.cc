// An uploaded snapshot, on its way through the disk into a replica.
#include <atomic>
#include <stdexcept>

#include "common/crc32c.h"
#include "common/rng.h"
#include "common/sys/event_loop.h"
#include "server/backend/snapshot/etcd_snapshot.h"
#include "server/backend/snapshot/sqlite_snapshot.h"
#include "server/datadir/open/data_dir.h"
#include "server/datadir/snapshot/snapshot_receiver.h"
#include "server/replica/apply/conf_state_json.h"
#include "tests/fuzz/cluster_member.h"
#include "tests/fuzz/peer_fuzz.h"
#include "tests/unit/backend/sample_rows.h"
#include "tests/unit/common/temp_dir.h"

namespace quorate::fuzz {
namespace {

using replica::Bucket;
using replica::SnapshotFormat;

raft::SnapshotMeta image_place() {
  return {Index{9}, Term{1}, {{MemberId{1}, MemberId{2}, MemberId{3}}}};
}

void write_good_backend(const std::string& path) {
  using namespace backend::testing;
  std::vector<mvcc::RowPtr> rows;
  for (std::int64_t i = 1; i <= 6; ++i) rows.push_back(put_row(i, i % 2 == 0 ? "a" : "b", "v"));
  rows.push_back(tombstone_row(7, "a"));
  std::vector<replica::BackendBatch> batches;
  batches.push_back(batch_of(rows, image_place().index.value()));
  batches[0].changes = {{Bucket::meta, "confState", replica::to_json(image_place().conf)},
                        {Bucket::members, "1", R"({"id":1})"},
                        {Bucket::members, "2", R"({"id":2})"},
                        {Bucket::cluster, "clusterVersion", "3.5.0"},
                        {Bucket::lease, {"\0\0\0\0\0\0\0\5", 8}, "\x08\x05\x10\x09"},
                        {Bucket::alarm, "\x08\x05\x10\x01", ""}};
  backend::BackendWriter writer{options_for(path)};
  static_cast<void>(writer.write(batches));
}

struct GoodSnapshots {
  GoodSnapshots() {
    const TempDir dir;
    const std::string path = dir.file("table.db");
    write_good_backend(path);
    backend::SqliteSnapshot copy{path};
    for (auto chunk = copy.next(); !chunk.empty(); chunk = copy.next()) backend += chunk;
    backend.resize(backend.size() - backend::kBackendChecksumBytes);
    const std::atomic<bool> is_cancelled = false;
    backend::EtcdSnapshot image{path, is_cancelled};
    document = image.document().value();
    auto writer = image.plan();
    while (etcd.size() < writer.value().database_bytes()) etcd += writer->next(1 << 16).value();
  }

  std::string backend;  // without its checksum
  std::string etcd;
  std::string document;
};

// Most bytes of a snapshot are unused zeros. Changes go to nonzero bytes and their neighbours.
std::string patched(std::string image, std::string_view changes) {
  std::vector<std::size_t> places;
  for (std::size_t at = 1; at < image.size(); ++at) {
    if (image[at] != 0 || image[at - 1] != 0) places.push_back(at);
  }
  for (; changes.size() >= 3 && !places.empty(); changes.remove_prefix(3)) {
    const std::size_t which =
        static_cast<unsigned char>(changes[0]) * 256U + static_cast<unsigned char>(changes[1]);
    image[places[which % places.size()]] = changes[2];
  }
  return image;
}

std::string with_checksum(std::string image) {
  const std::uint32_t hash = crc32c(0, image);
  for (int shift = 0; shift < 32; shift += 8) image += static_cast<char>(hash >> shift);
  return image;
}

// False if the snapshot is refused.
bool receive_and_restore(SnapshotFormat form, const std::string& image,
                         const std::string& document) {
  const TempDir dir;
  const datadir::Layout layout{dir.path(), {}};
  const std::atomic<bool> is_cancelled = false;
  const raft::SnapshotMeta place = image_place();
  datadir::SnapshotReceiver receiver{layout, place, form, document, is_cancelled};
  if (!receiver.append(image) || !receiver.finish()) return false;
  try {
    EventLoop executor;
    backend::Backend backend{
        {.path = datadir::received_backend(layout, place.index, place.term), .syncs = false},
        executor,
        Log{}};
    ClusterMember member{Scene::follower};
    member.restore_state(datadir::restored_of(backend.load(), backend));
    member.pass_time();
    return true;
  } catch (const std::runtime_error&) {
    return false;  // the server would stop with this error
  }
}

}  // namespace

bool feed_peer_snapshot(std::string_view bytes) {
  static const GoodSnapshots good;
  if (bytes.empty()) return true;
  const std::string_view changes = bytes.substr(1);
  bool is_taken = false;
  const bool are_kept = keeps_invariants([&] {
    switch (static_cast<unsigned char>(bytes[0]) % 3) {
      case 0:
        is_taken = receive_and_restore(SnapshotFormat::sqlite,
                                       with_checksum(patched(good.backend, changes)), {});
        break;
      case 1:
        is_taken =
            receive_and_restore(SnapshotFormat::etcd, patched(good.etcd, changes), good.document);
        break;
      default:
        is_taken =
            receive_and_restore(SnapshotFormat::etcd, good.etcd, patched(good.document, changes));
    }
  });
  return are_kept && (is_taken || !changes.empty());
}

std::vector<std::string> peer_snapshot_corpus() {
  Rng rng{1};
  std::vector<std::string> corpus;
  for (std::size_t i = 0; i < 30; ++i) {
    std::string input{static_cast<char>(i % 3)};
    while (input.size() <= 3 * (i / 3 % 4)) input += static_cast<char>(rng.next());
    corpus.push_back(std::move(input));
  }
  return corpus;
}

}  // namespace quorate::fuzz
