// The checksums of the history as it was before each compaction. Members compare them: what HashKV
// said of a revision stays true when that revision is compacted.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "common/callback.h"
#include "server/mvcc/history_hash.h"
#include "server/replica/read/history_read.h"

namespace quorate::replica {

struct CompactionHash {
  Revision at;      // the compaction's revision
  Revision before;  // compacted until then
  std::uint32_t value = 0;
};

// Thread: main.
class CompactionHashes final : private HistoryConsumer {
 public:
  static constexpr std::size_t kKept = 10;  // as etcd

  using MakeRead = std::function<std::shared_ptr<HistoryRead>(HistoryConsumer&)>;
  // `make_read` reads the history from its beginning.
  CompactionHashes(const mvcc::Store& store, MakeRead make_read)
      : store_{store}, make_read_{std::move(make_read)} {}
  ~CompactionHashes() override;
  CompactionHashes(const CompactionHashes&) = delete;
  CompactionHashes& operator=(const CompactionHashes&) = delete;

  // Reads the history before anything of it is dropped; `done` runs when it has been read, or
  // cannot be. One at a time.
  void add(Revision at, Revision before, Callback<void()> done);

  // Calls back with the hash of the compaction at this revision, nothing when there is none; waits
  // for one that is being made.
  using Found = Callback<void(std::optional<CompactionHash>)>;
  void find(Revision at, Found found);
  [[nodiscard]] std::optional<CompactionHash> newest() const {
    return kept_.empty() ? std::nullopt : std::optional{kept_.back()};
  }

 private:
  struct Making {
    CompactionHash result;
    mvcc::HistoryHash hash;
    std::shared_ptr<HistoryRead> read;
    Callback<void()> done;
    std::vector<Found> waiting;
  };

  Wants on_rows(std::span<const mvcc::RowPtr> rows) override;
  void on_end() override;
  void on_failed(const Error& error) override;
  void finish(std::optional<CompactionHash> result);

  const mvcc::Store& store_;
  MakeRead make_read_;
  std::optional<Making> making_;
  std::deque<CompactionHash> kept_;  // the newest last
};

}  // namespace quorate::replica
