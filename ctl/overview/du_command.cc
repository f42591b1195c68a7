#include <algorithm>
#include <ostream>
#include <vector>

#include <fmt/format.h>

#include "common/function_ref.h"
#include "ctl/browse/source_flags.h"
#include "ctl/overview/commands.h"
#include "ctl/overview/json.h"
#include "ctl/overview/output.h"
#include "ctl/overview/space.h"
#include "ctl/shell/io/hint.h"
#include "ctl/shell/io/progress_line.h"
#include "ctl/v3/client/key_range.h"
#include "ctl/v3/client/range_reader.h"
#include "ctl/v3/client/readable_range.h"
#include "ctl/v3/client_command.h"
#include "ctl/v3/context.h"
#include "proto/inspect.pb.h"

namespace quorate::ctl::overview {
namespace {

constexpr std::int64_t kEntriesMax = 10'000;  // the server's limit
constexpr std::chrono::minutes kUsageTimeout{10};
constexpr std::int64_t kEntriesDefault = 20;
constexpr std::int64_t kChosenDepthMax = 4;

Space space_of(const quoratepb::Space& space) {
  return {
      space.key(),          space.folder(), space.keys(), space.bytes(), space.history_revisions(),
      space.history_bytes()};
}

Usage usage_of(const quoratepb::UsageResponse& response) {
  Usage usage{{}, space_of(response.total()), response.header().revision(), true};
  for (const quoratepb::Space& entry : response.entries()) usage.entries.push_back(space_of(entry));
  return usage;
}

// True if the entries tell little, because most keys are in the only folder or in one without a
// name. All keys of Kubernetes but one are in /registry/.
bool is_lumped(const Usage& usage, const std::string& separator) {
  const auto folders = std::ranges::count_if(usage.entries, &Space::is_folder);
  return std::ranges::any_of(usage.entries, [&](const Space& entry) {
    return entry.is_folder && (folders == 1 || entry.key == separator) &&
           2 * entry.keys >= usage.total.keys;
  });
}

class DuCommand final : public v3::ClientCommand {
 public:
  DuCommand()
      : ClientCommand{
            {.use = "du [prefix]",
             .summary = "Show space usage by prefix",
             .description =
                 "Shows the keys, bytes and history of each folder below the prefix, the largest\n"
                 "first. History is the old values and deletions that a compaction would remove.\n"
                 "etcd does not report the history, and has to send all values for the count.",
             .examples = "  quoratectl du\n"
                         "  quoratectl du /registry/ --depth=2\n"
                         "  quoratectl du --separator=: --limit=5 -w json",
             .group = Group::key_value,
             .arguments = {cli::Argument::key}}} {
    flags().add(
        "depth", depth_,
        "levels of folders below the prefix; without this flag, a single folder is expanded");
    flags().add("limit", limit_, "show this many entries, and sum up the rest");
    flags().add("separator", separator_, "the separator between folder names");
    source_.add_to(flags());
  }

  Outcome<> run(v3::Context& context, const std::vector<std::string>& args) override;

 private:
  // These return the usage at `depth_`, which they raise unless the user has chosen it.
  Outcome<Usage> measure(v3::Context& context, const std::string& prefix);
  Outcome<Usage> count_backup(browse::BackupSource& backup, const std::string& prefix);
  Outcome<Usage> scan(v3::Context& context, v3::Client& client, const std::string& prefix,
                      ProgressLine& progress);
  Outcome<Usage> choose_depth(Usage usage, FunctionRef<Outcome<Usage>(std::int64_t)> usage_at);
  [[nodiscard]] std::int64_t depth_max() const {
    return find_flag("--depth")->was_given ? depth_ : kChosenDepthMax;
  }
  // The choice of the depth looks at some entries, however few are shown.
  [[nodiscard]] std::int64_t entries_max() const { return std::max(limit_, kEntriesDefault); }

