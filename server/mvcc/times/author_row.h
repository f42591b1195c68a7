// The authors of a block of revisions, as the backend stores them. See revision_authors.h.
#pragma once

#include <string>

#include "common/id.h"

namespace quorate::mvcc {

struct AuthorRow {
  Revision first;
  std::string bytes;  // in a change, empty bytes delete the row

  friend bool operator==(const AuthorRow&, const AuthorRow&) = default;
};

}  // namespace quorate::mvcc
