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

  // The next pair, nothing at the end. Its views are valid as long as the file is open. After an
  // error the cursor is at its end.
  Result<std::optional<Pair>> next();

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

  Status begin();
  Status push(const Page& page, const Level& bounds);
  // Descends from the last branch in `levels_` to the first leaf below its current child.
  Status descend();
  Status next_leaf();  // leaves `levels_` empty if there is no next leaf

  Bucket bucket_;
  std::shared_ptr<PageClaims> claims_;
  std::vector<Level> levels_;
  ResidentSet resident_;
  bool has_begun_ = false;
};

}  // namespace quorate::boltfile
