#include <fmt/format.h>

#include "ctl/v3/commands/commands.h"
#include "ctl/v3/context.h"
#include "ctl/v3/output/formats.h"

namespace quorate::ctl::v3 {
namespace {

pb::AlarmRequest list_request() {
  pb::AlarmRequest request;
  request.set_action(pb::AlarmRequest::GET);
  return request;
}

Report alarm_report(const pb::AlarmResponse& response) {
  std::string text;  // in protobuf's text form, with a blank after each field
  for (const pb::AlarmMember& alarm : response.alarms()) {
    if (alarm.memberid() != 0) text += fmt::format("memberID:{} ", alarm.memberid());
    if (alarm.alarm() != pb::NONE) text += "alarm:" + pb::AlarmType_Name(alarm.alarm()) + ' ';
    text += '\n';
  }
  return {.message = &response, .text = text, .fields = [&response](Fields& fields) {
            fields.header(response.header());
            for (const pb::AlarmMember& alarm : response.alarms()) {
              fields.id("MemberID", alarm.memberid());
              fields.add("AlarmType", pb::AlarmType_Name(alarm.alarm())).line("");
            }
          }};
}

class AlarmList final : public ClientCommand {
 public:
  AlarmList()
      : ClientCommand{{.use = "list",
                       .summary = "List the alarms",
                       .description =
                           "Lists the alarms. NOSPACE means that a member's database has reached "
                           "its quota. CORRUPT means\n"
                           "that a member's data differs from that of the other members.",
                       .examples = "",
                       .group = Group::none}} {}

  Outcome<> run(Context& context, const std::vector<std::string>& args) override {
    if (!args.empty()) return wrong_args();
    const auto response = context.ask(rpc::kAlarm, list_request());
    if (!response) return response.error();
    return context.printer().print(alarm_report(*response));
  }
};

class AlarmDisarm final : public ClientCommand {
 public:
  AlarmDisarm()
      : ClientCommand{{.use = "disarm",
                       .summary = "Clear all alarms",
                       .description = "Clears all alarms and prints them. An alarm is raised again "
                                      "if its cause remains.",
                       .examples = "",
                       .group = Group::none}} {}

  // The server disarms only one alarm per request.
  Outcome<> run(Context& context, const std::vector<std::string>& args) override {
    if (!args.empty()) return wrong_args();
    const auto active = context.ask(rpc::kAlarm, list_request());
    if (!active) return active.error();
    pb::AlarmResponse disarmed;
    for (const pb::AlarmMember& alarm : active->alarms()) {
      pb::AlarmRequest request;
      request.set_action(pb::AlarmRequest::DEACTIVATE);
      request.set_memberid(alarm.memberid());
      request.set_alarm(alarm.alarm());
      const auto response = context.ask(rpc::kAlarm, request);
      if (!response) return response.error();
      disarmed.mutable_alarms()->MergeFrom(response->alarms());
    }
    return context.printer().print(alarm_report(disarmed));
  }
};

}  // namespace

std::unique_ptr<Command> make_alarm() {
  auto group = std::make_unique<CommandGroup>(About{.use = "alarm <subcommand>",
                                                    .summary = "List and clear alarms",
                                                    .description = "",
                                                    .examples = "",
                                                    .group = Group::maintenance});
  group->add(std::make_unique<AlarmDisarm>());
  group->add(std::make_unique<AlarmList>());
  return group;
}

}  // namespace quorate::ctl::v3
