#include <ostream>

#include <fmt/format.h>

#include "ctl/offline/commands.h"
#include "ctl/offline/error_log.h"
#include "ctl/shell/invocation.h"
#include "server/datadir/defragment.h"

namespace quorate::ctl::offline {
namespace {

class Defrag final : public Command {
 public:
  Defrag()
      : Command{{.use = "defrag",
                 .summary = "Release unused space in a stopped server's database",
                 .description = "Releases unused space in a stopped server's database to the file "
                                "system. A running server does\n"
                                "this automatically.",
                 .examples = "  etcdutl defrag --data-dir /var/lib/quorate",
                 .group = Group::utility}} {
    flags().add("data-dir", data_dir_, "The data directory of the stopped server");
  }

  Outcome<> run(Invocation& invocation, const std::vector<std::string>&) override {
    if (data_dir_.empty()) return Failure{kExitError, "required flag(s) \"data-dir\" not set"};
    const Log log = make_error_log(invocation.err);
    log.info("defragmenting", {{"data-dir", data_dir_}});
    if (const Status done = datadir::defragment({data_dir_, ""}); !done) {
      return Failure{kExitError, fmt::format("Failed to defragment etcd data[{}] ({})", data_dir_,
                                             done.error().message)};
    }
    log.info("finished defragmenting directory", {{"data-dir", data_dir_}});
    return {};
  }

 private:
  std::string data_dir_;
};

}  // namespace

std::unique_ptr<Command> make_defrag() {
  return std::make_unique<Defrag>();
}

}  // namespace quorate::ctl::offline
