#include "ctl/v3/commands/watch_words.h"

#include <algorithm>

#include <fmt/format.h>

#include "ctl/shell/text/pattern.h"
#include "ctl/shell/words.h"
#include "ctl/v3/client/key_range.h"
#include "ctl/v3/commands/kv_requests.h"

namespace quorate::ctl::v3 {
namespace {

const std::string kFirstWatchedKey(1, '\0');  // a request cannot name the key ""

constexpr const char* kNoWatchedKey = "watch needs a key; write: watch <key> [range_end]";
constexpr const char* kNoWatchCommand = "no command follows --; add one, or omit --";

}  // namespace

void WatchFlags::declare(FlagSet& flags) {
  flags.add("interactive,i", interactive, "read what to watch from standard input");
  flags.add("prefix", prefix, "watch all keys that begin with <key>");
  flags.add("pattern", pattern, "watch the keys that match <key>, a pattern as in ls");
  flags.add("rev", rev, "begin with the changes of this revision (0: with the next change)");
  flags.add("prev-kv", prev_kv, "also show the previous key and value");
  flags.add("progress-notify", progress_notify, "also print periodic progress notifications");
}

Outcome<pb::WatchCreateRequest> WatchFlags::request(const std::vector<std::string>& keys) const {
  if (keys.empty()) return bad_args(kNoWatchedKey);
  if (pattern) {
    if (auto done = check_pattern(keys, {{"--prefix", prefix}}); !done) return done.error();
  }
  const bool has_end = keys.size() == 2;
  if (has_end && prefix) return bad_args("give an end key or --prefix, not both");
  pb::WatchCreateRequest request;
  const std::string key = pattern ? Pattern{keys[0]}.prefix() : keys[0];
  request.set_key(key);
  if (has_end) request.set_range_end(keys[1]);
  if (prefix || pattern) {
    if (key.empty()) request.set_key(kFirstWatchedKey);
    request.set_range_end(prefix_end(key));
  }
  request.set_start_revision(rev);
  request.set_prev_kv(prev_kv);
  request.set_progress_notify(progress_notify);
  return request;
}

Outcome<> WatchVariables::check() const {
  if (!key.empty() || range_end.empty()) return {};
  return bad_args("ETCDCTL_WATCH_RANGE_END needs ETCDCTL_WATCH_KEY; set both, or neither");
}

Outcome<WatchWords> split_watch_words(const std::vector<std::string>& args,
                                      std::optional<std::size_t> separator,
                                      const WatchVariables& variables) {
  WatchWords words;
  const auto behind = args.begin() + static_cast<std::ptrdiff_t>(separator.value_or(args.size()));
  words.keys.assign(args.begin(), behind);
  words.command.assign(behind, args.end());
  if (separator && words.command.empty()) {
    return bad_args(kNoWatchCommand);
  }
  if (variables.key.empty()) return words;
  if (!words.keys.empty()) return bad_args("give a key or set ETCDCTL_WATCH_KEY, not both");
  words.keys.push_back(variables.key);
  if (!variables.range_end.empty()) words.keys.push_back(variables.range_end);
  return words;
}

namespace {

WatchLine bad_line(std::string complaint) {
  WatchLine line;
  line.complaint = std::move(complaint);
  return line;
}

Outcome<WatchLine> parse_watch(const std::string& text, std::vector<std::string> words,
                               const WatchVariables& variables) {
  words.erase(words.begin());
  if (words.empty() && variables.key.empty()) {
    return bad_line(fmt::format("Invalid command {} ({})", text, kNoWatchedKey));
  }
  // This error takes precedence over any other error in the line.
  if (!words.empty() && std::find(words.begin(), words.end(), "--") == words.end() - 1) {
    return bad_args(kNoWatchCommand);
  }
  WatchFlags flags;
  FlagSet set;
  flags.declare(set);
  const auto parsed = set.parse(words);
  if (!parsed) {
    const std::string& why = parsed.error().message;
    return Failure{kExitBadArgs, why, set.similar_flags()};
  }
  if (parsed->wants_help) return bad_args("pflag: help requested");
  if (!parsed->separator && parsed->positionals.empty() && variables.key.empty()) {
    return bad_args(kNoWatchedKey);
  }
  auto split = split_watch_words(parsed->positionals, parsed->separator, variables);
  if (!split) return split.error();
  auto request = flags.request(split->keys);
  if (!request) return bad_line(fmt::format("Invalid command {} ({})", text, request.error().text));
  const std::string pattern = flags.pattern_in(split->keys);
  return WatchLine{WatchLine::Kind::watch, std::move(*split), std::move(*request), {}, pattern};
}

}  // namespace

Outcome<WatchLine> parse_watch_line(const std::string& line, const WatchVariables& variables) {
  auto words = split_words(line);
  if (!words) return Failure{kExitBadInput, words.error().message};
  const std::string name = words->empty() ? "" : words->front();
  if (name == "watch") return parse_watch(line, std::move(*words), variables);
  if (name == "progress") return WatchLine{WatchLine::Kind::progress, {}, {}, {}};
  return bad_line(fmt::format("Invalid command {} (write watch <key>, or progress)", line));
}

}  // namespace quorate::ctl::v3
