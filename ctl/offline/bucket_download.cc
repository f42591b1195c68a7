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

Error cannot_store(const std::filesystem::path& file) {
  return {Code::unavailable, "cannot write " + file.string() + ": " + go_errno(errno) +
                                 ". Set TMPDIR to a directory with more space"};
}

Status download_object(BackupPrefix& prefix, const std::string& folder,
                       const ObjectDownload& download,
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
  const Status status =
      read_decrypted(prefix, folder, download.object, identities, [&](std::string_view bytes) {
        done_bytes += bytes.size();
        return decompressor.add(bytes);
      });
  return status ? decompressor.finish() : status;
}

}  // namespace

bool is_fault_of_object(const Error& error) {
  return error.code == Code::data_loss || error.code == Code::not_found;
}

// The name says how the object is packed, so other content cannot pass for plain data.
Status read_decrypted(BackupPrefix& prefix, const std::string& folder, const backup::Stored& object,
                      const std::vector<pack::Identity>& identities, const pack::Sink& sink) {
  const std::string name = folder + backup::name_of(object);
  if (!object.is_encrypted) return prefix.read(name, sink);
  pack::Decryptor decryptor{identities, sink};
  const Status read =
      prefix.read(name, [&](std::string_view bytes) { return decryptor.add(bytes); });
  return read ? decryptor.finish() : read;
}

Status download_objects(const BackupPrefix& prefix, const std::string& folder,
                        std::vector<ObjectDownload>& downloads, const DownloadOptions& options) {
  std::atomic<std::size_t> next{0};
  std::atomic<std::uint64_t> done_bytes{0};
  std::atomic<bool> is_over{false};
  const auto work = [&]() -> Status {
    BackupPrefix own = prefix.another({.is_cancelled = [&] { return is_over.load(); }});
    for (std::size_t at = next++; at < downloads.size() && !is_over; at = next++) {
      const Status got =
          download_object(own, folder, downloads[at], options.identities, done_bytes);
      if (got) continue;
      const Error& error = got.error();
      if (!is_fault_of_object(error)) {
        if (is_over.exchange(true)) return {};  // only the first error is a cause
        const std::string name = folder + backup::name_of(downloads[at].object);
        return Error{error.code, prefix.place_of(name) + ": " + error.message};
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

  TransferProgress progress{"downloading", Unit::bytes, options.err};
  Status status;
  for (auto& worker : workers) {
    while (worker.wait_for(kCancelCheckInterval) != std::future_status::ready) {
      progress.show(done_bytes, whole_bytes);
      if (!options.is_cancelled()) continue;
      is_over = true;
      status = Error{Code::cancelled, "stopped"};
    }
    if (const Status done = worker.get(); !done) status = done;
  }
  progress.clear();
  return status;
}

}  // namespace quorate::ctl::offline
