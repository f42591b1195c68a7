#include <ostream>

#include <absl/strings/match.h>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "common/text/comma_list.h"
#include "common/text/shell_word.h"
#include "common/text/url.h"
#include "ctl/shell/typed_values.h"
#include "ctl/v3/commands/commands.h"
#include "ctl/v3/commands/kv_requests.h"
#include "ctl/v3/commands/member_id.h"
#include "ctl/v3/context.h"
#include "ctl/v3/members/adding.h"
#include "ctl/v3/members/replace_command.h"
#include "ctl/v3/output/formats.h"

namespace quorate::ctl::v3 {
namespace {

constexpr const char* kNoPeerUrls = "add the member's address: --peer-urls=http://HOST:2380";

template <class Response>
Outcome<> print_change(Context& context, std::uint64_t id, const char* verb,
                       const Response& response) {
  return context.printer().print({&response, fmt::format("Member {:16x} {} cluster {:16x}\n", id,
                                                         verb, response.header().cluster_id())});
}

Report members_report(const pb::MemberListResponse& response) {
  Table table{{"ID", "Status", "Name", "Peer Addrs", "Client Addrs", "Is Learner"}, {}};
  for (const pb::Member& member : response.members()) {
    table.rows.push_back(
        {fmt::format("{:x}", member.id()), member.name().empty() ? "unstarted" : "started",
         member.name(), fmt::to_string(fmt::join(member.peerurls(), ",")),
         fmt::to_string(fmt::join(member.clienturls(), ",")), fmt::to_string(member.islearner())});
  }
  return {.message = &response, .table = table, .fields = [&response](Fields& fields) {
            fields.header(response.header());
            for (const pb::Member& member : response.members()) {
              fields.id("ID", member.id()).quoted("Name", member.name());
              for (const std::string& url : member.peerurls()) fields.quoted("PeerURL", url);
              for (const std::string& url : member.clienturls()) fields.quoted("ClientURL", url);
              fields.add("IsLearner", member.islearner()).line("");
            }
          }};
}

class MemberAdd final : public ClientCommand {
 public:
  MemberAdd()
      : ClientCommand{{.use = "add <memberName> [options]",
                       .summary = "Add a member to the cluster",
                       .description =
                           "Adds a member to the cluster and prints the settings to start it with.",
                       .examples = "  quoratectl member add m4 --peer-urls=http://10.0.0.4:2380\n"
                                   "  quoratectl member add m4 --peer-urls=http://10.0.0.4:2380 "
                                   "--auto-promote",
                       .group = Group::none}} {
    flags().add("peer-urls", peer_urls_, "the member's peer URLs, comma separated");
    flags().add("learner", is_learner_,
                "add the member as a learner, which does not vote until it is promoted");
    flags().add("auto-promote", auto_promote_,
                "add the member as a learner, which the leader promotes once it has caught up");
  }

  Outcome<> run(Context& context, const std::vector<std::string>& args) override {
    if (args.empty()) return wrong_args();
    if (args.size() > 1) return too_many(args);
    if (peer_urls_.empty()) return bad_args(kNoPeerUrls);
    if (const auto urls = parse_urls(peer_urls_); !urls) {
      return Failure{kExitError, urls.error().message};
    }
    if (const auto config = context.client_config(); !config) return config.error();
    // The name appears only in the printed settings.
    const bool shows_settings = context.printer().format() == OutputFormat::simple;
    if (auto usable = check_member_name(args[0]); !usable && shows_settings) return usable;
    pb::MemberAddRequest request;
    for (std::string& url : split_commas(peer_urls_)) request.add_peerurls(std::move(url));
    request.set_islearner(is_learner_ || auto_promote_);
    const auto response =
        auto_promote_ ? add_auto_promoted(context, request) : context.ask(rpc::kMemberAdd, request);
    if (!response) return response.error();
    const pb::Member& added = response->member();
    const char* const verb = added.islearner() ? "added as learner to" : "added to";
    if (auto done = print_change(context, added.id(), verb, *response); !done) return done;
    if (shows_settings) {
      show_start_settings(context.out(), response->members(), response->member().id(), args[0],
                          peer_urls_);
    }
    return {};
  }

 private:
  static Failure too_many(const std::vector<std::string>& args) {
    std::string text = "too many arguments";
    for (const std::string& arg : args) {
      if (!absl::StartsWithIgnoreCase(arg, "http")) continue;
      text += ", did you mean --peer-urls=" + shell_word(arg);
    }
    return bad_args(std::move(text));
  }

