// Streams a bucket's objects of changes to the readers of an archive. The changes since a snapshot
// can be many times as large as the store, so no object is written to a disk. Each pass over the
// archive downloads them again, except for the first few megabytes.
#pragma once

#include <condition_variable>
#include <deque>
#include <future>
#include <map>
#include <mutex>
#include <thread>

#include "ctl/offline/bucket_download.h"
#include "ctl/shell/io/transfer_progress.h"
#include "server/backup/archive_reader.h"

namespace quorate::ctl::offline {

// Thread: one thread. Its workers download and decrypt ahead of it.
class BucketSegments final : public backup::SegmentSource {
 public:
  // A segment's number is its position in `objects`, which are in the history's `folder`.
  BucketSegments(const BackupPrefix& prefix, std::string folder,
                 std::vector<backup::Stored> objects, DownloadOptions options);
  ~BucketSegments() override;

  Result<std::string_view> read(std::span<const backup::Segment> upcoming) override;
  [[nodiscard]] std::string name_of(const backup::Segment& segment) const override;

  // Returns the objects that were corrupt or missing, or the error that stopped all downloads.
  // Later passes show their own progress.
  Result<std::vector<ObjectDownload>> end_first_pass();

 private:
  using Task = std::packaged_task<Result<std::string>(BackupPrefix&)>;
  struct Pending {
    std::uint64_t number = 0;
    std::future<Result<std::string>> compressed;  // not valid if the cache has the object
  };

  void read_ahead(std::span<const backup::Segment> upcoming);
  std::future<Result<std::string>> start(const backup::Stored& object);
  Status unpack_next();
  void work(const std::stop_token& stop);

  const BackupPrefix prefix_;
  const std::string folder_;
  const std::vector<backup::Stored> objects_;
  const DownloadOptions options_;
  std::optional<TransferProgress> progress_;
  std::uint64_t done_bytes_ = 0;
  std::uint64_t whole_bytes_ = 0;
  std::deque<Pending> pending_;
  std::map<std::uint64_t, std::string> cache_;  // compressed objects by their numbers
  std::size_t cache_bytes_ = 0;
  std::string current_;
  std::map<std::uint64_t, Error> faults_;
  Status status_;

  std::mutex mutex_;  // guards tasks_, from which any idle worker takes the next download
  std::condition_variable_any has_task_;
  std::deque<Task> tasks_;
  std::vector<std::jthread> workers_;  // last: they stop before the other members are destroyed
};

}  // namespace quorate::ctl::offline
