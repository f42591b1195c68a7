// The commands that guide the operator through a move from etcd: check, status and finish.
#include <algorithm>
#include <ostream>

#include <fmt/format.h>

#include "common/client/errors.h"
#include "common/version.h"
#include "ctl/migrate/certificates.h"
#include "ctl/migrate/commands.h"
#include "ctl/migrate/findings.h"
#include "ctl/v3/client_command.h"
#include "ctl/v3/context.h"

namespace quorate::ctl::migrate {
namespace {

constexpr int kMinorWithPlainPasswords = 4;

// A command that probes the cluster, and then does something with it.
class GuideCommand final : public v3::ClientCommand {
 public:
  using Action = Outcome<> (*)(v3::Context& context, const Probe& probe);
  GuideCommand(About about, Action action) : ClientCommand{std::move(about)}, action_{action} {}

  Outcome<> run(v3::Context& context, const std::vector<std::string>& args) override {
    if (!args.empty()) return bad_args("this command takes no arguments");
    if (const auto config = context.client_config(); !config) return config.error();
    if (const std::string& format = context.flags().output.write_out;
        format != "simple" && format != "table") {
      return Failure{kExitBadFeature, format + " not supported as output format"}.advising(
          "Omit -w.");
    }
    const auto probe = probe_cluster(context);
    if (!probe && !client::is_denial(probe.error().text)) return probe.error();
    const auto is_denied = [](const MemberFacts& each) {
      return !each.is_learner && client::is_denial(each.error);
    };
    if (!probe || std::ranges::any_of(probe->members, is_denied)) {
      return Failure{kExitError, "authentication is enabled; add --user=root"};
    }
    return action_(context, *probe);
  }

 private:
  const Action action_;
};

Outcome<> refuse_obstacles(v3::Context& context, const std::vector<std::string>& found) {
  for (const std::string& each : found) context.out() << "Blocker: " << each << '\n';
  if (found.empty()) return {};
  return Failure{kExitError, "the cluster is not ready; fix the blockers and try again"};
}

Outcome<> check_move(v3::Context& context, const Probe& probe) {
  const auto certificates = check_certificates(context);
  if (!certificates) return certificates.error();
  for (const auto& some : {notes(probe), certificates->notes}) {
    for (const std::string& each : some) context.out() << "Note: " << each << '\n';
  }
  std::vector<std::string> found = obstacles(probe);
  found.insert(found.end(), certificates->obstacles.begin(), certificates->obstacles.end());
  if (auto clear = refuse_obstacles(context, found); !clear) return clear;
  context.out() << "No blockers found.\n" << next_step(probe) << '\n';
  return {};
}

Outcome<> show_move(v3::Context& context, const Probe& probe) {
  context.out() << status_text(probe);
  for (const MemberFacts& each : probe.members) {
    if (each.error.empty()) continue;
    context.err() << fmt::format("{} returns no status: {}\n", each.name, each.error);
  }
  return {};
}

Outcome<> finish_move(v3::Context& context, const Probe& probe) {
  if (auto clear = refuse_obstacles(context, obstacles(probe)); !clear) return clear;
  if (next_to_move(probe) != nullptr) {
    return Failure{kExitError, "not all members run this release of Quorate. " + next_step(probe)};
  }
  v3::pb::DowngradeRequest request;
  request.set_action(static_cast<v3::pb::DowngradeRequest::DowngradeAction>(kRaiseVersionAction));
  const auto response = context.ask(rpc::kDowngrade, request);
  if (!response) return response.error();
  const int before = minor_of(response->version());
  const int now = minor_of(kApiVersion);
  if (before >= now) {
    context.out() << fmt::format("The cluster version is 3.{} already.\n", before);
  } else {
    context.out() << fmt::format("The cluster version was raised from 3.{} to 3.{}.\n", before,
                                 now);
  }
  if (before == kMinorWithPlainPasswords) {
    context.out()
        << "At version 3.4, the members wrote new passwords into their WALs "
           "in plain text.\n"
           "If the cluster has users, change their passwords now: `quoratectl user passwd NAME`.\n";
  }
  return {};
}

}  // namespace

std::unique_ptr<Command> make_check() {
  return std::make_unique<GuideCommand>(
      About{.use = "check",
            .summary = "Check what blocks a migration from etcd, and show the next step",
            .description = "Asks every member of a running cluster, etcd or Quorate, and changes "
                           "nothing. The blockers are: a\n"
                           "version outside 3.4 to 3.7, an alarm, a member that is down or lags, "
                           "unequal hashes, members\n"
                           "that cannot connect to each other, and a certificate that Quorate "
                           "would refuse. The exit status\n"
                           "is then 1. Also names the flags on etcd's command lines that have no "
                           "effect in Quorate.",
            .examples = "  quoratectl migrate check\n"
                        "  quoratectl --endpoints=https://10.0.0.1:2379 --user=root migrate check",
            .group = Group::none},
      check_move);
}

std::unique_ptr<Command> make_status() {
  return std::make_unique<GuideCommand>(
      About{.use = "status",
            .summary = "Show each member's kind, version and lag, and whether the hashes agree",
            .description = "Prints a table of all members. A member of Quorate shows the version "
                           "of etcd that it speaks. The\n"
                           "lag counts committed entries that a member has not applied. Each voter "
                           "hashes its whole history.",
            .examples = "  quoratectl migrate status",
            .group = Group::none},
      show_move);
}

std::unique_ptr<Command> make_finish() {
  return std::make_unique<GuideCommand>(
      About{.use = "finish",
            .summary = "Raise the cluster version, which prevents a rollback to an older etcd",
            .description = "Raises the cluster version to the newest that Quorate speaks. An older "
                           "etcd can then no\n"
                           "longer join. All members must run Quorate, and `migrate check`\n"
                           "must pass. `downgrade enable` lowers the version again, one step at a "
                           "time.",
            .examples = "  quoratectl migrate finish",
            .group = Group::none},
      finish_move);
}

}  // namespace quorate::ctl::migrate
