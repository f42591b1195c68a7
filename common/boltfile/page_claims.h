// Records which pages a walk has visited. A valid file leads to each page once. A file that leads
// to the same page again and again could keep a reader busy for ever.
#pragma once

#include <cstddef>
#include <vector>

#include "common/boltfile/format.h"

namespace quorate::boltfile {

class PageClaims {
 public:
  explicit PageClaims(std::size_t pages) : is_claimed_(pages, false) {}

  // Claims `count` pages, starting at `id`. Returns false if one of them was claimed before.
  // Requires: the pages are inside the file.
  [[nodiscard]] bool claim(PageId id, std::uint64_t count) {
    for (PageId page = id; page < id + count; ++page) {
      if (is_claimed_[page]) return false;
      is_claimed_[page] = true;
    }
    return true;
  }
  [[nodiscard]] bool has(PageId id) const { return is_claimed_[id]; }

 private:
  std::vector<bool> is_claimed_;
};

}  // namespace quorate::boltfile
