// The differences between two sets of keys.
#pragma once

#include <cstdint>
#include <string>

#include "common/function_ref.h"
#include "ctl/browse/read/cursor.h"
#include "ctl/browse/read/entry.h"
#include "ctl/shell/io/progress_line.h"

namespace quorate::ctl::browse {

// A key whose value or lease differs. At most one of the two entries is null.
struct Difference {
  const Entry* before = nullptr;
  const Entry* after = nullptr;

  [[nodiscard]] const std::string& key() const { return (before != nullptr ? before : after)->key; }
  // True if a pair of entries turns out not to differ. Any lease satisfies a `new_ttl`, so that a
  // second import does not prolong the key's life.
  [[nodiscard]] bool is_equal() const {
    if (before == nullptr || after == nullptr || before->value != after->value) return false;
    return after->new_ttl > 0 ? before->lease != 0 : before->lease == after->lease;
  }
};

enum class Compared : bool { values_and_leases, revisions };

// Visits the differences in the order of the keys. `progress` counts the keys; a visit that prints
// must clear it. Returns the number of keys, the equal ones too.
// Requires: both sides have what is compared.
Result<std::int64_t> compare(Entries& before, Entries& after, ProgressLine& progress,
                             FunctionRef<Status(const Difference&)> visit,
                             Compared compared = Compared::values_and_leases);

// Says that the scope has no key at either revision, and names a likely mistake.
[[nodiscard]] std::string no_match_text(Source& source, const Scope& scope, std::int64_t from,
                                        std::int64_t to);

}  // namespace quorate::ctl::browse
