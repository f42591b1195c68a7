#include <ostream>

#include <fmt/format.h>

#include "common/client/errors.h"
#include "ctl/v3/client/http_get.h"
#include "ctl/v3/commands/commands.h"
#include "ctl/v3/context.h"

namespace quorate::ctl::v3 {
namespace {

constexpr const char* kRoot = "root";  // the user, and the role it needs

class AuthEnable final : public ClientCommand {
 public:
  AuthEnable()
      : ClientCommand{{.use = "enable",
                       .summary = "Enable authentication",
                       .description =
                           "Enables authentication, so that requests need a user with the right "
                           "permissions. The user root\n"
                           "must exist. It is granted the role root if it lacks that role.",
                       .examples = "  quoratectl user add root\n"
                                   "  quoratectl auth enable",
                       .group = Group::none}} {}

  Outcome<> run(Context& context, const std::vector<std::string>& args) override;

 private:
  static Status make_root(Client& client, Deadline deadline);
  static void warn_of_v2(Context& context, const ClientConfig& config);
};

Outcome<> AuthEnable::run(Context& context, const std::vector<std::string>& args) {
  if (!args.empty()) return wrong_args();
  const auto client = context.connect();
  if (!client) return client.error();
  const Deadline deadline = context.deadline();
  for (;;) {
    const auto enabled = (*client)->call(rpc::kAuthEnable, {}, deadline);
    if (enabled) break;
    Status done = enabled.error();
    if (is(done.error(), client::kRootLacksRole)) {
      done = AuthEnable::make_root(**client, deadline);
    }
    if (!done) return Failure{kExitError, error_text(done.error())};
  }
  context.out() << "Authentication Enabled\n";
  warn_of_v2(context, (*client)->config());
  return {};
}

// Probes v2 as an anonymous client, and warns if it gets through.
void AuthEnable::warn_of_v2(Context& context, const ClientConfig& config) {
  const auto page = http_get(context.loop(), config, config.endpoints.front(), "/v2/auth/enable",
                             config.dial_timeout);
  if (!page) return;
  const bool has_own_users = page->find("true") != std::string::npos;
  context.err() << "Warning: this does not cover the v2 API (/v2), which still serves clients "
                   "without authentication. "
                << (has_own_users ? "Keep its role guest without permissions"
                                  : "Enable its own authentication (quoratectl --v2 auth enable)")
                << ", or start the servers with --enable-v2=false.\n";
}

// The role may exist already, without having been granted.
Status AuthEnable::make_root(Client& client, Deadline deadline) {
  pb::AuthRoleAddRequest role;
  role.set_name(kRoot);
  const auto added = client.call(rpc::kRoleAdd, role, deadline);
  if (!added && !is(added.error(), client::kRoleExists)) {
    return added.error();
  }
  pb::AuthUserGrantRoleRequest grant;
  grant.set_user(kRoot);
  grant.set_role(kRoot);
  const auto granted = client.call(rpc::kUserGrantRole, grant, deadline);
  if (!granted) return granted.error();
  return {};
}

class AuthDisable final : public ClientCommand {
 public:
  AuthDisable()
      : ClientCommand{{.use = "disable",
                       .summary = "Disable authentication",
                       .description = "Disables authentication, so that every client has full "
                                      "access. Users and roles are kept.",
                       .examples = "  quoratectl --user=root auth disable",
                       .group = Group::none}} {}

  Outcome<> run(Context& context, const std::vector<std::string>& args) override {
    if (!args.empty()) return wrong_args();
    const auto response = context.ask(rpc::kAuthDisable, {});
    if (!response) return response.error();
    context.out() << "Authentication Disabled\n";
    return {};
  }
};

class AuthStatus final : public ClientCommand {
 public:
  AuthStatus()
      : ClientCommand{{.use = "status",
                       .summary = "Show whether authentication is enabled",
                       .description = "",
                       .examples = "  quoratectl auth status",
                       .group = Group::none}} {}

  Outcome<> run(Context& context, const std::vector<std::string>& args) override {
    if (!args.empty()) return wrong_args();
    const auto response = context.ask(rpc::kAuthStatus, {});
    if (!response) return response.error();
    return context.printer().print(
        {&*response, fmt::format("Authentication Status: {}\nAuthRevision: {}\n",
                                 response->enabled(), response->authrevision())});
  }
};

}  // namespace

std::unique_ptr<Command> make_auth() {
  auto group =
      std::make_unique<CommandGroup>(About{.use = "auth <enable or disable>",
                                           .summary = "Enable or disable authentication",
                                           .description = "Enables or disables authentication.",
                                           .examples = "",
                                           .group = Group::auth});
  group->add(std::make_unique<AuthEnable>());
  group->add(std::make_unique<AuthDisable>());
  group->add(std::make_unique<AuthStatus>());
  return group;
}

}  // namespace quorate::ctl::v3
