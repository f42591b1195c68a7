#include <fmt/format.h>
#include <fmt/ranges.h>

#include "common/text/go_text.h"
#include "ctl/shell/text/go_number.h"
#include "ctl/shell/text/typed_seconds.h"
#include "ctl/v3/commands/commands.h"
#include "ctl/v3/commands/lease_id.h"
#include "ctl/v3/commands/many_leases.h"
#include "ctl/v3/context.h"
#include "ctl/v3/output/formats.h"
#include "ctl/v3/rounded_id.h"

namespace quorate::ctl::v3 {

Outcome<std::int64_t> lease_id(const std::string& text) {
  if (const auto id = parse_int(text, 16)) return *id;
  // lease_text() prints a negative ID in two's complement.
  if (const auto id = parse_uint(text, 16)) return static_cast<std::int64_t>(*id);
  return bad_args(go_quoted(text) +
                  " is not a lease ID; write it in hexadecimal, as `lease list` prints it");
}

std::string lease_text(std::int64_t id) {
  return fmt::format("{:016x}", static_cast<std::uint64_t>(id));
}

namespace {

// In the next three reports, protobuf gets only the header, and JSON has the header's fields at its
// top level.

Report grant_report(const pb::LeaseGrantResponse& r) {
  json::Object object = json_of(r.header());
  object.add("ID", r.id()).add("TTL", r.ttl()).add("Error", r.error());
  return {.message = &r.header(),
          .text = fmt::format("lease {} granted with TTL({}s)\n", lease_text(r.id()), r.ttl()),
          .json = object.text(),
          .fields = [&r](Fields& fields) {
            fields.header(r.header()).lease("ID", r.id()).add("TTL", r.ttl());
          }};
}

enum class KeyList : bool { hidden, shown };

Report remainder_report(const pb::LeaseTimeToLiveResponse& r, KeyList list) {
  std::string state = fmt::format("granted with TTL({}s), remaining({}s)", r.grantedttl(), r.ttl());
  if (list == KeyList::shown)
    state += fmt::format(", attached keys([{}])", fmt::join(r.keys(), " "));
  if (r.grantedttl() == 0 && r.ttl() == -1) state = "already expired";
  const auto keys = json::each(r.keys(), [](std::string_view key) { return json::Base64{key}; });
  json::Object object = json_of(r.header());
  object.add("id", r.id()).add("ttl", r.ttl()).add("granted-ttl", r.grantedttl());
  object.add("keys", keys.empty() ? std::nullopt : std::optional{keys});
  return {.message = &r.header(),
          .text = fmt::format("lease {} {}\n", lease_text(r.id()), state),
          .json = object.text(),
          .fields = [&r](Fields& fields) {
            fields.header(r.header()).lease("ID", r.id());
            fields.add("TTL", r.ttl()).add("GrantedTTL", r.grantedttl());
            for (const std::string& key : r.keys()) fields.quoted("Key", key);
          }};
}

Report leases_report(const pb::LeaseLeasesResponse& r) {
  std::string text = fmt::format("found {} leases\n", r.leases_size());
  for (const pb::LeaseStatus& lease : r.leases()) text += lease_text(lease.id()) + '\n';
  const auto object_of = [](const auto& lease) { return json::Object{}.add("id", lease.id()); };
  return {.message = &r.header(),
          .text = std::move(text),
          .json = json_of(r.header()).add("leases", json::each(r.leases(), object_of)).text(),
          .fields = [&r](Fields& fields) {
            fields.header(r.header());
            for (const pb::LeaseStatus& lease : r.leases()) fields.lease("ID", lease.id());
          }};
}

// etcdctl's message for a failed "grant" or "revoke".
Failure failed_to(const char* what, const Failure& failure) {
  if (failure.status != kExitError || failure.text.empty()) return failure;
  return {kExitError, fmt::format("failed to {} lease ({})", what, failure.text), failure.after};
}

// etcdctl reports any error of `lease timetolive` and `lease list` as a connection error.
Failure bad_connection(Failure failure) {
  if (failure.status == kExitError && !failure.text.empty()) failure.status = kExitBadConnection;
  return failure;
}

class LeaseGrant final : public ClientCommand {
 public:
  LeaseGrant()
      : ClientCommand{{.use = "grant <ttl>",
                       .summary = "Create a lease",
                       .description = "Creates a lease that expires <ttl> seconds after its last "
                                      "renewal. Attach keys with put --lease;\n"
                                      "they are deleted when the lease expires or is revoked.",
                       .examples = "  quoratectl lease grant 60\n"
                                   "  quoratectl lease grant 1h30m\n"
                                   "  quoratectl put foo bar --lease=32695410dcc0ca06",
                       .group = Group::none}} {}

