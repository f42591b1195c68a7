// A walk over one bucket, in key order.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string_view>
#include <vector>

#include "common/boltfile/file.h"
#include "common/boltfile/page_claims.h"
#include "common/boltfile/resident_set.h"
#include "common/result.h"

namespace quorate::boltfile {

class Cursor {
 public:
  // `claims`: shared by the cursors of one walk over several buckets.
  Cursor(const Bucket& bucket, std::shared_ptr<PageClaims> claims);

  // The next pair, nothing at the end. Its views are valid until the next call, while the cursor
  // exists. After an error the cursor is at its end.
  Result<std::optional<Pair>> next();
  // Where the file has these bytes. Requires: they are a part of the current pair's value, and the
  // bucket comes from File::bucket().
  [[nodiscard]] std::uint64_t offset_of(std::string_view bytes) const;

 private:
  // A page on the path to the current pair, with the bounds that its parents set. Its keys must be
  // at least `from` and, if `is_bounded`, less than `end`.
  struct Level {
    Page page;
    std::uint32_t at;
    std::string_view from;
    std::string_view end;
    bool is_bounded;
  };

  Pair copy_pair();
  Status begin();
  Status push(const Page& page, const Level& bounds);
  // Descends from the last branch in `levels_` to the first leaf below its current child.
  Status descend();
  Status next_leaf();  // leaves `levels_` empty if there is no next leaf

  Bucket bucket_;
  std::shared_ptr<PageClaims> claims_;
  std::vector<Level> levels_;
  ResidentSet resident_;
  std::vector<char> copy_;        // begins with the current pair's key and value
  const char* mapped_ = nullptr;  // the same bytes in the map
  bool has_begun_ = false;
};

}  // namespace quorate::boltfile
