#include <algorithm>

#include <absl/strings/ascii.h>
#include <fmt/format.h>

#include "common/text/go_text.h"
#include "ctl/v3/client/key_range.h"
#include "ctl/v3/commands/auth/permission_range.h"
#include "ctl/v3/commands/auth/role_report.h"
#include "ctl/v3/commands/commands.h"
#include "ctl/v3/context.h"
#include "ctl/v3/output/formats.h"

namespace quorate::ctl::v3 {
namespace {

std::string interval_text(const std::string& key, const std::string& end) {
  return '[' + key + ", " + (end == kOpenRangeEnd ? "<open ended>" : end + ')');
}

// One line for each range of keys to which the role has this kind of access.
std::string permitted_keys(const pb::AuthRoleGetResponse& role, authpb::Permission::Type kind) {
  std::string text;
  for (const authpb::Permission& each : role.perm()) {
    if (each.permtype() != kind && each.permtype() != authpb::Permission::READWRITE) continue;
    const std::string& key = each.key();
    text += '\t' + (each.range_end().empty() ? key : interval_text(key, each.range_end()));
    if (!key.empty() && prefix_end(key) == each.range_end()) text += " (prefix " + key + ')';
    text += '\n';
  }
  return text;
}

class RoleAdd final : public ClientCommand {
 public:
  RoleAdd()
      : ClientCommand{{.use = "add <role name>",
                       .summary = "Create a role",
                       .description = "",
                       .examples = "  quoratectl role add reader",
                       .group = Group::none}} {}

  Outcome<> run(Context& context, const std::vector<std::string>& args) override {
    if (args.size() != 1) return wrong_args();
    pb::AuthRoleAddRequest request;
    request.set_name(args[0]);
    const auto response = context.ask(rpc::kRoleAdd, request, TimeLimit::only_if_set);
    if (!response) return response.error();
    return context.printer().print(confirmation(*response, "Role " + args[0] + " created"));
  }
};

class RoleDelete final : public ClientCommand {
 public:
  RoleDelete()
      : ClientCommand{{.use = "delete <role name>",
                       .summary = "Delete a role",
                       .description = "Deletes a role and revokes it from all users.",
                       .examples = "  quoratectl role delete reader",
                       .group = Group::none}} {}

  Outcome<> run(Context& context, const std::vector<std::string>& args) override {
    if (args.size() != 1) return wrong_args();
    pb::AuthRoleDeleteRequest request;
    request.set_role(args[0]);
    const auto response = context.ask(rpc::kRoleDelete, request, TimeLimit::only_if_set);
    if (!response) return response.error();
    return context.printer().print(confirmation(*response, "Role " + args[0] + " deleted"));
  }
};

class RoleGet final : public ClientCommand {
 public:
  RoleGet()
      : ClientCommand{{.use = "get <role name>",
                       .summary = "Show what a role permits",
                       .description = "",
                       .examples = "  quoratectl role get reader",
                       .group = Group::none}} {}

  Outcome<> run(Context& context, const std::vector<std::string>& args) override {
    if (args.size() != 1) return wrong_args();
    pb::AuthRoleGetRequest request;
    request.set_role(args[0]);
    const auto response = context.ask(rpc::kRoleGet, request, TimeLimit::only_if_set);
    if (!response) return response.error();
    return context.printer().print(role_report(args[0], *response));
  }
};

class RoleList final : public ClientCommand {
 public:
  RoleList()
      : ClientCommand{{.use = "list",
                       .summary = "List the roles",
                       .description = "",
                       .examples = "",
                       .group = Group::none}} {}

  Outcome<> run(Context& context, const std::vector<std::string>& args) override {
    if (!args.empty()) return wrong_args();
    const auto response = context.ask(rpc::kRoleList, {}, TimeLimit::only_if_set);
    if (!response) return response.error();
    std::string text;
    std::string field = "\"Roles\" :";
    for (const std::string& role : response->roles()) {
      text += role + '\n';
      field += ' ' + go_quoted(role);
    }
    const auto fields = [&](Fields& lines) { lines.header(response->header()).line(field); };
    return context.printer().print({.message = &*response, .text = text, .fields = fields});
  }
};

Outcome<authpb::Permission::Type> permission_type(const std::string& text) {
  const std::string name = absl::AsciiStrToUpper(text);
  authpb::Permission::Type type{};
  if (authpb::Permission::Type_Parse(name, &type)) return type;
  return bad_args("invalid permission type: " + text)
      .advising("The types are read, write and readwrite.");
}

class RoleGrant final : public ClientCommand {
 public:
  RoleGrant()
      : ClientCommand{
            {.use = "grant-permission [options] <role name> <permission type> <key> [endkey]",
             .summary = "Let a role read or write keys",
             .description = "Grants a role read, write or readwrite permission on a key, or on the "
                            "keys from <key> up to but\n"
                            "not including [endkey].",
             .examples = "  quoratectl role grant-permission reader read foo\n"
                         "  quoratectl role grant-permission app readwrite app/ --prefix\n"
                         "  quoratectl role grant-permission all read '' --prefix",
             .group = Group::none,
             .arguments = {cli::Argument::other, cli::Argument::other, cli::Argument::key,
                           cli::Argument::key}}} {
    range_.declare(flags(), "grant");
  }

