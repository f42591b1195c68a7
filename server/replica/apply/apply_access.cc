// Users and roles as replicated state, and the tokens that logins create.
#include <utility>

#include "common/version.h"
#include "server/replica/apply/state_machine.h"

namespace quorate::replica {
namespace {

Bucket to_bucket(auth::Bucket bucket) {
  switch (bucket) {
    case auth::Bucket::auth:
      return Bucket::auth;
    case auth::Bucket::auth_users:
      return Bucket::auth_users;
    case auth::Bucket::auth_roles:
      return Bucket::auth_roles;
  }
  return Bucket::auth;
}

std::optional<auth::Bucket> auth_bucket(Bucket bucket) {
  for (const auto each : {auth::Bucket::auth, auth::Bucket::auth_users, auth::Bucket::auth_roles}) {
    if (to_bucket(each) == bucket) return each;
  }
  return std::nullopt;
}

// etcd 3.4 numbers a token with the index of the login's entry, and later versions with the index
// before. A token is valid on other members only if they number it alike.
Index token_number(Index entry, std::string_view cluster_version) {
  return minor_of(cluster_version) == 4 ? entry : entry.prev();
}

}  // namespace

Result<Applied> StateMachine::run(const Work& work,
                                  const etcdserverpb::InternalAuthenticateRequest& request) {
  auth::Store& store = access_.store();
  auto token = store.authenticate({request.name(), store.revision(), request.simple_token(),
                                   token_number(work.index, cluster_version_)},
                                  work.waiting);
  if (!token) return token.error();
  return applied(Token{std::move(*token)});
}

Status StateMachine::restore_access(const std::vector<BucketChange>& rows) {
  std::vector<auth::Store::Row> kept;
  for (const auto& row : rows) {
    if (const auto bucket = auth_bucket(row.bucket)) kept.push_back({*bucket, row.key, *row.value});
  }
  if (Status restored = access_.store().restore(kept); !restored) return restored;
  has_access_changes_ = false;
  return {};
}

// Runs once per batch, so a role with thousands of permissions is not encoded for each grant.
void StateMachine::save_access() {
  if (!std::exchange(has_access_changes_, false)) return;
  for (auto& change : access_.store().take_changes()) {
    change_bucket(to_bucket(change.bucket), std::move(change.key), std::move(change.value));
  }
}

}  // namespace quorate::replica