  browse::SourceFlags source_;
  std::int64_t depth_ = 1;
  std::int64_t limit_ = kEntriesDefault;
  std::string separator_ = "/";
};

Outcome<> DuCommand::run(v3::Context& context, const std::vector<std::string>& args) {
  if (args.size() > 1) return bad_args("du takes one prefix at most");
  if (depth_ < 1) return bad_args("--depth must be 1 or more");
  if (limit_ < 1 || limit_ > kEntriesMax) return bad_args("--limit must be between 1 and 10000");
  if (separator_.empty()) return bad_args("--separator must not be empty");
  if (auto prepared = source_.prepare(context); !prepared) return prepared;
  const auto output = output_of(context);
  if (!output) return output.error();
  auto usage = measure(context, args.empty() ? "" : args[0]);
  if (!usage) return usage.error();
  usage->entries.resize(std::min(usage->entries.size(), static_cast<std::size_t>(limit_)));
  context.out() << (output->is_json ? usage_json(*usage) : usage_text(*usage, output->style));
  if (!wants_hints(context.err())) return {};
  if (!usage->has_history) context.err() << "etcd does not report the size of the history.\n";
  if (limit_ > 1 && usage->entries.size() == 1 && usage->entries[0].is_folder) {
    context.err() << fmt::format("All keys are in one folder; --depth={} expands it.\n",
                                 depth_ + 1);
  }
  return {};
}

// A deeper level replaces `usage` only if it has folders too.
Outcome<Usage> DuCommand::choose_depth(Usage usage,
                                       FunctionRef<Outcome<Usage>(std::int64_t)> usage_at) {
  for (; depth_ < depth_max() && is_lumped(usage, separator_); ++depth_) {
    auto deeper = usage_at(depth_ + 1);
    if (!deeper) return deeper;
    if (std::ranges::none_of(deeper->entries, &Space::is_folder)) break;
    usage = std::move(*deeper);
  }
  return usage;
}

Outcome<Usage> DuCommand::measure(v3::Context& context, const std::string& prefix) {
  auto config = *context.client_config();
  if (config.receive_bytes_max == 0) config.receive_bytes_max = v3::kPageBytesMax;
  const auto sources = source_.open(
      context, {}, [&] { return v3::Client::make(context.loop(), config, context.err()); });
  if (!sources) return sources.error();
  if (sources->backup) return count_backup(*sources->backup, prefix);
  v3::Client& client = *sources->client;
  // The count may take long. A short read shows first whether the cluster responds at all.
  etcdserverpb::RangeRequest probe;
  probe.set_key(prefix + '\0');
  probe.set_count_only(true);
  const auto read = client.call(rpc::kRange, probe, context.deadline());
  if (!read && read.error().code != Code::permission_denied) {
    return Failure{kExitError, v3::error_text(read.error())};
  }
  ProgressLine progress{context.err()};
  v3::warn_of_hidden_keys(client, prefix, context.deadline(), context.err());
  progress.show("counting");
  quoratepb::UsageRequest request;
  request.set_prefix(prefix);
  request.set_separator(separator_);
  request.set_limit(entries_max());
  const auto ask = [&](std::int64_t depth) {
    request.set_depth(depth);
    return client.call(rpc::kUsage, request,
                       context.has_deadline_flag()
                           ? context.deadline()
                           : std::chrono::steady_clock::now() + kUsageTimeout);
  };
  const auto first = ask(depth_);
  if (!first && first.error().code == Code::unimplemented) {
    return scan(context, client, prefix, progress);
  }
  if (!first) return Failure{kExitError, v3::error_text(first.error())};
  return choose_depth(usage_of(*first), [&](std::int64_t depth) -> Outcome<Usage> {
    const auto response = ask(depth);
    if (response) return usage_of(*response);
    return Failure{kExitError, v3::error_text(response.error())};
  });
}

Outcome<Usage> DuCommand::count_backup(browse::BackupSource& backup, const std::string& prefix) {
  const auto revision = backup.load({prefix}, {});
  if (!revision) return Failure{kExitError, revision.error().message};
  if (backup.state().find("", v3::kOpenRangeEnd).empty()) backup.report_empty();
  const auto usage_at = [&](std::int64_t depth) -> Outcome<Usage> {
    SpaceTally tally{prefix, separator_, depth, static_cast<std::size_t>(entries_max())};
    for (const auto& [key, each] : backup.state().keys_with_deleted()) {
      if (each.version != 0) tally.add(key, each.size);
      tally.add(key,
                {.history_revisions = each.history_revisions, .history_bytes = each.history_bytes});
    }
    Usage usage = std::move(tally).finish();
    usage.revision = *revision;
    usage.has_history = true;
    return usage;
  };
  return choose_depth(*usage_at(depth_), usage_at);
}

Outcome<Usage> DuCommand::scan(v3::Context& context, v3::Client& client, const std::string& prefix,
                               ProgressLine& progress) {
  // etcd sends all values, so one pass counts for every depth that may be chosen.
  std::vector<SpaceTally> tallies;
  const std::int64_t first_depth = depth_;
  for (std::int64_t more = 0; more <= depth_max() - first_depth; ++more) {
    tallies.emplace_back(prefix, separator_, first_depth + more,
                         static_cast<std::size_t>(entries_max()));
  }
  etcdserverpb::RangeRequest request;
  request.set_key(prefix.empty() ? std::string(1, '\0') : prefix);
  request.set_range_end(v3::prefix_end(prefix));
  std::int64_t all = 0;
  const auto take = [&](const etcdserverpb::RangeResponse& page) -> Outcome<> {
    all = std::max(all, page.count());
    for (const auto& kv : page.kvs()) {
      for (SpaceTally& tally : tallies) tally.add(kv.key(), kv.value().size());
    }
    progress.show(fmt::format("{} of {}",
                              progress_bar(static_cast<std::uint64_t>(tallies[0].keys()),
                                           static_cast<std::uint64_t>(all)),
                              counted(all, "key")));
    return {};
  };
  const auto revision = v3::read_range(client, request, context.flags().command_timeout, take);
  if (!revision) return revision.error();
  const auto usage_at = [&](std::int64_t depth) -> Outcome<Usage> {
    Usage usage = std::move(tallies[static_cast<std::size_t>(depth - first_depth)]).finish();
    usage.revision = *revision;
    return usage;
  };
  return choose_depth(*usage_at(first_depth), usage_at);
}

}  // namespace

std::unique_ptr<Command> make_du() {
  return std::make_unique<DuCommand>();
}

}  // namespace quorate::ctl::overview
