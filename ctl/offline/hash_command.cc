#include <fmt/format.h>

#include "ctl/offline/commands.h"
#include "ctl/offline/keys_hash.h"
#include "ctl/offline/snapshot_source.h"
#include "ctl/shell/invocation.h"

namespace quorate::ctl::offline {
namespace {

class HashKv final : public Command {
 public:
  explicit HashKv(const v3::OutputFlags& output)
      : Command{{.use = "hashkv <filename>",
                 .summary = "Print a hash of the keys' history in a snapshot file",
                 .description = "Prints a hash of the keys' history in a snapshot file. It equals "
                                "what `etcdctl endpoint hashkv` prints for the\nsame revision.",
                 .examples = "",
                 .group = Group::utility}},
        output_{output} {
    flags().add("rev", revision_, "hash the history up to this revision; 0 = all of it");
    source_.add_to(flags());
  }

  [[nodiscard]] std::string check_args(const std::vector<std::string>& args) const override {
    return args.size() == 1 ? "" : fmt::format("accepts 1 arg(s), received {}", args.size());
  }

  Outcome<> run(Invocation& invocation, const std::vector<std::string>& args) override {
    const auto printer = output_.printer(invocation.out, invocation.err);
    if (!printer) return printer.error();
    const auto file = open_checked(args[0], source_);
    if (!file) return Failure{kExitError, file.error().message};
    const auto hash = hash_keys(*file, revision_);
    if (!hash) return Failure{kExitError, hash.error().message};
    return (*printer)->keys_hash(*hash);
  }

 private:
  const v3::OutputFlags& output_;
  std::int64_t revision_ = 0;
  SourceOptions source_;
};

}  // namespace

std::unique_ptr<Command> make_hashkv(const v3::OutputFlags& output) {
  return std::make_unique<HashKv>(output);
}

}  // namespace quorate::ctl::offline
