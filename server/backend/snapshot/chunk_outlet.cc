#include "server/backend/snapshot/chunk_outlet.h"

#include <algorithm>
#include <string>

namespace quorate::backend {
namespace {

// The producer does not wait for a slower consumer while it holds its read transaction. Only time
// spent waiting counts: on a busy machine the producer is the slow side, and a file would slow it
// down further.
constexpr std::chrono::seconds kHeadStart{1};
constexpr std::chrono::nanoseconds kTimeoutPerByte{50};  // 20 MB a second
constexpr std::chrono::nanoseconds kTimeoutMax = std::chrono::seconds{10};
// How often to check the disk while it has no space for the file.
constexpr std::chrono::milliseconds kLookInterval{250};

Error given_up() {
  return {Code::cancelled, "the snapshot was aborted"};
}

}  // namespace

// The second test covers a disk that had no space for data to begin with.
bool is_running_out(const DiskSpace& first, const DiskSpace& now) {
  return now.bytes() < first.bytes() / 4 ||
         now.free_bytes < std::min(first.free_bytes, first.kept_bytes) / 2;
}

void ChunkOutlet::begin(std::uint64_t bytes) {
  ENSURE(sent_ == 0);
  size_ = bytes;
  timeout_ = kHeadStart;
}

Status ChunkOutlet::add(std::string chunk) {
  const std::uint64_t remaining = size_ - sent_ - chunk.size();
  Result<Chunk> part = Chunk{std::move(chunk), remaining};
  if (!file_.is_open()) {
    const Result<bool> is_passed = pass_on(part);
    if (!is_passed) return is_passed.error();
    if (*is_passed) return {};
  }
  const std::uint64_t offset = file_.size();
  if (Status appended = file_.append(part->bytes); !appended) return appended;
  // Left alone, the kernel would write gigabytes at once, and the WAL's syncs would wait for them.
  file_.write_back(offset);
  return {};
}

Result<bool> ChunkOutlet::pass_on(Result<Chunk>& part) {
  const std::uint64_t remaining = part->remaining;
  timeout_ = std::min(timeout_ + kTimeoutPerByte * std::ssize(part->bytes), kTimeoutMax);
  const auto latest = std::chrono::steady_clock::now() + timeout_;
  auto outcome = queue_.push(part, latest);
  timeout_ = latest - std::chrono::steady_clock::now();
  while (outcome == Pushed::full) {
    if (const Status looked = look_at_disk(); !looked) return looked.error();
    if (file_.is_open()) return false;
    outcome = queue_.push(part, std::chrono::steady_clock::now() + kLookInterval);
  }
  if (outcome == Pushed::closed) return given_up();
  sent_ = size_ - remaining;
  return true;
}

// Opens the file if the rest of the snapshot leaves half of the free space for clients' writes.
Status ChunkOutlet::look_at_disk() {
  const auto space = space_of_(directory_);
  if (!space) return {};
  if (size_ - sent_ <= space->bytes() / 2 && file_.create_in(directory_)) return {};
  if (!first_space_) first_space_ = space;
  if (!is_running_out(*first_space_, *space)) return {};
  return Error{Code::resource_exhausted,
               "no space on the disk of the data directory: writes fill it while a slow client "
               "receives the snapshot; free " +
                   std::to_string(2 * size_) +
                   " bytes there, or try again with fewer writes or over a faster link"};
}

Status ChunkOutlet::finish(std::size_t chunk_bytes) {
  const std::uint64_t begin = sent_;  // the offset in the snapshot at which the file begins
  while (sent_ < size_) {
    Chunk chunk;
    chunk.bytes.resize(std::min<std::uint64_t>(chunk_bytes, size_ - sent_));
    if (auto read = file_.read(sent_ - begin, chunk.bytes); !read) return read;
    sent_ += chunk.bytes.size();
    chunk.remaining = size_ - sent_;
    Result<Chunk> next = std::move(chunk);
    if (queue_.push(next) == Pushed::closed) return given_up();
  }
  return {};
}

void ChunkOutlet::take(Callback<void(Result<Chunk>)> done) {
  if (auto chunk = queue_.try_take()) return done(*std::move(chunk));
  queue_.take([this, done = std::move(done)](Result<Chunk> chunk) mutable {
    executor_.post(
        [chunk = std::move(chunk), done = std::move(done)]() mutable { done(std::move(chunk)); });
  });
}

}  // namespace quorate::backend
