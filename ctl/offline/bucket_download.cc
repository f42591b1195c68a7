#include "ctl/offline/bucket_download.h"

#include <algorithm>
#include <atomic>
#include <fcntl.h>
#include <future>

#include "common/fs/descriptor.h"
#include "common/pack/age.h"
#include "common/pack/zstd_stream.h"
#include "common/text/go_text.h"
#include "ctl/shell/io/transfer_progress.h"

namespace quorate::ctl::offline {
namespace {

// A day of changes is some twenty thousand small objects, so the time goes into round trips.
constexpr std::size_t kDownloadsAtOnce = 16;

Error cannot_store(const std::filesystem::path& file) {
  return {Code::unavailable, "cannot write " + file.string() + ": " + go_errno(errno) +
                                 ". Set TMPDIR to a directory with more space"};
}

// The name says how the object is packed, so other content cannot pass for plain data.
Status download_object(BackupPrefix& prefix, const ObjectDownload& download,
                       const std::vector<pack::Identity>& identities,
                       std::atomic<std::uint64_t>& done_bytes) {
  Descriptor file;
  if (!download.file.empty()) {
    file = Descriptor::open(download.file, O_WRONLY | O_CREAT | O_TRUNC);
    if (!file.is_open()) return cannot_store(download.file);
  }
  pack::Decompressor decompressor{[&](std::string_view bytes) {
    return !file.is_open() || write_all(file.get(), bytes) ? Status{} : cannot_store(download.file);
  }};
  pack::Decryptor decryptor{identities,
                            [&](std::string_view bytes) { return decompressor.add(bytes); }};
  const bool is_encrypted = download.object.is_encrypted;
  Status status = prefix.read(download.name, [&](std::string_view bytes) {
    done_bytes += bytes.size();
    return is_encrypted ? decryptor.add(bytes) : decompressor.add(bytes);
  });
  if (status && is_encrypted) status = decryptor.finish();
  return status ? decompressor.finish() : status;
}

}  // namespace

Status download_objects(const BackupPrefix& prefix, std::vector<ObjectDownload>& downloads,
                        const std::vector<pack::Identity>& identities,
                        const std::function<bool()>& is_cancelled, std::ostream& err) {
  std::atomic<std::size_t> next{0};
  std::atomic<std::uint64_t> done_bytes{0};
  std::atomic<bool> is_over{false};
  const auto work = [&]() -> Status {
    BackupPrefix own = prefix.another({.is_cancelled = [&] { return is_over.load(); }});
    for (std::size_t at = next++; at < downloads.size() && !is_over; at = next++) {
      const Status got = download_object(own, downloads[at], identities, done_bytes);
      if (got) continue;
      const Error& error = got.error();
      if (error.code != Code::data_loss && error.code != Code::not_found) {
        if (is_over.exchange(true)) return {};  // only the first error is a cause
        return Error{error.code, prefix.place_of(downloads[at].name) + ": " + error.message};
      }
      if (std::error_code ignored; !downloads[at].file.empty()) {
        std::filesystem::remove(downloads[at].file, ignored);  // it must not pass for a whole one
      }
      downloads[at].fault = error.message;
      downloads[at].is_missing = error.code == Code::not_found;
    }
    return {};
  };
  std::uint64_t whole_bytes = 0;
  for (const ObjectDownload& each : downloads) whole_bytes += each.object.bytes;
  std::vector<std::future<Status>> workers(std::min(kDownloadsAtOnce, downloads.size()));
  for (auto& worker : workers) worker = std::async(std::launch::async, work);

  TransferProgress progress{"downloading", Unit::bytes, err};
  Status status;
  for (auto& worker : workers) {
    while (worker.wait_for(std::chrono::milliseconds{100}) != std::future_status::ready) {
      progress.show(done_bytes, whole_bytes);
      if (!is_cancelled || !is_cancelled()) continue;
      is_over = true;
      status = Error{Code::cancelled, "stopped"};
    }
    if (const Status done = worker.get(); !done) status = done;
  }
  progress.clear();
  return status;
}

}  // namespace quorate::ctl::offline