  std::string peer_urls_;
  bool is_learner_ = false;
  bool auto_promote_ = false;
};

class MemberRemove final : public ClientCommand {
 public:
  MemberRemove()
      : ClientCommand{{.use = "remove <member name or ID>",
                       .summary = "Remove a member from the cluster",
                       .description = "",
                       .examples = "  quoratectl member remove m3\n"
                                   "  quoratectl member remove 8e9e05c52164694d",
                       .group = Group::none,
                       .arguments = {cli::Argument::member}}} {}

  Outcome<> run(Context& context, const std::vector<std::string>& args) override {
    if (args.size() != 1) return wrong_args();
    const auto id = member_id(context, args[0]);
    if (!id) return id.error();
    pb::MemberRemoveRequest request;
    request.set_id(*id);
    const auto response = context.ask(rpc::kMemberRemove, request);
    if (!response) return response.error();
    return print_change(context, *id, "removed from", *response);
  }
};

class MemberUpdate final : public ClientCommand {
 public:
  MemberUpdate()
      : ClientCommand{
            {.use = "update <member name or ID> [options]",
             .summary = "Change a member's peer URLs",
             .description = "Changes the peer URLs at which the other members reach a member.",
             .examples = "  quoratectl member update m3 --peer-urls=http://10.0.0.5:2380",
             .group = Group::none,
             .arguments = {cli::Argument::member}}} {
    flags().add("peer-urls", peer_urls_, "the member's peer URLs, comma separated");
  }

  Outcome<> run(Context& context, const std::vector<std::string>& args) override {
    if (args.size() != 1) return wrong_args();
    if (peer_urls_.empty()) return bad_args(kNoPeerUrls);
    if (const auto urls = parse_urls(peer_urls_); !urls) {
      return Failure{kExitError, urls.error().message};
    }
    const auto id = member_id(context, args[0]);
    if (!id) return id.error();
    pb::MemberUpdateRequest request;
    request.set_id(*id);
    for (std::string& url : split_commas(peer_urls_)) request.add_peerurls(std::move(url));
    const auto response = context.ask(rpc::kMemberUpdate, request);
    if (!response) return response.error();
    return print_change(context, *id, "updated in", *response);
  }

 private:
  std::string peer_urls_;
};

class MemberPromote final : public ClientCommand {
 public:
  MemberPromote()
      : ClientCommand{{.use = "promote <member name or ID>",
                       .summary = "Promote a learner to a voting member",
                       .description = "Promotes a learner to a voting member. The learner must "
                                      "have caught up with the leader.",
                       .examples = "  quoratectl member promote m4",
                       .group = Group::none,
                       .arguments = {cli::Argument::member}}} {}

  Outcome<> run(Context& context, const std::vector<std::string>& args) override {
    if (args.size() != 1) return wrong_args();
    const auto id = member_id(context, args[0]);
    if (!id) return id.error();
    pb::MemberPromoteRequest request;
    request.set_id(*id);
    const auto response = context.ask(rpc::kMemberPromote, request);
    if (!response) return response.error();
    return print_change(context, *id, "promoted in", *response);
  }
};

class MemberList final : public ClientCommand {
 public:
  MemberList()
      : ClientCommand{{.use = "list",
                       .summary = "List the members",
                       .description = "Lists each member's ID, status, name, peer URLs and client "
                                      "URLs, and whether it is a learner.",
                       .examples =
                           "  quoratectl member list\n"
                           "  quoratectl member list -w table\n"
                           "  quoratectl member list --consistency=s # works without a leader",
                       .group = Group::none}} {
    flags().add("consistency", consistency_,
                "l (linearizable: confirmed by a quorum) or s (serializable: may be stale)");
  }

  Outcome<> run(Context& context, const std::vector<std::string>&) override {
    const auto serializable = is_serializable(consistency_);
    if (!serializable) return serializable.error();
    pb::MemberListRequest request;
    request.set_linearizable(!*serializable);
    const auto response = context.ask(rpc::kMemberList, request);
    if (!response) return response.error();
    return context.printer().print(members_report(*response));
  }

 private:
  std::string consistency_ = "l";
};

}  // namespace

std::unique_ptr<Command> make_member() {
  auto group = std::make_unique<CommandGroup>(
      About{.use = "member <subcommand>",
            .summary = "List and change the cluster's members",
            .description = "Lists and changes the cluster's members.",
            .examples = "",
            .group = Group::maintenance});
  group->add(std::make_unique<MemberAdd>());
  group->add(std::make_unique<MemberRemove>());
  group->add(std::make_unique<MemberUpdate>());
  group->add(std::make_unique<MemberList>());
  group->add(std::make_unique<MemberPromote>());
  group->add(make_member_replace());
  return group;
}

}  // namespace quorate::ctl::v3
