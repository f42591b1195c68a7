#include <ostream>
#include <string>

#include <fmt/format.h>

#include "ctl/shell/failure.h"
#include "ctl/shell/invocation.h"
#include "ctl/shell/typed_values.h"
#include "ctl/v3/commands/auth/role_report.h"
#include "ctl/v3/commands/commands.h"
#include "ctl/v3/context.h"
#include "ctl/v3/output/formats.h"

namespace quorate::ctl::v3 {
namespace {

Outcome<> check_tls_for_new_password(Context& context) {
  const auto config = context.client_config();
  if (!config) return config.error();
  return check_tls_for_secret(*config);
}

enum class PasswordSource : bool { words, prompts };

// With prompts, asks "Password of NAME: " and then for a confirmation, and fails if the password is
// empty or the two differ. Otherwise reads the next line of standard input, which may be empty.
// Drops blanks around the password.
Outcome<std::string> new_password(const std::string& user, PasswordSource source,
                                  Invocation& invocation) {
  Input& input = invocation.input;
  if (source == PasswordSource::words) {
    const auto line = input.read_line();
    if (line && !line->error.empty()) return Failure{kExitBadInput, line->error};
    std::string text = line ? trimmed(line->text) : "";
    if (text.find('\0') != std::string::npos) {
      return Failure{kExitBadInput, "the password contains NUL bytes; send it in UTF-8"};
    }
    return text;
  }
  std::string first =
      input.ask_secret(fmt::format("Password of {}: ", user), invocation.out).value_or("");
  if (first.empty()) return bad_args("empty password");
  const auto second = input.ask_secret(
      fmt::format("Type password of {} again for confirmation: ", user), invocation.out);
  if (second != first) return bad_args("the two passwords differ; run the command again");
  return first;
}

class UserAdd final : public ClientCommand {
 public:
  UserAdd()
      : ClientCommand{
            {.use = "add <user name or user:password> [options]",
             .summary = "Create a user",
             .description = "Creates a user. Asks for the password unless it is given.",
             .examples = "  quoratectl user add alice\n"
                         "  echo secret | quoratectl user add alice --interactive=false\n"
                         "  quoratectl user add alice --no-password # logs in by certificate only",
             .group = Group::none}} {
    flags().add("interactive", is_interactive_,
                "ask for the password; if false, the next line of standard input is the password");
    flags().add("new-user-password", password_, "the password");
    flags().add("no-password", has_no_password_, "no password: the user logs in by certificate");
  }

  Outcome<> run(Context& context, const std::vector<std::string>& args) override {
    if (args.size() != 1) return wrong_args();
    pb::AuthUserAddRequest request;
    if (auto done = name(context, args[0], request); !done) return done;
    warn_of_line_end(request.password(), context.err());
    if (!has_no_password_) {
      const auto usable = check_empty_password(
          request.name(), request.password(),
          "Quorate lets nobody log in with it, but etcd lets anybody. For a user that logs in by "
          "certificate, use `--no-password`",
          context.err());
      if (!usable) return usable;
      if (auto checked = check_tls_for_new_password(context); !checked) return checked;
    }
    const auto response = context.ask(rpc::kUserAdd, request, TimeLimit::only_if_set);
    if (!response) return response.error();
    return context.printer().print(confirmation(*response, "User " + request.name() + " created"));
  }

 private:
  // Fills in the name and the password. The argument may hold both.
  Outcome<> name(Context& context, const std::string& arg, pb::AuthUserAddRequest& request) const;

  bool is_interactive_ = true;
  std::string password_;
  bool has_no_password_ = false;
};

Outcome<> UserAdd::name(Context& context, const std::string& arg,
                        pb::AuthUserAddRequest& request) const {
  request.set_name(arg);
  request.mutable_options()->set_no_password(has_no_password_);
  if (has_no_password_) return {};
  if (!password_.empty()) {
    request.set_password(password_);
    return {};
  }
  if (const auto colon = arg.find(':'); colon != std::string::npos) {
    if (colon == 0) return bad_args("empty user name is not allowed");
    request.set_name(arg.substr(0, colon));
    request.set_password(arg.substr(colon + 1));
    return {};
  }
  auto password = new_password(
      arg, is_interactive_ ? PasswordSource::prompts : PasswordSource::words, context.invocation());
  if (!password) return password.error();
  request.set_password(std::move(*password));
  return {};
}

class UserDelete final : public ClientCommand {
 public:
  UserDelete()
      : ClientCommand{{.use = "delete <user name>",
                       .summary = "Delete a user",
                       .description = "",
                       .examples = "  quoratectl user delete alice",
                       .group = Group::none}} {}

  Outcome<> run(Context& context, const std::vector<std::string>& args) override {
    if (args.size() != 1) return wrong_args();
    pb::AuthUserDeleteRequest request;
    request.set_name(args[0]);
    const auto response = context.ask(rpc::kUserDelete, request, TimeLimit::only_if_set);
    if (!response) return response.error();
    return context.printer().print(confirmation(*response, "User " + args[0] + " deleted"));
  }
};

class UserGet final : public ClientCommand {
 public:
  UserGet()
      : ClientCommand{{.use = "get <user name> [options]",
                       .summary = "Show which roles a user has",
                       .description = "",
                       .examples = "  quoratectl user get alice\n"
                                   "  quoratectl user get alice --detail",
                       .group = Group::none}} {
    flags().add("detail", has_detail_, "also show what the roles permit");
  }

