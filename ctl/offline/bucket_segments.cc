#include "ctl/offline/bucket_segments.h"

#include <algorithm>

#include "common/pack/zstd_stream.h"

namespace quorate::ctl::offline {
namespace {

// Objects are read in order. A window that is wider than the workers keeps them busy while one
// request is slow.
constexpr std::size_t kReadAheadCount = 8 * kDownloadsAtOnce;
// Both count compressed bytes.
constexpr std::uint64_t kReadAheadBytes = 24 << 20;
constexpr std::size_t kCacheBytes = 8 << 20;

Status decompress_into(std::string& plain, std::string_view compressed) {
  plain.clear();
  pack::Decompressor decompressor{[&](std::string_view bytes) {
    plain += bytes;
    return Status{};
  }};
  const Status added = decompressor.add(compressed);
  return added ? decompressor.finish() : added;
}

}  // namespace

BucketSegments::BucketSegments(const BackupPrefix& prefix, std::string folder,
                               std::vector<backup::Stored> objects, DownloadOptions options)
    : prefix_{prefix.another({})},
      folder_{std::move(folder)},
      objects_{std::move(objects)},
      options_{std::move(options)},
      progress_{std::in_place, "downloading", Unit::bytes, options_.err} {
  for (const backup::Stored& each : objects_) whole_bytes_ += each.bytes;
  workers_.resize(std::min(kDownloadsAtOnce, objects_.size()));
  for (std::jthread& each : workers_) {
    each = std::jthread{[this](const std::stop_token& stop) { work(stop); }};
  }
}

// Cancels all requests at once, instead of one after the other.
BucketSegments::~BucketSegments() {
  for (std::jthread& each : workers_) each.request_stop();
}

std::string BucketSegments::name_of(const backup::Segment& segment) const {
  return prefix_.place_of(folder_ + backup::name_of(objects_[segment.number]));
}

Result<std::string_view> BucketSegments::read(std::span<const backup::Segment> upcoming) {
  if (!status_) return status_.error();
  const backup::Segment& segment = upcoming.front();
  read_ahead(upcoming);
  const Status got = unpack_next();
  done_bytes_ = std::min(done_bytes_ + segment.bytes, whole_bytes_);
  if (got) return std::string_view{current_};
  const Error& error = got.error();
  if (is_fault_of_object(error)) {
    faults_.emplace(segment.number, error);
    return Error{Code::data_loss, error.message};
  }
  status_ = Error{error.code, name_of(segment) + ": " + error.message};
  return status_.error();
}

Result<std::vector<ObjectDownload>> BucketSegments::end_first_pass() {
  if (progress_) progress_->clear();
  progress_.reset();
  if (!status_) return status_.error();
  std::vector<ObjectDownload> faulty;
  faulty.reserve(faults_.size());
  for (const auto& [number, error] : faults_) {
    faulty.push_back({objects_[number], {}, error.message, error.code == Code::not_found});
  }
  return faulty;
}

// Ensures: the first pending download is that of the first segment.
void BucketSegments::read_ahead(std::span<const backup::Segment> upcoming) {
  if (!pending_.empty() && pending_.front().number != upcoming.front().number) {
    pending_.clear();
    const std::lock_guard lock{mutex_};
    tasks_.clear();
  }
  std::uint64_t bytes = 0;
  for (std::size_t at = 0; at < std::min(upcoming.size(), kReadAheadCount); ++at) {
    const std::uint64_t number = upcoming[at].number;
    bytes += upcoming[at].bytes;
    if (at > 0 && bytes > kReadAheadBytes) break;
    if (at < pending_.size()) continue;
    pending_.push_back({number, {}});
    if (!cache_.contains(number)) pending_.back().compressed = start(objects_[number]);
  }
}

std::future<Result<std::string>> BucketSegments::start(const backup::Stored& object) {
  // Allocate on this thread. Otherwise the malloc arena of each worker would keep a large buffer.
  std::string buffer;
  buffer.reserve(std::min(object.bytes, kReadAheadBytes));
  Task task{[this, object,
             compressed = std::move(buffer)](BackupPrefix& prefix) mutable -> Result<std::string> {
    const Status got =
        read_decrypted(prefix, folder_, object, options_.identities, [&](std::string_view bytes) {
          compressed += bytes;
          return Status{};
        });
    if (!got) return got.error();
    return std::move(compressed);
  }};
  auto result = task.get_future();
  const std::lock_guard lock{mutex_};
  tasks_.push_back(std::move(task));
  has_task_.notify_one();
  return result;
}

Status BucketSegments::unpack_next() {
  Pending next = std::move(pending_.front());
  pending_.pop_front();
  if (!next.compressed.valid()) return decompress_into(current_, cache_.at(next.number));
  do {
    if (options_.is_cancelled()) return Error{Code::cancelled, "stopped"};
    if (progress_) progress_->show(done_bytes_, whole_bytes_);
  } while (next.compressed.wait_for(kCancelCheckInterval) != std::future_status::ready);
  auto compressed = next.compressed.get();
  if (!compressed) return compressed.error();
  Status unpacked = decompress_into(current_, *compressed);
  if (unpacked && cache_bytes_ + compressed->capacity() <= kCacheBytes) {
    cache_bytes_ += compressed->capacity();
    cache_.emplace(next.number, std::move(*compressed));
  }
  return unpacked;
}

void BucketSegments::work(const std::stop_token& stop) {
  BackupPrefix own = prefix_.another({.is_cancelled = [&] { return stop.stop_requested(); }});
  while (!stop.stop_requested()) {
    std::unique_lock lock{mutex_};
    if (!has_task_.wait(lock, stop, [this] { return !tasks_.empty(); })) return;
    Task task = std::move(tasks_.front());
    tasks_.pop_front();
    lock.unlock();
    task(own);
  }
}

}  // namespace quorate::ctl::offline
