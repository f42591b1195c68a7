#include "server/v3/services/inspect/authors.h"

#include "common/text/utf8.h"
#include "proto/inspect.pb.h"
#include "server/v3/rpc/caller.h"

namespace quorate::v3 {

AuthorView::AuthorView(const Services& services, const Call& call) : services_{services} {
  std::string caller;
  const Status sees_all = check_caller(services, call, [&](const auto& rules, const auto& who) {
    caller = who.username;
    return rules.may(who, auth::Action::show_authors);
  });
  if (!sees_all) only_user_ = caller;
}

void AuthorView::describe(Revision revision, quoratepb::Author& out) const {
  using Kind = mvcc::Author::Kind;
  const mvcc::Author author = services_.replica.state().authors().author_of(revision);
  if (author.kind == Kind::no_auth) out.set_kind(quoratepb::Author::NO_AUTH);
  if (author.kind == Kind::expiry) out.set_kind(quoratepb::Author::EXPIRY);
  if (author.kind != Kind::user) return;
  const bool is_hidden = only_user_ && *only_user_ != author.user;
  out.set_kind(is_hidden ? quoratepb::Author::HIDDEN : quoratepb::Author::USER);
  if (!is_hidden) out.set_user(mend_utf8(author.user));
}

std::string AuthorView::only_user() const {
  return mend_utf8(only_user_.value_or(""));
}

}  // namespace quorate::v3
