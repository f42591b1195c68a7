#include <filesystem>

#include "ctl/v2/commands/commands.h"
#include "server/datadir/directory_lock.h"
#include "server/datadir/guard.h"
#include "server/datadir/running_copy.h"
#include "server/datadir/stopped_copy.h"

namespace quorate::ctl::v2 {
namespace {

namespace fs = std::filesystem;

Outcome<> run_backup(const Request& request) {
  const Options& options = request.options;
  const fs::path from = options.text("data-dir");
  const fs::path to = options.text("backup-dir");
  if (from.empty() || to.empty()) {
    return marked_failure(kExitError, "--data-dir and --backup-dir required");
  }
  const bool has_log_apart = options.is_given("wal-dir");
  if (has_log_apart && !options.is_given("backup-wal-dir")) {
    return marked_failure(kExitError, "--backup-wal-dir required");
  }
  std::error_code unknown;
  if (!fs::exists(from / "member" / "table.db", unknown)) {
    return marked_failure(kExitError, from.string() + " is not a Quorate data directory");
  }
  const datadir::Layout source{from, options.text("wal-dir")};
  const datadir::Layout target{to, options.text("backup-wal-dir")};
  if (!datadir::has_log(source)) {
    return marked_failure(kExitError, source.wal.string() +
                                          " has no WAL, and no server starts without it. If "
                                          "the server has a --wal-dir, give that flag here too");
  }
  const datadir::DirectoryLock lock{source};
  const Status copied = lock.is_in_use() ? datadir::copy_running(source, target)
                                         : datadir::copy_stopped(source, target);
  if (!copied) return marked_failure(kExitError, copied.error().message);
  // Recipes for etcd copy the live snap/db into the backup next. Through a link, that would
  // overwrite the backup's backend with one that does not match its WAL.
  const Status unlinked = datadir::unlink_backend(target);
  if (!unlinked) return marked_failure(kExitError, unlinked.error().message);
  return {};
}

}  // namespace

Command make_backup() {
  return {"backup",
          "copy the data directory",
          " ",
          {{"data-dir", FlagSpec::Kind::text, "the directory to copy", {}},
           {"wal-dir", FlagSpec::Kind::text, "the directory of the WAL, if it is separate", {}},
           {"backup-dir", FlagSpec::Kind::text, "the directory to make", {}},
           {"backup-wal-dir", FlagSpec::Kind::text, "where to copy the WAL from --wal-dir", {}},
           {"with-v3",
            FlagSpec::Kind::boolean,
            "no effect: the copy always has both v2 and v3 data",
            {}}},
          run_backup,
          {},
          {}};
}

}  // namespace quorate::ctl::v2
