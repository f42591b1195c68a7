// --root-password-file: gives a store without users the user root, and turns authentication on,
// before this member serves a client.
//
// The steps are ordinary entries, which every release and etcd can apply:
//
//   add the marker, add root, add the role root, grant it, enable, delete the marker
//
// Each member with the flag proposes the step that its applied state calls for. If several propose
// one step, the first entry counts. Once authentication is on, late entries are refused, because
// they name no user.
//
// The marker is a role without permissions. It tells a crash between two steps from a store whose
// operator has added users, or has turned authentication off. Such a store stays as it is.
//
// The image's ETCD_ROOT_PASSWORD does the same, but only to a store that no client has written to:
// the clients of an open store may have no credentials. The replicated state decides that, so an
// empty machine that joins an open cluster leaves it open.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "common/sys/event_loop.h"
#include "server/audit/audit_log.h"
#include "server/auth/password/password_checker.h"
#include "server/replica/replica.h"
#include "server/runtime/runtime.h"

namespace quorate {

// Returns an empty text without a password. Throws std::runtime_error with a message.
[[nodiscard]] std::string read_root_password(const config::Config& config);

// Thread: main.
class RootSetup {
 public:
  // With an empty `password` it changes nothing. `audit` may be null. The other arguments must
  // outlive this object.
  RootSetup(Runtime& runtime, replica::Replica& replica, auth::PasswordChecker& passwords,
            audit::AuditLog* audit, std::string password);

  // Calls `serve` once no step is left. Requires: the member has published itself, so that its
  // state is no older than its start.
  void start(std::function<void()> serve);
  // Takes no further step, and never calls `serve`.
  void stop();

 private:
  enum class Step : std::uint8_t { none, mark, add_user, add_role, grant, enable, unmark };

  [[nodiscard]] Step next_step() const;
  [[nodiscard]] bool may_begin() const;
  void advance();
  void add_user();
  template <class Request>
  void propose(Step step, Request request);
  void after_proposal(Step step, const Error* error);
  void record(Step step);
  void retry_later(const Error& error);
  void finish();

  Runtime& runtime_;
  replica::Replica& replica_;
  auth::PasswordChecker& passwords_;
  audit::AuditLog* audit_;
  std::string password_;
  const bool has_file_;          // otherwise the password is that of the variable
  std::function<void()> serve_;  // from start() until the end
  Clock::Steady started_{};
  Timer timer_;
};

}  // namespace quorate
