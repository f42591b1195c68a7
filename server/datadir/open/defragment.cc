#include "server/datadir/open/defragment.h"

#include <filesystem>
#include <stdexcept>
#include <string>

#include "server/backend/start_reserve.h"
#include "server/backend/vacuum.h"
#include "server/datadir/directory_lock.h"
#include "server/datadir/etcd/take_over.h"

namespace quorate::datadir {

Status defragment(const Layout& place, const Log& log) {
  std::error_code error;
  if (!std::filesystem::exists(place.backend, error)) {
    return Error{Code::not_found, "stat " + place.backend.string() + ": no such file or directory"};
  }
  const auto lock = ExclusiveLock::take_with_log(place);
  if (!lock) return lock.error();
  if (const Status own = etcd::claim_backend(place, log); !own) return own;
  etcd::repair_guard(place, log);  // a second file would keep its size
  try {
    backend::Options options;
    options.path = place.backend.string();
    const backend::StartReserve reserve{place.backend};
    backend::BackendFile file{options};
    backend::Vacuum vacuum{file, log};
    vacuum.begin(backend::Vacuum::Trigger::request);
    auto next = vacuum.step();
    for (; next && *next != backend::Vacuum::Next::done; next = vacuum.step()) {
      if (file.writer().wants_checkpoint_between_slices()) (void)file.writer().checkpoint();
    }
    (void)file.writer().checkpoint();
    file.writer().truncate_write_ahead();
    if (!next) return next.error();
    while (vacuum.has_optional_repack()) {
      if (const Status copied = vacuum.step_optional_repack(); !copied) {
        log.warn("the backend may be corrupt", {{"error", copied.error().message}});
      }
    }
    (void)file.writer().checkpoint();  // makes the rename durable
    file.writer().truncate_write_ahead();
    return {};
  } catch (const std::runtime_error& failed) {
    return Error{Code::unavailable, failed.what()};
  }
}

}  // namespace quorate::datadir
