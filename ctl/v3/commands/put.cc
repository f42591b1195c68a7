#include "ctl/v3/commands/commands.h"
#include "ctl/v3/commands/kv_requests.h"
#include "ctl/v3/context.h"

namespace quorate::ctl::v3 {
namespace {

class Put final : public ClientCommand {
 public:
  Put()
      : ClientCommand{
            {.use = "put [options] <key> <value> (<value> can also be given from stdin)",
             .summary = "Set the value of a key",
             .description =
                 "Sets the value of a key.\n\n"
                 "Without <value> and without --ignore-value, all of standard input becomes the "
                 "value, unchanged.\n"
                 "Put '--' before a value that begins with '-', or it is parsed as a flag.",
             .examples = "  quoratectl put foo bar\n"
                         "  quoratectl put config < config.yaml\n"
                         "  quoratectl put -- temperature -5\n"
                         "  quoratectl put lock me --lease=32695410dcc0ca06\n"
                         "  quoratectl put foo bar --prev-kv      # also shows what was there",
             .group = Group::key_value}} {
    put_.declare(flags());
  }

  Outcome<> run(Context& context, const std::vector<std::string>& args) override {
    const auto request = put_.request(args);
    if (!request) return request.error();
    const auto response = context.ask<pb::PutResponse>("/etcdserverpb.KV/Put", *request);
    if (!response) return response.error();
    return context.printer().put(*response);
  }

 private:
  PutFlags put_;
};

}  // namespace

std::unique_ptr<Command> make_put() {
  return std::make_unique<Put>();
}

}  // namespace quorate::ctl::v3
