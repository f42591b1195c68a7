// Tells a caller who made revisions. Only root sees the names of other users.
#pragma once

#include <optional>
#include <string>

#include "common/id.h"
#include "server/v3/rpc/call.h"
#include "server/v3/rpc/services.h"

namespace quoratepb {
class Author;
}

namespace quorate::v3 {

// Use it within one turn, because the caller's roles may change.
class AuthorView {
 public:
  // `services` must outlive the view.
  AuthorView(const Services& services, const Call& call);

  void describe(Revision revision, quoratepb::Author& out) const;
  // The caller's name. Empty if it sees all names.
  [[nodiscard]] std::string only_user() const;

 private:
  const Services& services_;
  std::optional<std::string> only_user_;
};

}  // namespace quorate::v3