  Outcome<> run(Context& context, const std::vector<std::string>& args) override {
    if (args.size() != 1) return wrong_args();
    const auto ttl = parse_int(as_seconds(args[0]), 10);
    if (!ttl)
      return bad_args(go_quoted(args[0]) +
                      " is not a TTL; write a number of seconds, or a duration such as 1h30m");
    pb::LeaseGrantRequest request;
    request.set_ttl(*ttl);
    const auto response = context.ask(rpc::kLeaseGrant, request);
    if (!response) return failed_to("grant", response.error());
    return context.printer().print(grant_report(*response));
  }
};

class LeaseRevoke final : public ClientCommand {
 public:
  LeaseRevoke()
      : ClientCommand{{.use = "revoke <leaseID>...",
                       .summary = "Revoke leases",
                       .description = "Revokes leases and deletes the keys attached to them.\n\n"
                                      "With -, reads the IDs from standard input, which may be the "
                                      "output of `lease list`, with or\n"
                                      "without -l. If a lease cannot be revoked, goes on with the "
                                      "others, and exits with 1.\n\n"
                                      "`lease list -l` shows only the first key of a lease. So the "
                                      "example selects the leases that have\nonly one key.",
                       .examples = "  quoratectl lease revoke 32695410dcc0ca06\n"
                                   "  quoratectl lease list -l | awk '$4 == 1 && $5 ~ /^jobs\\//' "
                                   "| quoratectl lease revoke -",
                       .group = Group::none,
                       .arguments = {cli::Argument::lease_id}}} {}

  Outcome<> run(Context& context, const std::vector<std::string>& args) override {
    if (args.empty()) return wrong_args();
    if (args.size() > 1 || args[0] == "-") return revoke_leases(context, args);
    const auto id = lease_id(args[0]);
    if (!id) return id.error();
    pb::LeaseRevokeRequest request;
    request.set_id(*id);
    const auto response = context.ask(rpc::kLeaseRevoke, request);
    if (!response) return failed_to("revoke", response.error());
    return context.printer().print(
        confirmation(*response, "lease " + lease_text(*id) + " revoked"));
  }
};

class LeaseTimeToLive final : public ClientCommand {
 public:
  LeaseTimeToLive()
      : ClientCommand{{.use = "timetolive <leaseID> [options]",
                       .summary = "Show the remaining TTL of a lease",
                       .description = "",
                       .examples = "  quoratectl lease timetolive 32695410dcc0ca06\n"
                                   "  quoratectl lease timetolive 32695410dcc0ca06 --keys",
                       .group = Group::none,
                       .arguments = {cli::Argument::lease_id}}} {
    flags().add("keys", has_keys_, "also show the keys attached to the lease");
  }

  Outcome<> run(Context& context, const std::vector<std::string>& args) override {
    if (args.size() != 1) return wrong_args();
    const auto id = lease_id(args[0]);
    if (!id) return id.error();
    pb::LeaseTimeToLiveRequest request;
    request.set_id(*id);
    request.set_keys(has_keys_);
    const auto response = context.ask(rpc::kLeaseTimeToLive, request, TimeLimit::only_if_set);
    if (!response) return bad_connection(response.error());
    if (response->grantedttl() == 0) warn_of_rounded_lease(context, args[0]);
    return context.printer().print(
        remainder_report(*response, has_keys_ ? KeyList::shown : KeyList::hidden));
  }

 private:
  bool has_keys_ = false;
};

class LeaseList final : public ClientCommand {
 public:
  LeaseList()
      : ClientCommand{{.use = "list",
                       .summary = "List the leases",
                       .description = "",
                       .examples = "  quoratectl lease list\n"
                                   "  quoratectl lease list -l",
                       .group = Group::none}} {
    flags().add(
        "long,l", is_long_,
        "also show each lease's granted and remaining time, its number of keys, and its first key");
  }

  Outcome<> run(Context& context, const std::vector<std::string>&) override {
    if (is_long_) return list_leases_long(context);
    const auto response = context.ask(rpc::kLeaseLeases, {}, TimeLimit::only_if_set);
    if (!response) return bad_connection(response.error());
    return context.printer().print(leases_report(*response));
  }

 private:
  bool is_long_ = false;
};

}  // namespace

std::unique_ptr<Command> make_lease() {
  auto group =
      std::make_unique<CommandGroup>(About{.use = "lease <subcommand>",
                                           .summary = "Grant, renew and revoke leases",
                                           .description = "Grants, renews and revokes leases.",
                                           .examples = "",
                                           .group = Group::key_value});
  group->add(std::make_unique<LeaseGrant>());
  group->add(std::make_unique<LeaseRevoke>());
  group->add(std::make_unique<LeaseTimeToLive>());
  group->add(std::make_unique<LeaseList>());
  group->add(make_lease_keep_alive());
  return group;
}

}  // namespace quorate::ctl::v3
