// Authenticate: exchanges a password for a token.
#include <utility>

#include "server/auth/errors.h"
#include "server/auth/jwt/password_claim.h"
#include "server/v3/rpc/caller.h"
#include "server/v3/rpc/request.h"
#include "server/v3/rpc/services.h"
#include "server/v3/rpc/v2_root.h"
#include "server/v3/services/auth_service.h"

namespace quorate::v3 {
namespace {

using auth::AuthRevision;
using replica::Applied;
using replica::Command;

// This member checks the password on a worker thread, so the proposed entry holds no password.
class Login : public net::Counted<Login> {
 public:
  Login(Services& services, CallPtr call, etcdserverpb::AuthenticateRequest request)
      : services_{services}, call_{std::move(call)}, request_{std::move(request)} {}

  void start() {
    services_.replica.reads().confirm([self = Ptr{this}](Status status) {
      if (!status) return self->call_->fail(status.error());
      self->check();
    });
  }

 private:
  using Ptr = boost::intrusive_ptr<Login>;

  [[nodiscard]] const auth::Store& store() const { return services_.replica.access().store(); }

  void check() {
    if (!call_->is_open()) return;
    if (has_only_v2_authentication(services_)) return check_v2_root();
    auto hash = store().password_hash_of(request_.name());
    if (!hash) return call_->fail(hash.error());
    services_.passwords.check(request_.name(), *std::move(hash), request_.password(),
                              [self = Ptr{this}, at = store().revision()](Result<bool> fits) {
                                self->checked(fits, at);
                              });
  }

  // Root of v2 gets its Basic login as the token. Any other client is told that
  // authentication is not enabled, and continues without a token.
  void check_v2_root() {
    const std::string login = basic_login(request_.name(), request_.password());
    services_.v2_users.check_root(login, {}, [self = Ptr{this}, login](Result<bool> is_root) {
      if (!is_root) return self->call_->fail(is_root.error());
      if (!*is_root) return self->call_->fail(etcd_error::kAuthNotEnabled());
      etcdserverpb::AuthenticateResponse response;
      fill_header(self->services_.header(), *response.mutable_header());
      response.set_token(login);
      self->call_->send(Reply{response});
    });
  }

  void checked(const Result<bool>& fits, AuthRevision at) {
    if (!fits) return call_->fail(fits.error());
    if (!*fits) {
      services_.log.info("invalid password", {{"user-name", request_.name()}});
      return call_->fail(etcd_error::kWrongPassword());
    }
    etcdserverpb::InternalAuthenticateRequest entry;
    entry.set_name(request_.name());
    entry.set_simple_token(services_.replica.access().tokens().make_prefix());
    const std::string wire = entry.SerializeAsString();
    propose_as({}, services_, *call_, std::move(entry), wire,
               [self = Ptr{this}, at](const Command&, Result<Applied> applied) {
                 self->respond(applied, at);
               });
  }

  void respond(Result<Applied>& applied, AuthRevision checked_at) {
    if (!applied) return call_->fail(applied.error());
    // The auth store changed during the check, so the password may have changed.
    if (store().revision() != checked_at) return check();
    std::string token = std::move(std::get<replica::Token>(applied->outcome).text);
    const auth::TokenProvider& tokens = services_.replica.access().tokens();
    if (tokens.is_kept()) return send(std::move(token), applied->revision);
    token = auth::with_password_claim(token, *store().find_user(request_.name()));
    services_.offload.run(
        [&tokens, token = std::move(token)] { return tokens.sign(token); },
        [self = Ptr{this}, revision = applied->revision](Result<std::string> with_signature) {
          if (!with_signature) return self->call_->fail(with_signature.error());
          self->send(*std::move(with_signature), revision);
        });
  }

  void send(std::string token, Revision revision) {
    etcdserverpb::AuthenticateResponse response;
    fill_header(services_.header_at(revision), *response.mutable_header());
    response.set_token(std::move(token));
    call_->send(Reply{response});
  }

  Services& services_;
  CallPtr call_;
  etcdserverpb::AuthenticateRequest request_;
};

}  // namespace

void auth_authenticate(Services& services, const CallPtr& call, std::string_view message) {
  etcdserverpb::AuthenticateRequest request;
  if (!parse_or_fail(message, *call, request)) return;
  const boost::intrusive_ptr<Login> login{new Login{services, call, std::move(request)}};
  login->start();
}

}  // namespace quorate::v3
