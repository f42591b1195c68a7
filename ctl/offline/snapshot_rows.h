// The rows of a snapshot file, in the order of their revisions.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "common/boltfile/cursor.h"
#include "common/boltfile/file.h"
#include "common/result.h"

namespace quorate::ctl::offline {

// One change of a key. The views are valid until the next change is read.
struct KeyChange {
  std::int64_t revision = 0;
  std::string_view at;  // the revision as stored: main, sub and any deletion mark
  std::string_view key;
  std::string_view record;  // an encoded mvccpb::KeyValue
  bool is_deletion = false;
};

// Requires: the pair is one of the bucket `key`.
Result<KeyChange> parse_change(const boltfile::Pair& pair);

// All changes that the file still has, oldest first. `file` must outlive this object.
class KeyChanges {
 public:
  static Result<KeyChanges> open(const boltfile::File& file);
  // Returns nothing after the last change.
  Result<std::optional<KeyChange>> next();
  // Where the file has these bytes. Requires: they are a part of the current change's record.
  [[nodiscard]] std::uint64_t offset_of(std::string_view bytes) const {
    return cursor_->offset_of(bytes);
  }

 private:
  explicit KeyChanges(std::optional<boltfile::Cursor> cursor) : cursor_{std::move(cursor)} {}

  std::optional<boltfile::Cursor> cursor_;  // none: the file has no bucket of keys
};

// Decodes the main revision from a revision in the file's format.
[[nodiscard]] std::int64_t main_revision(std::string_view at);
// The revision of the last change; 1 if there was none.
Result<std::int64_t> last_revision(const boltfile::File& file);

// The file has all states from one revision to another.
struct KeptRevisions {
  std::int64_t compacted = 0;  // 0: it was never compacted
  std::int64_t last = 0;
};
Result<KeptRevisions> kept_revisions(const boltfile::File& file);

}  // namespace quorate::ctl::offline
