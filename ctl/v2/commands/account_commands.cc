#include <ostream>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "common/text/shell_word.h"
#include "ctl/shell/typed_values.h"
#include "ctl/v2/accounts.h"
#include "ctl/v2/commands/commands.h"
#include "ctl/v2/encoding.h"
#include "ctl/v2/session.h"

namespace quorate::ctl::v2 {
namespace {

// The session and the name that a command on one user or role needs.
struct Subject {
  std::unique_ptr<Session> session;
  std::string name;
  Cluster::Instant until;

  Cluster& cluster() const { return session->cluster(); }
};
// The name must be the command's only argument. Otherwise this fails with `complaint`.
Outcome<Subject> open_subject(const Request& request, const char* complaint) {
  if (request.words().size() != 1) return plain_failure(kExitError, complaint);
  auto session = Session::open(request);
  if (!session) return session.error();
  const auto until = (*session)->until();
  return Subject{std::move(*session), request.words()[0], until};
}
Outcome<Subject> open_user(const Request& request) {
  return open_subject(request, "Please provide a username");
}
Outcome<Subject> open_role(const Request& request) {
  return open_subject(request, "Please provide a role name");
}

template <class T>
Outcome<> report(const Request& request, const CallResult<T>& done, const std::string& success) {
  if (!done) return plain_failure(kExitError, done.error().text);
  request.out() << success << '\n';
  return {};
}

Outcome<> print_names(const Request& request,
                      CallResult<std::vector<std::string>> (*ask)(Cluster&, Cluster::Instant)) {
  if (!request.words().empty()) return plain_failure(kExitError, "No arguments accepted");
  const auto session = Session::open(request);
  if (!session) return session.error();
  const auto names = ask((*session)->cluster(), (*session)->until());
  if (!names) return plain_failure(kExitError, names.error().text);
  for (const std::string& name : *names) request.out() << name << '\n';
  return {};
}

// ---- Users

Outcome<> run_user_list(const Request& request) {
  return print_names(request, list_users);
}

std::string new_password(const Request& request) {
  return request.invocation.input.ask_secret("New password: ", request.out()).value_or("");
}

Outcome<> run_user_add(const Request& request) {
  const auto subject = open_user(request);
  if (!subject) return subject.error();
  const auto colon = subject->name.find(':');
  const std::string user = subject->name.substr(0, colon);
  const std::string password =
      colon == std::string::npos ? new_password(request) : subject->name.substr(colon + 1);
  warn_of_line_end(password, request.err());
  const auto until = subject->session->until();  // typing may have taken a while
  return report(request, set_password(subject->cluster(), user, password, until),
                fmt::format("User {} created", user));
}

Outcome<> run_user_passwd(const Request& request) {
  const auto subject = open_user(request);
  if (!subject) return subject.error();
  const std::string password = new_password(request);
  const auto usable =
      check_empty_password(subject->name, password, "the password is unchanged", request.err());
  if (!usable) return plain_failure(kExitError, usable.error().text);
  return report(
      request, set_password(subject->cluster(), subject->name, password, subject->session->until()),
      "Password updated");
}

Outcome<> run_user_get(const Request& request) {
  const auto subject = open_user(request);
  if (!subject) return subject.error();
  const auto user = get_user(subject->cluster(), subject->name, subject->until);
  if (!user) return plain_failure(kExitError, user.error().text);
  // etcdctl prints one extra blank per role before the list of roles.
  request.out() << fmt::format("User: {}\nRoles: {}{}\n", user->name,
                               std::string(user->roles.size(), ' '), fmt::join(user->roles, " "));
  return {};
}

Outcome<> run_user_remove(const Request& request) {
  const auto subject = open_user(request);
  if (!subject) return subject.error();
  return report(request, remove_user(subject->cluster(), subject->name, subject->until),
                fmt::format("User {} removed", subject->name));
}

Outcome<> change_roles(const Request& request, Change change) {
  const auto roles = request.options.list("roles");
  if (roles.empty()) return plain_failure(kExitError, "No roles specified; please use `--roles`");
  const auto subject = open_user(request);
  if (!subject) return subject.error();
  return report(request,
                change_user(subject->cluster(), subject->name, change, roles, subject->until),
                fmt::format("User {} updated", subject->name));
}
Outcome<> run_user_grant(const Request& request) {
  return change_roles(request, Change::grant);
}
Outcome<> run_user_revoke(const Request& request) {
  return change_roles(request, Change::revoke);
}

// ---- Roles

Outcome<> run_role_list(const Request& request) {
  return print_names(request, list_roles);
}

Outcome<> run_role_add(const Request& request) {
  const auto subject = open_role(request);
  if (!subject) return subject.error();
  if (get_role(subject->cluster(), subject->name, subject->until)) {
    return plain_failure(kExitError, fmt::format("Role {} already exists", subject->name));
  }
  return report(request, add_role(subject->cluster(), subject->name, subject->until),
                fmt::format("Role {} created", subject->name));
}

Outcome<> run_role_get(const Request& request) {
  const auto subject = open_role(request);
  if (!subject) return subject.error();
  const auto role = get_role(subject->cluster(), subject->name, subject->until);
  if (!role) return plain_failure(kExitError, role.error().text);
  request.out() << fmt::format("Role: {}\nKV Read:\n", role->name);
  for (const std::string& pattern : role->read) request.out() << '\t' << pattern << '\n';
  request.out() << "KV Write:\n";
  for (const std::string& pattern : role->write) request.out() << '\t' << pattern << '\n';
  return {};
}

Outcome<> run_role_remove(const Request& request) {
  const auto subject = open_role(request);
  if (!subject) return subject.error();
  return report(request, remove_role(subject->cluster(), subject->name, subject->until),
                fmt::format("Role {} removed", subject->name));
}

// The error in the flags of `role grant` or `role revoke`; empty if there is none.
std::string pattern_error(const Options& options) {
  const std::string path = options.text("path");
  if (path.empty()) return "No path specified; please use `--path`";
  if (clean_path(path) != path) {
    return fmt::format("Not canonical path; please use `--path={}`", shell_word(clean_path(path)));
  }
  const int kinds = int{options.boolean("read")} + int{options.boolean("write")} +
                    int{options.boolean("readwrite")};
  return kinds == 1 ? "" : "Please specify exactly one of --read, --write or --readwrite";
}

// Recipes for etcd revoke only the guest's writes, and rely on its reads. Without root's login, the
// role cannot be read, but the refusal of a guest's read then names the grant.
void warn_of_guest_without_reads(const Request& request, Session& session) {
  const auto role = get_role(session.cluster(), "guest", session.until());
  if (role && !role->read.empty()) return;
  if (!role) {
    const auto read =
        session.cluster().ask({.method = "GET", .path = "/v2/keys/"}, session.until());
    if (!read || read->status != 401 || read->body.find("role grant") == std::string::npos) return;
  }
  request.err() << "Warning: clients without credentials may read no key. To let them, run "
                   "`quoratectl --v2 -u root role grant guest --path '/*' --read`.\n";
}

Outcome<> change_patterns(const Request& request, Change change) {
  const Options& options = request.options;
  if (const std::string error = pattern_error(options); !error.empty()) {
    return plain_failure(kExitError, error);
  }
  const auto subject = open_role(request);
  if (!subject) return subject.error();
  if (const auto role = get_role(subject->cluster(), subject->name, subject->until); !role) {
    return plain_failure(kExitError, role.error().text);
  }
  Role patterns{subject->name, {}, {}};
  if (!options.boolean("write")) patterns.read = {options.text("path")};
  if (!options.boolean("read")) patterns.write = {options.text("path")};
  const auto done = change_role(subject->cluster(), change, patterns, subject->until);
  if (done && change == Change::revoke && subject->name == "guest" && options.boolean("write")) {
    warn_of_guest_without_reads(request, *subject->session);
  }
  return report(request, done, fmt::format("Role {} updated", subject->name));
}
Outcome<> run_role_grant(const Request& request) {
  return change_patterns(request, Change::grant);
}
Outcome<> run_role_revoke(const Request& request) {
  return change_patterns(request, Change::revoke);
}

// ---- Enabling and disabling authentication

Outcome<> switch_all(const Request& request, bool is_on) {
  if (!request.words().empty()) return plain_failure(kExitError, "No arguments accepted");
  const auto session = Session::open(request);
  if (!session) return session.error();
  const auto done = switch_auth((*session)->cluster(), is_on, (*session)->until());
  if (done && is_on) warn_of_guest_without_reads(request, **session);
  return report(request, done, is_on ? "Authentication Enabled" : "Authentication Disabled");
}
Outcome<> run_auth_enable(const Request& request) {
  return switch_all(request, true);
}
Outcome<> run_auth_disable(const Request& request) {
  return switch_all(request, false);
}

const Flags kRolesFlag{{"roles", FlagSpec::Kind::list, "a role; can be given several times", {}}};
const Flags kPatternFlags{
    {"path", FlagSpec::Kind::text, "a key, or a key prefix followed by *", {}},
    {"read", FlagSpec::Kind::boolean, "read access", {}},
    {"write", FlagSpec::Kind::boolean, "write access", {}},
    {"readwrite, rw", FlagSpec::Kind::boolean, "read and write access", {}}};

// A command without subcommands.
Command leaf(const char* name, const char* summary, const char* arguments,
             Outcome<> (*run)(const Request&), Flags flags = {}) {
  return {name, summary, arguments, std::move(flags), run, {}, {}};
}

}  // namespace

Command make_user() {
  return {"user",
          "manage users",
          {},
          {},
          nullptr,
          {leaf("add", "add a user", "<user>[:<password>]", run_user_add),
           leaf("get", "show the roles of a user", "<user>", run_user_get),
           leaf("list", "list the users", " ", run_user_list),
           leaf("remove", "remove a user", "<user>", run_user_remove),
           leaf("grant", "give roles to a user", "<user>", run_user_grant, kRolesFlag),
           leaf("revoke", "take roles from a user", "<user>", run_user_revoke, kRolesFlag),
           leaf("passwd", "change a user's password", "<user>", run_user_passwd)},
          {}};
}

Command make_role() {
  return {
      "role",
      "manage roles",
      {},
      {},
      nullptr,
      {leaf("add", "add a role", "<role>", run_role_add),
       leaf("get", "show what a role allows", "<role>", run_role_get),
       leaf("list", "list the roles", " ", run_role_list),
       leaf("remove", "remove a role", "<role>", run_role_remove),
       leaf("grant", "grant a role access to keys", "<role>", run_role_grant, kPatternFlags),
       leaf("revoke", "revoke a role's access to keys", "<role>", run_role_revoke, kPatternFlags)},
      {}};
}

Command make_auth() {
  return {"auth",
          "enable or disable authentication",
          {},
          {},
          nullptr,
          {leaf("enable", "enable authentication", " ", run_auth_enable),
           leaf("disable", "disable authentication", " ", run_auth_disable)},
          {}};
}

}  // namespace quorate::ctl::v2
