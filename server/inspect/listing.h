// One page of one level of the keys below a prefix, made in slices.
//
// At the newest revision the index counts the keys of a folder, and the listing skips them. It
// visits them one by one only at an older revision, or to search their names.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "server/inspect/key_spans.h"

namespace quorate::inspect {

// Thread: main. The index may change between slices, but must keep the revision.
class Listing {
 public:
  struct Query {
    std::string separator;  // empty: no folders
    std::string contains;
    std::size_t limit = 0;  // at least 1
    Revision at;
  };
  struct Entry {
    std::string key;
    std::int64_t keys = 0;  // of a folder; 0 for a key
    Revision mod_revision{};
    RowNumber row{};
  };

  Listing(KeySpans spans, Query query) : spans_{std::move(spans)}, query_{std::move(query)} {}

  // Does one slice. `newest` is the store's revision. True when the page is complete.
  [[nodiscard]] bool advance(const mvcc::KeyIndex& index, Revision newest);
  // The page takes no further entry, unless it has none yet.
  void shorten() { query_.limit = 1; }

  [[nodiscard]] const std::vector<Entry>& entries() const { return entries_; }
  [[nodiscard]] std::size_t bytes() const { return bytes_; }  // about those of the response
  // Where the next page begins. Empty on the last page.
  [[nodiscard]] const std::string& next() const { return next_; }

 private:
  enum class Then : std::uint8_t { go_on, pause, skip_folder };

  void walk_first_span(const mvcc::KeyIndex& index, mvcc::Effort& effort, bool may_skip);
  [[nodiscard]] Then look_at(const mvcc::Found& put, bool may_skip);

  KeySpans spans_;
  Query query_;
  std::vector<Entry> entries_;
  std::size_t bytes_ = 0;
  std::string next_;
};

}  // namespace quorate::inspect
