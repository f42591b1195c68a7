#include <fmt/format.h>
#include <fmt/ranges.h>

#include "ctl/v3/commands/commands.h"
#include "ctl/v3/commands/member_id.h"
#include "ctl/v3/context.h"

namespace quorate::ctl::v3 {
namespace {

class MoveLeader final : public ClientCommand {
 public:
  MoveLeader()
      : ClientCommand{{.use = "move-leader <member name or ID>",
                       .summary = "Transfer leadership to another member",
                       .description = "Transfers leadership to another member. --endpoints must "
                                      "include the current leader.",
                       .examples = "  quoratectl move-leader m2\n"
                                   "  quoratectl move-leader c89feb932daef420",
                       .group = Group::maintenance,
                       .arguments = {cli::Argument::member}}} {}

  Outcome<> run(Context& context, const std::vector<std::string>& args) override;
};

Outcome<> MoveLeader::run(Context& context, const std::vector<std::string>& args) {
  if (args.size() != 1) return wrong_args();
  const auto target = member_id(context, args[0]);
  if (!target) return target.error();
  const auto config = context.client_config();
  if (!config) return config.error();
  for (const std::string& endpoint : config->endpoints) {
    const auto client = context.connect_to(endpoint);
    if (!client) return client.error();
    const auto status = (*client)->call(rpc::kStatus, {}, context.deadline());
    if (!status) return Failure{kExitError, error_text(status.error())};
    if (status->header().member_id() != status->leader()) continue;
    pb::MoveLeaderRequest request;
    request.set_targetid(*target);
    const auto response = (*client)->call(rpc::kMoveLeader, request, context.deadline());
    if (!response) return Failure{kExitError, error_text(response.error())};
    return context.printer().print(
        {&*response,
         fmt::format("Leadership transferred from {:x} to {:x}\n", status->leader(), *target)});
  }
  return bad_args(
      fmt::format("no leader endpoint given at [{}]", fmt::join(config->endpoints, " ")));
}

}  // namespace

std::unique_ptr<Command> make_move_leader() {
  return std::make_unique<MoveLeader>();
}

}  // namespace quorate::ctl::v3