  Outcome<> run(Context& context, const std::vector<std::string>& args) override {
    if (args.size() != 1) return wrong_args();
    const auto client = context.connect();
    if (!client) return client.error();
    pb::AuthUserGetRequest request;
    request.set_name(args[0]);
    const auto response =
        (*client)->call(rpc::kUserGet, request, context.deadline(TimeLimit::only_if_set));
    if (!response) return Failure{kExitError, error_text(response.error())};
    if (!has_detail_) {
      std::string text = "User: " + args[0] + "\nRoles:";
      for (const std::string& role : response->roles()) text += ' ' + role;
      return context.printer().print({&*response, text + '\n'});
    }
    context.out() << "User: " << args[0] << '\n';
    for (const std::string& role : response->roles()) {
      context.out() << '\n';
      if (auto done = show_role(context, **client, role); !done) return done;
    }
    return {};
  }

 private:
  static Outcome<> show_role(Context& context, Client& client, const std::string& role) {
    pb::AuthRoleGetRequest request;
    request.set_role(role);
    const auto response =
        client.call(rpc::kRoleGet, request, context.deadline(TimeLimit::only_if_set));
    if (!response) return Failure{kExitError, error_text(response.error())};
    return context.printer().print(role_report(role, *response));
  }

  bool has_detail_ = false;
};

class UserList final : public ClientCommand {
 public:
  UserList()
      : ClientCommand{{.use = "list",
                       .summary = "List the users",
                       .description = "",
                       .examples = "",
                       .group = Group::none}} {}

  Outcome<> run(Context& context, const std::vector<std::string>& args) override {
    if (!args.empty()) return wrong_args();
    const auto response = context.ask(rpc::kUserList, {}, TimeLimit::only_if_set);
    if (!response) return response.error();
    std::string text;
    for (const std::string& user : response->users()) text += user + '\n';
    return context.printer().print({&*response, text});
  }
};

class UserPassword final : public ClientCommand {
 public:
  UserPassword()
      : ClientCommand{{.use = "passwd <user name> [options]",
                       .summary = "Change a user's password",
                       .description = "",
                       .examples =
                           "  quoratectl user passwd alice\n"
                           "  echo secret | quoratectl user passwd alice --interactive=false",
                       .group = Group::none}} {
    flags().add("interactive", is_interactive_,
                "ask for the password; if false, the next line of standard input is the password");
  }

  Outcome<> run(Context& context, const std::vector<std::string>& args) override {
    if (args.size() != 1) return wrong_args();
    const auto password =
        new_password(args[0], is_interactive_ ? PasswordSource::prompts : PasswordSource::words,
                     context.invocation());
    if (!password) return password.error();
    const auto usable = check_empty_password(
        args[0], *password, "with it, the user can log in only by certificate", context.err());
    if (!usable) return usable;
    if (auto checked = check_tls_for_new_password(context); !checked) return checked;
    pb::AuthUserChangePasswordRequest request;
    request.set_name(args[0]);
    request.set_password(*password);
    const auto response = context.ask(rpc::kUserChangePassword, request, TimeLimit::only_if_set);
    if (!response) return response.error();
    return context.printer().print(confirmation(*response, "Password updated"));
  }

 private:
  bool is_interactive_ = true;
};

class UserGrantRole final : public ClientCommand {
 public:
  UserGrantRole()
      : ClientCommand{{.use = "grant-role <user name> <role name>",
                       .summary = "Grant a role to a user",
                       .description = "",
                       .examples = "  quoratectl user grant-role alice reader",
                       .group = Group::none}} {}

  Outcome<> run(Context& context, const std::vector<std::string>& args) override {
    if (args.size() != 2) {
      return wrong_args();
    }
    pb::AuthUserGrantRoleRequest request;
    request.set_user(args[0]);
    request.set_role(args[1]);
    const auto response = context.ask(rpc::kUserGrantRole, request, TimeLimit::only_if_set);
    if (!response) return response.error();
    return context.printer().print(
        confirmation(*response, fmt::format("Role {} is granted to user {}", args[1], args[0])));
  }
};

class UserRevokeRole final : public ClientCommand {
 public:
  UserRevokeRole()
      : ClientCommand{{.use = "revoke-role <user name> <role name>",
                       .summary = "Revoke a role from a user",
                       .description = "",
                       .examples = "  quoratectl user revoke-role alice reader",
                       .group = Group::none}} {}

  Outcome<> run(Context& context, const std::vector<std::string>& args) override {
    if (args.size() != 2) {
      return wrong_args();
    }
    pb::AuthUserRevokeRoleRequest request;
    request.set_name(args[0]);
    request.set_role(args[1]);
    const auto response = context.ask(rpc::kUserRevokeRole, request, TimeLimit::only_if_set);
    if (!response) return response.error();
    return context.printer().print(
        confirmation(*response, fmt::format("Role {} is revoked from user {}", args[1], args[0])));
  }
};

}  // namespace

std::unique_ptr<Command> make_user() {
  auto group = std::make_unique<CommandGroup>(About{.use = "user <subcommand>",
                                                    .summary = "Manage users and their roles",
                                                    .description = "",
                                                    .examples = "",
                                                    .group = Group::auth});
  group->add(std::make_unique<UserAdd>());
  group->add(std::make_unique<UserDelete>());
  group->add(std::make_unique<UserGet>());
  group->add(std::make_unique<UserList>());
  group->add(std::make_unique<UserPassword>());
  group->add(std::make_unique<UserGrantRole>());
  group->add(std::make_unique<UserRevokeRole>());
  return group;
}

}  // namespace quorate::ctl::v3
