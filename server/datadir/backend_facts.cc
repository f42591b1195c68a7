#include "server/datadir/backend_facts.h"

#include <mutex>
#include <string>
#include <utility>

#include "common/text/hex.h"
#include "server/backend/sqlite/sqlite.h"
#include "server/backend/verification.h"

namespace quorate::datadir {

using backend::Database;

std::optional<ClusterId> cluster_of_backend(const std::filesystem::path& backend) {
  Database database{backend.string(), Database::Access::read};
  if (database.number("SELECT count(*) FROM sqlite_schema WHERE name = 'owner'") == 0) return {};
  const auto id = parse_hex(database.text("SELECT cluster FROM owner"));
  return id ? std::optional{ClusterId{*id}} : std::nullopt;
}

// A view takes no page of the file, so it does not count towards the quota.
void note_cluster(const std::filesystem::path& backend, ClusterId cluster) {
  // A repack must not replace the file under this connection, which would then use the new file's
  // write-ahead file.
  const std::lock_guard no_replacement{Database::opening_mutex()};
  try {
    Database database{backend.string(), Database::Access::write};
    database.set_busy_timeout({});
    database.execute("PRAGMA synchronous = NORMAL");
    database.execute(
        ("CREATE VIEW IF NOT EXISTS owner AS SELECT '" + to_hex(cluster) + "' AS cluster").c_str());
  } catch (const backend::SqliteError&) {
    // The member works without the note.
  }
}

bool has_v2_content(const std::filesystem::path& backend) {
  Database database{backend.string(), Database::Access::read};
  // Keys are below /1. The files below /2 are users and roles, except for /2/closed: see
  // server/v2store/auth/records.h.
  return database.number(
             "SELECT EXISTS (SELECT 1 FROM v2_nodes WHERE path > CAST('/1/' AS BLOB) AND "
             "(path < CAST('/10' AS BLOB) OR value IS NOT NULL) AND "
             "path != CAST('/2/closed' AS BLOB))") != 0;
}

// Only a connection that may write deletes SQLite's other files when it closes.
Status verify_copy(const std::filesystem::path& copy, const std::filesystem::path& source) try {
  backend::Database database{copy.string(), backend::Database::Access::write};
  backend::verify_backend(database);
  return {};
} catch (const backend::SqliteError& error) {
  std::string text = error.what();
  if (text.starts_with(copy.string())) text.replace(0, copy.string().size(), source.string());
  const bool is_corrupt = error.cause() == backend::SqliteError::Cause::corrupt;
  return Error{is_corrupt ? Code::data_loss : Code::unavailable, std::move(text)};
}

}  // namespace quorate::datadir
