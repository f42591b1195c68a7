// Access control for keys and leases, based on the users and roles that applied entries have made.
#pragma once

#include <concepts>

#include "server/auth/authorizer.h"
#include "server/auth/store.h"
#include "server/auth/token_provider.h"
#include "server/lease/lease_table.h"
#include "server/replica/apply/command.h"

namespace quorate::replica {

// Requests that change users, roles or permissions, or turn authentication on or off.
template <class Message>
concept ChangesAccess = requires(auth::Store& store, const Message& request) {
  { store.apply(request) } -> std::same_as<Status>;
};

// Thread: main.
class Access {
 public:
  // `tokens` and `leases` must outlive this object.
  Access(auth::TokenProvider& tokens, auth::Store::PasswordHash hash_password,
         const lease::LeaseTable& leases);

  [[nodiscard]] bool is_on() const { return store_.is_enabled(); }
  [[nodiscard]] auth::Store& store() { return store_; }
  [[nodiscard]] const auth::Store& store() const { return store_; }
  [[nodiscard]] const auth::Authorizer& authorizer() const { return authorizer_; }
  [[nodiscard]] auth::TokenProvider& tokens() const { return tokens_; }

  // Checks whether `who` may apply the request. Every member decides the same way, and as etcd
  // does. Requests that etcd applies without a check pass here, and are checked when the call
  // arrives.
  [[nodiscard]] Status permits(const auth::Identity& who, const Request& request) const {
    return is_on() ? check(who, request) : Status{};
  }
  // The identity for this member's own requests.
  [[nodiscard]] auth::Identity root() const;

 private:
  // Adapts the lease table for the authorizer.
  class LeaseKeys final : public auth::LeaseKeys {
   public:
    explicit LeaseKeys(const lease::LeaseTable& lease_table) : lease_table_{lease_table} {}
    [[nodiscard]] std::optional<std::string_view> first_key(LeaseId lease,
                                                            std::string_view from) const override {
      return lease_table_.first_key(lease, from);
    }
    void visit_leases(FunctionRef<bool(LeaseId)> visit) const override;

   private:
    const lease::LeaseTable& lease_table_;
  };

  [[nodiscard]] Status check(const auth::Identity& who, const Request& request) const;

  auth::TokenProvider& tokens_;
  auth::Store store_;
  LeaseKeys lease_keys_;
  auth::Authorizer authorizer_;
};

}  // namespace quorate::replica
