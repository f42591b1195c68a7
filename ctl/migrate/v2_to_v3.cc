#include <algorithm>
#include <ostream>

#include <fmt/format.h>

#include "common/fs/temp_file.h"
#include "ctl/migrate/commands.h"
#include "ctl/migrate/v2_keys.h"
#include "ctl/shell/text/shown.h"
#include "ctl/transfer/batch_writer.h"
#include "ctl/v2/keys.h"
#include "ctl/v3/client_command.h"
#include "ctl/v3/context.h"

namespace quorate::ctl::migrate {
namespace {

// v2 responds in JSON, which shows each byte that is not UTF-8 as U+FFFD. The original bytes
// cannot be read.
void warn_of_lost_bytes(const std::vector<FlatKey>& keys, std::ostream& err) {
  const auto is_suspect = [](const FlatKey& key) {
    constexpr std::string_view kReplacement = "\uFFFD";
    return key.name.find(kReplacement) != std::string::npos ||
           key.value.find(kReplacement) != std::string::npos;
  };
  const auto first = std::ranges::find_if(keys, is_suspect);
  if (first == keys.end()) return;
  err << fmt::format(
      "Warning: the name or the value of {} of the keys has U+FFFD, first that of {}. The v2 API "
      "shows it for bytes that are not UTF-8. If there were such bytes, write these keys again.\n",
      std::count_if(first, keys.end(), is_suspect), first->name);
}

class V2ToV3 final : public v3::ClientCommand {
 public:
  V2ToV3()
      : ClientCommand{
            {.use = "v2-to-v3 [options] [directory]",
             .summary = "Copy keys from the v2 store to the v3 store",
             .description = "Copies all v2 keys, or those in [directory], to v3 keys: /app/port "
                            "becomes <prefix>/app/port. A\n"
                            "key with a TTL gets a lease for its remaining time. Run the command "
                            "again to copy later changes;\n"
                            "keys deleted from v2 in the meantime stay in v3. Empty directories "
                            "are skipped. So are hidden\n"
                            "keys, and hidden directories unless given as [directory].",
             .examples =
                 "  quoratectl migrate v2-to-v3 --prefix /v2\n"
                 "  quoratectl migrate v2-to-v3 --v2-endpoints http://old:2379 --prefix ''\n"
                 "  quoratectl migrate v2-to-v3 --prefix /v2 /_hidden",
             .group = Group::none}} {
    flags().add("prefix", prefix_, "prefix for the v3 keys");
    flags().add("v2-endpoints", v2_endpoints_,
                "URLs of the v2 servers to read from, if they differ from --endpoints");
    flags().add("v2-user", v2_user_, "user[:password] for the v2 API");
  }

  Outcome<> run(v3::Context& context, const std::vector<std::string>& args) override;

 private:
  Outcome<v2::Node> read_tree(v3::Context& context, const std::string& directory) const;

  std::string prefix_;
  std::vector<std::string> v2_endpoints_;
  std::string v2_user_;
};

Outcome<> V2ToV3::run(v3::Context& context, const std::vector<std::string>& args) {
  if (args.size() > 1) return bad_args("migrate v2-to-v3 takes one directory");
  if (!flags().find("prefix")->was_given) {
    return bad_args("migrate v2-to-v3 needs --prefix; --prefix '' keeps the names");
  }
  const std::string directory = args.empty() ? "/" : args[0];
  const auto client = context.connect();
  if (!client) return client.error();
  auto tree = read_tree(context, directory);
  if (!tree) return tree.error();
  const std::vector<FlatKey> keys = flatten(*std::move(tree));
  browse::Store store{**client, context.flags().command_timeout};
  transfer::BatchWriter writer{
      store,
      {.directory = temp_directory(context.invocation().variable("TMPDIR")),
       .verb = "copy",
       .activity = "copying",
       .ttls_read_at = std::chrono::steady_clock::now()}};
  const auto for_each = [&](const transfer::TakeEntry& take) -> Status {
    for (const FlatKey& key : keys) {
      if (Status taken = take({prefix_ + key.name, key.value, key.ttl}); !taken) return taken;
    }
    return {};
  };
  if (const Status done = writer.write({keys.size(), for_each}, context.err()); !done) {
    Failure failure{kExitError, done.error().message};
    if (writer.may_have_written()) {
      failure.after =
          fmt::format("At least {} of {} keys are copied. Run the command again for the rest.\n",
                      writer.stored(), keys.size());
    }
    return failure;
  }
  warn_of_lost_bytes(keys, context.err());
  context.out() << fmt::format("{} copied, {} already there\n", writer.totals().writes(),
                               writer.unchanged());
  return {};
}

// Reads the whole tree in one quorum read, so the result is consistent and up to date.
Outcome<v2::Node> V2ToV3::read_tree(v3::Context& context, const std::string& directory) const {
  const auto config = context.client_config();
  if (!config) return config.error();
  v2::ClusterSettings settings;
  settings.tls = config->tls;
  const char* scheme = config->wants_tls ? "https://" : "http://";
  for (const std::string& endpoint : v2_endpoints_.empty() ? config->endpoints : v2_endpoints_) {
    const bool has_scheme =
        endpoint.find("://") != std::string::npos || endpoint.starts_with("unix");
    settings.endpoints.push_back(without_password(has_scheme ? endpoint : scheme + endpoint));
  }
  if (!v2_user_.empty()) {
    settings.credentials =
        v3::split_user(v2_user_, "", "Password for the v2 API: ", context.invocation());
  }
  v2::Cluster cluster{context.loop(), std::move(settings), context.err()};
  auto response = v2::ask(cluster,
                          {.method = "GET",
                           .key = directory,
                           .query = {{"quorum", "true"}, {"recursive", "true"}, {"sorted", "true"}},
                           .form = std::nullopt},
                          v2::Cluster::Instant::max());
  if (!response) return response.error();
  return std::move(response->node);
}

}  // namespace

std::unique_ptr<Command> make_v2_to_v3() {
  return std::make_unique<V2ToV3>();
}

}  // namespace quorate::ctl::migrate
