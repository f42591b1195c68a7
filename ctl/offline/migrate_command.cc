#include <filesystem>
#include <ostream>
#include <utility>

#include <fmt/format.h>

#include "common/text/go_text.h"
#include "common/text/version_number.h"
#include "ctl/offline/commands.h"
#include "ctl/offline/error_log.h"
#include "ctl/shell/invocation.h"
#include "server/datadir/layout.h"

namespace quorate::ctl::offline {
namespace {

constexpr std::pair kOldest{3, 5};

// Exists for scripts that switch between versions of etcd. Our files are the same for all versions.
class Migrate final : public Command {
 public:
  Migrate()
      : Command{{.use = "migrate",
                 .summary = "Prepare a stopped server's data for another version of etcd's API",
                 .description =
                     "Checks a stopped server's data directory and changes nothing, because the "
                     "files are the same for\n"
                     "all versions of etcd's API. Refuses a data directory that etcd wrote.",
                 .examples = "  etcdutl migrate --data-dir /var/lib/quorate --target-version 3.6",
                 .group = Group::utility}} {
    flags().add("data-dir", data_dir_, "The data directory of the stopped server");
    flags().add("target-version", target_, "The version to prepare for: 3.5 or later");
    flags().add("force", is_forced_, "Has no effect");
  }

  Outcome<> run(Invocation& invocation, const std::vector<std::string>&) override {
    if (data_dir_.empty()) return Failure{kExitError, "required flag(s) \"data-dir\" not set"};
    if (target_.empty()) return Failure{kExitError, "required flag(s) \"target-version\" not set"};
    const auto target = parse_version_number<int>(target_);
    if (!target || target->patch) {
      return bad_args(fmt::format("--target-version cannot be {}; write two numbers, such as 3.6",
                                  go_quoted(target_)));
    }
    if (std::pair{target->major, target->minor} < kOldest) {
      return bad_args(
          fmt::format("--target-version {} is too old; write 3.5 or later", go_quoted(target_)));
    }
    if (auto known = check_data(); !known) return known;
    make_error_log(invocation.err)
        .info("storage version up-to-date", {{"storage-version", target_}});
    return {};
  }

 private:
  [[nodiscard]] Outcome<> check_data() const {
    const datadir::Layout place{data_dir_, ""};
    std::error_code ignored;
    if (std::filesystem::exists(place.backend, ignored)) return {};
    if (std::filesystem::exists(place.etcd_backend, ignored)) {
      return Failure{kExitError,
                     fmt::format("{} is the data of etcd: migrate it with etcd's own etcdutl. "
                                 "Quorate needs no preparation: start it on the directory",
                                 data_dir_)};
    }
    return Failure{kExitError,
                   fmt::format("stat {}: no such file or directory", place.backend.string())};
  }

  std::string data_dir_;
  std::string target_;
  bool is_forced_ = false;
};

}  // namespace

std::unique_ptr<Command> make_migrate() {
  return std::make_unique<Migrate>();
}

}  // namespace quorate::ctl::offline
