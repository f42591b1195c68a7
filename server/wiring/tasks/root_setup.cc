#include "server/wiring/tasks/root_setup.h"

#include <chrono>
#include <stdexcept>
#include <utility>

#include "common/text/utf8.h"
#include "common/version.h"
#include "proto/rpc.pb.h"
#include "server/audit/fields.h"
#include "server/auth/password/bcrypt.h"
#include "server/config/password_file.h"
#include "server/datadir/open/data_dir.h"
#include "server/replica/propose/dialect.h"
#include "server/runtime/part_settings.h"
#include "server/v2store/auth/guests.h"

namespace quorate {
namespace {

// Stores keep this name, so it must never change.
constexpr const char* kMarkerRole = "quorate-root-setup";
constexpr std::chrono::seconds kPauseAfterFailure{1};
// A new cluster decides its version as soon as all initial members run.
constexpr std::chrono::seconds kWaitForVersion{5};
constexpr std::chrono::milliseconds kPauseForVersion{50};

template <class Request>
Request with_name(const std::string& name) {
  Request request;
  if constexpr (requires { request.name(); }) {
    request.set_name(name);
  } else {
    request.set_role(name);
  }
  return request;
}

bool has_role(const auth::Store& store, const std::string& name) {
  return store.respond(with_name<etcdserverpb::AuthRoleGetRequest>(name)).has_value();
}

bool has_users(const auth::Store& store) {
  return store.respond(etcdserverpb::AuthUserListRequest{}).users_size() > 0;
}

}  // namespace

std::string read_root_password(const config::Config& config) {
  std::string password = config::root_password_of(config.auth);
  // A login carries the password in a protobuf string, which must be UTF-8.
  if (password.size() <= auth::kPasswordBytesMax && password.find('\0') == std::string::npos &&
      is_utf8(password)) {
    return password;
  }
  const std::string& path = config.auth.root_password_file;
  // The variable never keeps an existing store from starting.
  if (path.empty() && datadir::has_data(data_layout(config.member))) return {};
  throw std::runtime_error{(path.empty() ? "ETCD_ROOT_PASSWORD" : "--root-password-file " + path) +
                           " needs a password of at most 72 bytes, in UTF-8, without a NUL byte"};
}

RootSetup::RootSetup(Runtime& runtime, replica::Replica& replica, auth::PasswordChecker& passwords,
                     audit::AuditLog* audit, std::string password)
    : runtime_{runtime},
      replica_{replica},
      passwords_{passwords},
      audit_{audit},
      password_{std::move(password)},
      has_file_{!runtime.config.auth.root_password_file.empty()},
      timer_{runtime.loop.event_loop()} {}

void RootSetup::start(std::function<void()> serve) {
  if (password_.empty()) return serve();
  serve_ = std::move(serve);
  started_ = runtime_.clock.now();
  advance();
}

void RootSetup::stop() {
  serve_ = nullptr;
  timer_.cancel();
}

RootSetup::Step RootSetup::next_step() const {
  const auth::Store& store = replica_.access().store();
  const bool is_marked = has_role(store, kMarkerRole);
  if (store.is_enabled()) return is_marked ? Step::unmark : Step::none;
  if (!is_marked) return may_begin() ? Step::mark : Step::none;
  const auth::User* const root = store.find_user(auth::kRoot);
  if (root == nullptr) return Step::add_user;
  if (!has_role(store, auth::kRoot)) return Step::add_role;
  return root->has_role(auth::kRoot) ? Step::enable : Step::grant;
}

bool RootSetup::may_begin() const {
  if (has_users(replica_.access().store())) return false;
  if (has_file_) return true;
  return replica_.store().revision() == Revision{1} &&
         !v2store::is_used(replica_.state().v2_store());
}

void RootSetup::advance() {
  if (!serve_) return;
  switch (const Step step = next_step()) {
    case Step::none:
      return finish();
    case Step::mark:
      return propose(step, with_name<etcdserverpb::AuthRoleAddRequest>(kMarkerRole));
    case Step::add_user:
      return add_user();
    case Step::add_role:
      return propose(step, with_name<etcdserverpb::AuthRoleAddRequest>(auth::kRoot));
    case Step::grant: {
      auto request = with_name<etcdserverpb::AuthUserGrantRoleRequest>(auth::kRoot);
      request.set_user(auth::kRoot);
      return propose(step, std::move(request));
    }
    case Step::enable:
      return propose(step, etcdserverpb::AuthEnableRequest{});
    case Step::unmark:
      return propose(step, with_name<etcdserverpb::AuthRoleDeleteRequest>(kMarkerRole));
  }
}

// An etcd among the started members may be 3.4, which needs the password in the entry. A short wait
// for the cluster version can rule that out. Without an etcd, the entry has only the hash.
void RootSetup::add_user() {
  if (replica::needs_plain_passwords(replica_.state()) && !is_decided(replica_.cluster_version()) &&
      runtime_.clock.now() < started_ + kWaitForVersion) {
    return timer_.set(kPauseForVersion, [this] { advance(); });
  }
  passwords_.hash(password_, [this](Result<std::string> hash) {
    if (!serve_ || next_step() != Step::add_user) return advance();
    if (!hash) return retry_later(hash.error());
    auto request = with_name<etcdserverpb::AuthUserAddRequest>(auth::kRoot);
    request.set_hashedpassword(*std::move(hash));
    if (replica::needs_plain_passwords(replica_.state())) {
      request.set_password(password_);
      runtime_.log.warn("root's password is written to the WAL in plain text",
                        {{"reason", "a member may be etcd 3.4, which needs it"}});
    }
    propose(Step::add_user, std::move(request));
  });
}

template <class Request>
void RootSetup::propose(Step step, Request request) {
  replica_.proposer().propose_own(
      replica_.access().root(), std::move(request),
      [this, step](const replica::Command&, const Result<replica::Applied>& applied) {
        if (applied) return after_proposal(step, nullptr);
        const Error error = applied.error();
        after_proposal(step, &error);
      });
}

void RootSetup::after_proposal(Step step, const Error* error) {
  if (error == nullptr) record(step);
  if (!serve_) return;
  // An error is harmless if another member has taken the step.
  if (error != nullptr && next_step() == step) return retry_later(*error);
  // The replica is in the middle of its work.
  runtime_.loop.post([this] { advance(); });
}

void RootSetup::record(Step step) {
  const auto write = [this](const char* operation, const char* user, const char* role) {
    if (audit_ == nullptr) return;
    audit_->write({.via = "server"}, {.operation = operation,
                                      .fields = audit::Fields{}.text("role", role).json(),
                                      .target_user = user});
  };
  switch (step) {
    case Step::none:
      return;
    case Step::mark:
      return write("role_add", "", kMarkerRole);
    case Step::add_user:
      return write("user_add", auth::kRoot, "");
    case Step::add_role:
      return write("role_add", "", auth::kRoot);
    case Step::grant:
      return write("user_grant_role", auth::kRoot, auth::kRoot);
    case Step::enable:
      runtime_.log.info("enabled authentication");
      return write("auth_enable", "", "");
    case Step::unmark:
      return write("role_delete", "", kMarkerRole);
  }
}

void RootSetup::retry_later(const Error& error) {
  runtime_.log.warn(has_file_
                        ? "client requests are blocked until --root-password-file takes effect"
                        : "client requests are blocked until ETCD_ROOT_PASSWORD takes effect",
                    {{"error", error.message}});
  timer_.set(kPauseAfterFailure, [this] { advance(); });
}

void RootSetup::finish() {
  const auto hash = replica_.access().store().password_hash_of(auth::kRoot);
  if (!replica_.access().is_on() && !has_file_) {
    runtime_.log.warn("authentication is disabled despite ETCD_ROOT_PASSWORD",
                      {{"reason", "the variable protects only a new store"},
                       {"advice", "Run `quoratectl user add root` and `quoratectl auth enable`."}});
  } else if (!replica_.access().is_on()) {
    runtime_.log.warn("authentication is disabled despite --root-password-file",
                      {{"reason", "the cluster already has users, so the flag has no effect"},
                       {"advice", "Run `quoratectl auth enable`."}});
  } else if (hash && runtime_.config.join.user.empty()) {
    passwords_.check(auth::kRoot, *hash, password_, [this](const Result<bool>& fits) {
      if (!fits || *fits) return;
      runtime_.log.warn(has_file_ ? "--root-password-file does not hold root's password"
                                  : "ETCD_ROOT_PASSWORD does not hold root's password",
                        {{"advice",
                          "Correct the file, or run `quoratectl user passwd root`. Otherwise this "
                          "machine cannot rejoin after losing its disk."}});
    });
  }
  std::exchange(serve_, nullptr)();
}

}  // namespace quorate
