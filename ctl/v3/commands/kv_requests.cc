#include "ctl/v3/commands/kv_requests.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <ostream>
#include <thread>

#include <absl/strings/ascii.h>
#include <absl/strings/match.h>
#include <fmt/format.h>

#include "common/text/go_text.h"
#include "ctl/shell/io/hint.h"
#include "ctl/shell/io/input_file.h"
#include "ctl/shell/io/terminal.h"
#include "ctl/v3/client/key_range.h"
#include "ctl/v3/commands/lease_id.h"

namespace quorate::ctl::v3 {
namespace {

const std::string kFirstKey(1, '\0');  // a request cannot name the key ""
constexpr std::chrono::seconds kCancelDelay{2};

Failure bad_feature(std::string text) {
  return {kExitBadFeature, std::move(text)};
}

Failure exclusive(const char* one, const char* other) {
  return bad_args(fmt::format("give --{} or --{}, not both", one, other));
}

Failure too_many_keys() {
  return bad_args("--prefix and --from-key take one key; omit the flag or the second key");
}

// Sets a request's key and range_end from the arguments, --prefix and --from-key.
template <class Request>
void set_range(Request& request, const std::vector<std::string>& args, bool is_prefix,
               bool is_from_key) {
  request.set_key(args[0]);
  if (args.size() > 1) request.set_range_end(args[1]);
  if (!is_prefix && !is_from_key) return;
  if (is_prefix && !args[0].empty()) {
    request.set_range_end(prefix_end(args[0]));
    return;
  }
  if (args[0].empty()) request.set_key(kFirstKey);
  request.set_range_end(kOpenRangeEnd);
}

}  // namespace

Outcome<bool> is_serializable(const std::string& consistency) {
  if (consistency == "s") return true;
  if (consistency == "l") return false;
  return bad_feature("--consistency cannot be " + go_quoted(consistency) +
                     "; write l (linearizable) or s (serializable)");
}

Outcome<> check_pattern(const std::vector<std::string>& args,
                        const std::vector<ExcludedFlag>& excluded) {
  for (const auto& [name, is_set] : excluded) {
    if (is_set) return bad_args(fmt::format("--pattern cannot be combined with {}", name));
  }
  if (args.size() == 1 && !args[0].empty()) return {};
  return bad_args(
      "--pattern needs one pattern that is not empty. Put it in quotes, so that the shell does not "
      "expand it");
}

// ---- get

void GetFlags::declare(FlagSet& flags) {
  flags.add("consistency", consistency,
            "l (linearizable: confirmed by a quorum) or s (serializable: may be stale)");
  flags.add("order", order, "order of the results: ASCEND (the default) or DESCEND");
  flags.add("sort-by", sort_by, "what to sort by: CREATE, KEY, MODIFY, VALUE or VERSION");
  flags.add("limit", limit, "maximum number of results (0: no limit)");
  flags.add("prefix", prefix, "get all keys that begin with <key>");
  flags.add("from-key", from_key, "get <key> and all keys that follow it in byte order");
  flags.add("rev", rev, "read the keys as of this revision (0: the newest)");
  flags.add("keys-only", keys_only, "get only the keys");
  flags.add("count-only", count_only, "get only the number of keys");
  flags.add("print-value-only", print_value_only,
            "print only the values (with --write-out=simple)");
  flags.add("min-create-rev", min_create_rev, "omit keys created before this revision");
  flags.add("max-create-rev", max_create_rev, "omit keys created after this revision");
  flags.add("min-mod-rev", min_mod_rev, "omit keys last changed before this revision");
  flags.add("max-mod-rev", max_mod_rev, "omit keys last changed after this revision");
  flags.add("stream", stream, "get the results as a stream of responses (RangeStream)");
}

namespace {

Outcome<> set_order(pb::RangeRequest& request, const GetFlags& flags) {
  struct Target {
    const char* name;
    pb::RangeRequest::SortTarget target;
  };
  static constexpr std::array<Target, 6> kTargets{{{"", pb::RangeRequest::KEY},
                                                   {"KEY", pb::RangeRequest::KEY},
                                                   {"CREATE", pb::RangeRequest::CREATE},
                                                   {"MODIFY", pb::RangeRequest::MOD},
                                                   {"VALUE", pb::RangeRequest::VALUE},
                                                   {"VERSION", pb::RangeRequest::VERSION}}};
  const std::string order = absl::AsciiStrToUpper(flags.order);
  if (!order.empty() && order != "ASCEND" && order != "DESCEND") {
    return bad_feature("--order cannot be " + go_quoted(flags.order) + "; write ASCEND or DESCEND");
  }
  const std::string name = absl::AsciiStrToUpper(flags.sort_by);
  const auto found = std::find_if(kTargets.begin(), kTargets.end(),
                                  [&](const Target& target) { return target.name == name; });
  if (found == kTargets.end()) {
    return bad_feature("--sort-by cannot be " + go_quoted(flags.sort_by) +
                       "; write KEY, VALUE, VERSION, CREATE or MODIFY");
  }
  request.set_sort_target(found->target);
  if (order == "DESCEND") request.set_sort_order(pb::RangeRequest::DESCEND);
  // Results come in ascending key order anyway. Without a sort order, the server need not sort.
  // But etcd then applies a limit first, and sorts only the first keys by name.
  const bool needs_ascend = order == "ASCEND" || (order.empty() && flags.limit > 0);
  if (needs_ascend && found->target != pb::RangeRequest::KEY) {
    request.set_sort_order(pb::RangeRequest::ASCEND);
  }
  return {};
}

Outcome<> set_revisions(pb::RangeRequest& request, const GetFlags& flags) {
  request.set_revision(std::max<std::int64_t>(flags.rev, 0));
  request.set_min_create_revision(std::max<std::int64_t>(flags.min_create_rev, 0));
  request.set_max_create_revision(std::max<std::int64_t>(flags.max_create_rev, 0));
  request.set_min_mod_revision(std::max<std::int64_t>(flags.min_mod_rev, 0));
  request.set_max_mod_revision(std::max<std::int64_t>(flags.max_mod_rev, 0));
  if (flags.max_create_rev > 0 && flags.min_create_rev > flags.max_create_rev) {
    return bad_feature(fmt::format("--min-create-rev={} is above --max-create-rev={}; swap them",
                                   flags.min_create_rev, flags.max_create_rev));
  }
  if (flags.max_mod_rev > 0 && flags.min_mod_rev > flags.max_mod_rev) {
    return bad_feature(fmt::format("--min-mod-rev={} is above --max-mod-rev={}; swap them",
                                   flags.min_mod_rev, flags.max_mod_rev));
  }
  return {};
}

}  // namespace

Outcome<pb::RangeRequest> GetFlags::request(const std::vector<std::string>& args) const {
  if (args.empty()) {
    return bad_args("get needs a key; write: get <key> [range_end]");
  }
  if (prefix && from_key) return exclusive("prefix", "from-key");
  if (keys_only && count_only) return exclusive("keys-only", "count-only");
  pb::RangeRequest request;
  const auto serializable = is_serializable(consistency);
  if (!serializable) return serializable.error();
  request.set_serializable(*serializable);
  if (args.size() > 1 && (prefix || from_key)) return too_many_keys();
  if (auto done = set_order(request, *this); !done) return done.error();
  set_range(request, args, prefix, from_key);
  request.set_limit(limit);
  request.set_keys_only(keys_only);
  request.set_count_only(count_only);
  if (auto done = set_revisions(request, *this); !done) return done.error();
  return request;
}

// ---- put

std::string too_large_text(const std::string& name, std::size_t bytes_max) {
  return fmt::format(
      "{} has more than {} bytes: raise --max-request-bytes, both here and on the server", name,
      bytes_max);
}

void PutFlags::declare(FlagSet& flags) {
  flags.add("lease", lease, "ID of the lease to attach the key to, in hexadecimal");
  flags.add("prev-kv", prev_kv, "also print the previous key and value");
  flags.add("ignore-value", ignore_value, "keep the key's current value");
  flags.add("ignore-lease", ignore_lease, "keep the key's current lease");
}

Outcome<pb::PutRequest> PutFlags::request(const std::vector<std::string>& args) const {
  const Failure usage = bad_args(
      "put needs a key and a value; write: put <key> <value>, or send the value to standard input");
  if (args.empty()) return usage;
  if (ignore_value && args.size() > 1) {
    return bad_args("give a value or --ignore-value, not both");
  }
  pb::PutRequest request;
  request.set_key(args[0]);
  if (!ignore_value) {
    const bool is_given = args.size() > 1;
    if (!is_given && input_bytes_max == 0) return usage;
    auto value = is_given ? Result<std::string>{args[1]} : read_standard_input(input_bytes_max);
    if (!value) return bad_args(value.error().message);
    request.set_value(std::move(*value));
    if (!is_given && request.value().empty()) return usage;
    if (!is_given && request.value().size() > input_bytes_max) {
      return Failure{kExitError, too_large_text("standard input", input_bytes_max)};
    }
  }
  const auto id = lease_id(lease);
  if (!id) return id.error();
  request.set_lease(*id);
  request.set_prev_kv(prev_kv);
  request.set_ignore_value(ignore_value);
  request.set_ignore_lease(ignore_lease);
  return request;
}

// ---- del

void DelFlags::declare(FlagSet& flags) {
  flags.add("prefix", prefix, "delete all keys that begin with <key>");
  flags.add("prev-kv", prev_kv, "also print the keys and values that were deleted");
  flags.add("from-key", from_key, "delete <key> and all keys that follow it in byte order");
  flags.add("range", range,
            "delete a range or all keys at once, without the 2-second delay for cancelling");
}

Outcome<pb::DeleteRangeRequest> DelFlags::request(const std::vector<std::string>& args,
                                                  std::ostream& err) const {
  if (args.empty() || args.size() > 2) {
    return bad_args("del needs one key or two; write: del <key> [range_end]");
  }
  if (prefix && from_key) return exclusive("prefix", "from-key");
  if (args.size() > 1 && (prefix || from_key)) return too_many_keys();
  // `del KEY --prev-kv true` is meant for one key.
  const auto truth = std::ranges::find_if(args, [](const std::string& word) {
    return absl::EqualsIgnoreCase(word, "true") || absl::EqualsIgnoreCase(word, "false");
  });
  if ((args.size() > 1 || from_key) && truth != args.end() && !range) {
    return bad_args(
        fmt::format("{} would be an end of the deleted range. A switch takes its value only after "
                    "=, without a space. If you mean the range, add --range",
                    go_quoted(*truth)));
  }
  // An unset shell variable makes the key empty. A script without a terminal is not delayed.
  const bool is_everything = args[0].empty() && (prefix || from_key) && wants_notes(err);
  if ((args.size() > 1 || is_everything) && !range && !is_dry_run) {
    const std::string keys =
        is_everything ? "of the store"
                      : fmt::format("from {} up to {}", go_quoted(args[0]), go_quoted(args[1]));
    err << "Warning: deleting all keys " << keys
        << " in 2 seconds. Press Ctrl-C to keep them. With --range, del does not wait.\n"
        << std::flush;
    std::this_thread::sleep_for(kCancelDelay);
  }
  pb::DeleteRangeRequest request;
  set_range(request, args, prefix, from_key);
  request.set_prev_kv(prev_kv);
  return request;
}

}  // namespace quorate::ctl::v3
