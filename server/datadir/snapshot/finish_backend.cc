#include "server/datadir/snapshot/finish_backend.h"

#include <algorithm>
#include <cerrno>
#include <fcntl.h>
#include <future>
#include <string>
#include <unistd.h>

#include "common/fs/descriptor.h"
#include "common/text/go_text.h"
#include "server/backend/snapshot/snapshot_meta.h"
#include "server/backend/snapshot/sqlite_snapshot.h"
#include "server/backend/tables/schema.h"
#include "server/backend/verification.h"
#include "server/replica/apply/conf_state_json.h"

namespace quorate::datadir {
namespace {

using backend::kBackendChecksumBytes;
using backend::kBackendHeadBytes;

Error corrupt_backend(const std::string& what) {
  return {Code::data_loss, "the received backend is corrupt: " + what};
}

Error backend_failed(const char* what, const std::filesystem::path& path) {
  return {Code::unavailable, std::string{what} + " " + path.string() + ": " + go_errno(errno)};
}

// The stream ends with the file's head and the checksum. Moves the head to the front, and cuts both
// off the end.
bool put_head_in_place(int file) {
  const off_t end = ::lseek(file, 0, SEEK_END) - static_cast<off_t>(kBackendChecksumBytes);
  const off_t size = end - static_cast<off_t>(kBackendHeadBytes);
  std::string head(std::min(static_cast<std::size_t>(size), kBackendHeadBytes), '\0');
  const auto head_bytes = static_cast<ssize_t>(head.size());
  return ::pread(file, head.data(), head.size(), end - head_bytes) == head_bytes &&
         write_all_at(file, 0, head) && ::ftruncate(file, size) == 0;
}

Status check_backend(const std::filesystem::path& path, const raft::SnapshotMeta& snapshot,
                     const std::atomic<bool>& is_cancelled) {
  backend::Database backend{path.string(), backend::Database::Access::scan};
  backend.stop_when(is_cancelled);
  if (!backend::has_own_format(backend)) return corrupt_backend("it has another format");
  backend::verify_backend(backend);
  const backend::SnapshotMeta meta = backend::meta_of(backend);
  const auto conf = replica::parse_conf_state(meta.conf_state);
  if (!conf) return corrupt_backend(conf.error().message);
  if (meta.applied == snapshot.index && meta.term == snapshot.term && *conf == snapshot.conf) {
    return {};
  }
  return corrupt_backend("it is at entry " + std::to_string(meta.applied.value()) +
                         ", not at entry " + std::to_string(snapshot.index.value()) +
                         " as the leader says");
}

}  // namespace

Status finish_backend(const std::filesystem::path& backend, std::uint32_t hash,
                      const raft::SnapshotMeta& snapshot, const std::atomic<bool>& is_cancelled) {
  if (hash != backend::kCrcResidue)
    return corrupt_backend("its checksum does not match the leader's");
  const Descriptor file = Descriptor::open(backend, O_RDWR);
  if (!file.is_open()) return backend_failed("cannot open", backend);
  if (!put_head_in_place(file.get())) return backend_failed("cannot write", backend);
  // Sync on another thread while this thread checks the file.
  auto synced = std::async(std::launch::async, [&]() -> Status {
    return ::fsync(file.get()) == 0 ? Status{} : backend_failed("cannot sync", backend);
  });
  const Status checked = check_backend(backend, snapshot, is_cancelled);
  const Status is_durable = synced.get();
  return checked ? is_durable : checked;
}

}  // namespace quorate::datadir
