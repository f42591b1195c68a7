#include <ostream>

#include "ctl/shell/text/go_number.h"
#include "ctl/v3/commands/commands.h"
#include "ctl/v3/context.h"

namespace quorate::ctl::v3 {
namespace {

class Compaction final : public ClientCommand {
 public:
  Compaction()
      : ClientCommand{{.use = "compaction [options] <revision>",
                       .summary = "Discard the history before a revision",
                       .description = "Discards the history before <revision>. Older revisions can "
                                      "no longer be read or watched.",
                       .examples =
                           "  quoratectl compaction 1234\n"
                           "  quoratectl compaction --physical 1234 # returns when it is done",
                       .group = Group::key_value}} {
    flags().add("physical", is_physical_, "return only when the old revisions are removed");
  }

  Outcome<> run(Context& context, const std::vector<std::string>& args) override {
    if (args.size() != 1) return wrong_args();
    const auto revision = parse_int(args[0], 10);
    if (!revision) {
      return Failure{kExitError, revision.error().message + "; write a revision, such as 1234"};
    }
    pb::CompactionRequest request;
    request.set_revision(*revision);
    request.set_physical(is_physical_);
    const auto response = context.ask(rpc::kCompact, request);
    if (!response) return response.error();
    context.out() << "compacted revision " << *revision << '\n';
    return {};
  }

 private:
  bool is_physical_ = false;
};

}  // namespace

std::unique_ptr<Command> make_compaction() {
  return std::make_unique<Compaction>();
}

}  // namespace quorate::ctl::v3
