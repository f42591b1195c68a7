#include <filesystem>
#include <ostream>

#include <fmt/format.h>

#include "ctl/offline/commands.h"
#include "ctl/offline/error_log.h"
#include "ctl/shell/invocation.h"
#include "server/datadir/open/defragment.h"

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
    return defrag_directory(data_dir_, invocation);
  }

 private:
  std::string data_dir_;
};

}  // namespace

Outcome<> defrag_directory(const std::string& data_dir, Invocation& invocation) {
  const Log log = make_error_log(invocation.err);
  log.info("defragmenting", {{"data-dir", data_dir}});
  if (const Status done = datadir::defragment({data_dir, ""}, log); !done) {
    std::error_code ignored;
    const bool is_of_etcd = done.error().code == Code::not_found &&
                            std::filesystem::exists(data_dir + "/member/snap/db", ignored);
    return Failure{
        kExitError,
        fmt::format("Failed to defragment etcd data[{}] ({})", data_dir, done.error().message),
        is_of_etcd ? "The directory still has etcd's format. Start Quorate on it first.\n" : ""};
  }
  log.info("finished defragmenting directory", {{"data-dir", data_dir}});
  return {};
}

std::unique_ptr<Command> make_defrag() {
  return std::make_unique<Defrag>();
}

}  // namespace quorate::ctl::offline