  Outcome<> run(Context& context, const std::vector<std::string>& args) override {
    if (args.size() < 3) {
      return wrong_args();
    }
    const auto type = permission_type(args[1]);
    if (!type) return type.error();
    auto range = range_.range({args.begin() + 2, args.end()});
    if (!range) return range.error();
    pb::AuthRoleGrantPermissionRequest request;
    request.set_name(args[0]);
    request.mutable_perm()->set_permtype(*type);
    request.mutable_perm()->set_key(std::move(range->key));
    request.mutable_perm()->set_range_end(std::move(range->end));
    const auto response = context.ask(rpc::kRoleGrantPermission, request, TimeLimit::only_if_set);
    if (!response) return response.error();
    return context.printer().print(confirmation(*response, "Role " + args[0] + " updated"));
  }

 private:
  PermissionRangeFlags range_;
};

class RoleRevoke final : public ClientCommand {
 public:
  RoleRevoke()
      : ClientCommand{
            {.use = "revoke-permission <role name> <key> [endkey]",
             .summary = "Revoke a permission from a role",
             .description = "Revokes a permission from a role. The key or range must be "
                            "exactly the one that was granted.",
             .examples = "  quoratectl role revoke-permission reader foo\n"
                         "  quoratectl role revoke-permission app app/ --prefix",
             .group = Group::none,
             .arguments = {cli::Argument::other, cli::Argument::key, cli::Argument::key}}} {
    range_.declare(flags(), "revoke");
  }

  Outcome<> run(Context& context, const std::vector<std::string>& args) override {
    if (args.size() < 2) {
      return wrong_args();
    }
    const auto range = range_.range({args.begin() + 1, args.end()});
    if (!range) return range.error();
    pb::AuthRoleRevokePermissionRequest request;
    request.set_role(args[0]);
    request.set_key(range->key);
    request.set_range_end(range->end);
    const auto response = context.ask(rpc::kRoleRevokePermission, request, TimeLimit::only_if_set);
    if (!response) return response.error();
    const std::string keys =
        range->end.empty() ? "key " + args[1] : "range " + interval_text(args[1], range->end);
    return context.printer().print(
        confirmation(*response, "Permission of " + keys + " is revoked from role " + args[0]));
  }

 private:
  PermissionRangeFlags range_;
};

}  // namespace

Report role_report(const std::string& role, const pb::AuthRoleGetResponse& response) {
  // The root role may do everything, even though no permissions were granted to it.
  const char* const all = role == "root" && response.perm().empty() ? "\t[, <open ended>\n" : "";
  return {.message = &response,
          .text = fmt::format("Role {}\nKV Read:\n{}{}KV Write:\n{}{}", role, all,
                              permitted_keys(response, authpb::Permission::READ), all,
                              permitted_keys(response, authpb::Permission::WRITE)),
          .fields = [&response](Fields& fields) {
            fields.header(response.header());
            for (const authpb::Permission& each : response.perm()) {
              // Two blanks behind the colon here and nowhere else, as etcdctl has it.
              fields.add("PermType", ' ' + authpb::Permission::Type_Name(each.permtype()));
              fields.quoted("Key", each.key()).quoted("RangeEnd", each.range_end());
            }
          }};
}

std::unique_ptr<Command> make_role() {
  auto group = std::make_unique<CommandGroup>(About{.use = "role <subcommand>",
                                                    .summary = "Manage roles and their permissions",
                                                    .description = "",
                                                    .examples = "",
                                                    .group = Group::auth});
  group->add(std::make_unique<RoleAdd>());
  group->add(std::make_unique<RoleDelete>());
  group->add(std::make_unique<RoleGet>());
  group->add(std::make_unique<RoleList>());
  group->add(std::make_unique<RoleGrant>());
  group->add(std::make_unique<RoleRevoke>());
  return group;
}

}  // namespace quorate::ctl::v3
