#include <fmt/format.h>

#include "ctl/v3/commands/commands.h"
#include "ctl/v3/context.h"

namespace quorate::ctl::v3 {
namespace {

Outcome<> ask_downgrade(Context& context, const char* name,
                        pb::DowngradeRequest::DowngradeAction action, const std::string& version) {
  pb::DowngradeRequest request;
  request.set_action(action);
  request.set_version(version);
  const auto response = context.ask(rpc::kDowngrade, request);
  if (!response) return response.error();
  return context.printer().print(
      {&*response,
       fmt::format("Downgrade {} success, cluster version {}\n", name, response->version())});
}

// `validate` and `enable`, which take a version.
class DowngradeTo final : public ClientCommand {
 public:
  DowngradeTo(const char* name, pb::DowngradeRequest::DowngradeAction action, About about)
      : ClientCommand{std::move(about)}, name_{name}, action_{action} {}

  Outcome<> run(Context& context, const std::vector<std::string>& args) override {
    if (args.size() != 1) return wrong_args();
    if (args[0].empty()) return bad_args("the target version is empty; write one such as 3.6");
    return ask_downgrade(context, name_, action_, args[0]);
  }

 private:
  const char* const name_;
  const pb::DowngradeRequest::DowngradeAction action_;
};

class DowngradeCancel final : public ClientCommand {
 public:
  DowngradeCancel()
      : ClientCommand{{.use = "cancel",
                       .summary = "Cancel a downgrade in progress",
                       .description = "",
                       .examples = "",
                       .group = Group::none}} {}

  Outcome<> run(Context& context, const std::vector<std::string>&) override {
    return ask_downgrade(context, "cancel", pb::DowngradeRequest::CANCEL, "");
  }
};

}  // namespace

std::unique_ptr<Command> make_downgrade() {
  auto group = std::make_unique<CommandGroup>(
      About{.use = "downgrade <TARGET_VERSION>",
            .summary = "Prepare the cluster for an older version",
            .description = "Prepares the cluster for members of an older version.",
            .examples = "",
            .group = Group::maintenance});
  group->add(std::make_unique<DowngradeTo>(
      "validate", pb::DowngradeRequest::VALIDATE,
      About{.use = "validate <TARGET_VERSION>",
            .summary = "Check that the cluster can be downgraded to a version",
            .description = "",
            .examples = "  quoratectl downgrade validate 3.6",
            .group = Group::none}));
  group->add(std::make_unique<DowngradeTo>("enable", pb::DowngradeRequest::ENABLE,
                                           About{.use = "enable <TARGET_VERSION>",
                                                 .summary = "Let members of an older version join",
                                                 .description = "",
                                                 .examples = "  quoratectl downgrade enable 3.6",
                                                 .group = Group::none}));
  group->add(std::make_unique<DowngradeCancel>());
  return group;
}

}  // namespace quorate::ctl::v3
