#include <ostream>

#include <fmt/format.h>

#include "ctl/v3/client/keep_alive.h"
#include "ctl/v3/commands/commands.h"
#include "ctl/v3/commands/lease_id.h"
#include "ctl/v3/context.h"
#include "ctl/v3/output/formats.h"

namespace quorate::ctl::v3 {
namespace {

Report renewal_report(const pb::LeaseKeepAliveResponse& r) {
  return {.message = &r.header(),
          .text = fmt::format("lease {} keepalived with TTL({})\n", lease_text(r.id()), r.ttl()),
          .json = json_of(r.header()).add("ID", r.id()).add("TTL", r.ttl()).text(),
          .fields = [&r](Fields& fields) {
            fields.header(r.header()).lease("ID", r.id()).add("TTL", r.ttl());
          }};
}

class LeaseKeepAlive final : public ClientCommand {
 public:
  LeaseKeepAlive()
      : ClientCommand{{.use = "keep-alive [options] <leaseID>",
                       .summary = "Keep renewing a lease",
                       .description = "Renews a lease until the command is interrupted. Exits "
                                      "with 1 once the lease has expired or was\nrevoked, and with "
                                      "2 if the cluster refuses to renew it or "
                                      "does not respond for a whole TTL.",
                       .examples = "  quoratectl lease keep-alive 32695410dcc0ca06\n"
                                   "  quoratectl lease keep-alive 32695410dcc0ca06 --once",
                       .group = Group::none,
                       .arguments = {cli::Argument::lease_id}}} {
    flags().add("once", is_once_, "renew the lease once and exit");
  }

  Outcome<> run(Context& context, const std::vector<std::string>& args) override {
    if (args.size() != 1) return wrong_args();
    const auto id = lease_id(args[0]);
    if (!id) return id.error();
    const auto client = context.connect();
    if (!client) return client.error();
    if (!is_once_) return keep(context, **client, *id);
    const auto response = keep_alive_once(**client, *id, context.deadline(TimeLimit::only_if_set));
    if (!response) return Failure{kExitBadConnection, error_text(response.error())};
    return context.printer().print(renewal_report(*response));
  }

 private:
  static Outcome<> keep(Context& context, Client& client, std::int64_t id);

  bool is_once_ = false;
};

Outcome<> LeaseKeepAlive::keep(Context& context, Client& client, std::int64_t id) {
  Outcome<> printed;
  std::optional<Error> end;
  std::optional<Error> refusal;
  bool was_renewed = false;
  // Once it has worked, a refused renewal is repeated for as long as the lease may live.
  const auto note = [&](const Error& error) {
    if (error == no_renewal_response()) {
      end = refusal.value_or(error);
    } else if (was_renewed && !is_lease_gone(error)) {
      refusal = error;
    } else {
      end = error;
    }
  };
  const auto print = [&](const pb::LeaseKeepAliveResponse& response, BootTime) {
    was_renewed = true;
    refusal.reset();
    printed = context.printer().print(renewal_report(response));
    context.out().flush();
  };
  const KeepAlive keep_alive{client, id, {}, {.renewed = print, .failed = note}};
  context.loop().run_until([&] { return end || !printed; });
  if (!printed) return printed;
  if (!is_lease_gone(*end)) return Failure{kExitBadConnection, renewal_error_text(id, *end)};
  if (context.printer().format() == OutputFormat::simple) {
    context.out() << fmt::format("lease {} expired or revoked.\n", lease_text(id));
  }
  return Failure{kExitError, error_text(*end)};
}

}  // namespace

std::unique_ptr<Command> make_lease_keep_alive() {
  return std::make_unique<LeaseKeepAlive>();
}

}  // namespace quorate::ctl::v3
