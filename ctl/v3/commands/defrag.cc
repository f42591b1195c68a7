#include <ostream>

#include <fmt/format.h>

#include "common/text/go_text.h"
#include "ctl/v3/commands/commands.h"
#include "ctl/v3/commands/endpoint_list.h"
#include "ctl/v3/context.h"

namespace quorate::ctl::v3 {
namespace {

class Defrag final : public ClientCommand {
 public:
  explicit Defrag(DefragDirectory defrag_directory)
      : ClientCommand{{.use = "defrag",
                       .summary = "Release unused space in members' databases",
                       .description = "Releases unused space in the members' databases to the file "
                                      "system, one member at a time. An\n"
                                      "etcd member serves no requests meanwhile. Raise "
                                      "--command-timeout for large databases.",
                       .examples = "  quoratectl defrag --endpoints=10.0.0.1:2379\n"
                                   "  quoratectl defrag --cluster --command-timeout=60s",
                       .group = Group::maintenance}},
        defrag_directory_{defrag_directory} {
    flags().add("cluster", is_cluster_,
                "defragment all members of the cluster, not only --endpoints");
    flags().add("data-dir", data_dir_, "defragment this directory of a stopped server instead");
  }

  Outcome<> run(Context& context, const std::vector<std::string>&) override {
    if (!data_dir_.empty()) {
      if (is_cluster_) context.err() << "Warning: --cluster has no effect with --data-dir\n";
      return defrag_directory_(data_dir_, context.invocation());
    }
    if (const auto config = context.client_config(); !config) return config.error();
    const auto endpoints = endpoints_of(context, is_cluster_ ? Scope::cluster : Scope::given);
    if (!endpoints) return endpoints.error();
    bool has_failed = false;
    for (const std::string& endpoint : *endpoints) {
      const auto began = std::chrono::steady_clock::now();
      std::string error;
      bool goes_on = false;
      if (const auto client = context.connect_to(endpoint); !client) {
        if (!is_of_one_member(client.error())) return client.error();
        error = client.error().text;
      } else if (const auto done = (*client)->call(rpc::kDefragment, {}, context.deadline());
                 !done) {
        error = error_text(done.error());
        goes_on = (*client)->has_timed_out_at_server(done.error());
      }
      const std::string took = go_duration(std::chrono::steady_clock::now() - began);
      if (error.empty()) {
        context.out() << fmt::format("Finished defragmenting etcd member[{}]. took {}\n", endpoint,
                                     took)
                      << std::flush;
      } else {
        has_failed = true;
        context.err() << fmt::format("Failed to defragment etcd member[{}]. took {}. ({})\n",
                                     endpoint, took, error);
        if (goes_on) context.err() << "A member that has begun to defragment goes on with it.\n";
      }
    }
    if (has_failed) return Failure{kExitError, {}};
    return {};
  }

 private:
  DefragDirectory defrag_directory_;
  std::string data_dir_;
  bool is_cluster_ = false;
};

}  // namespace

std::unique_ptr<Command> make_defrag(DefragDirectory defrag_directory) {
  return std::make_unique<Defrag>(defrag_directory);
}

}  // namespace quorate::ctl::v3
