#include "ctl/keys/wait_flags.h"

#include <algorithm>

#include <fmt/format.h>

#include "common/client/errors.h"
#include "common/text/go_text.h"
#include "ctl/keys/matches.h"
#include "ctl/v3/client/key_range.h"
#include "ctl/v3/client/watcher.h"
#include "ctl/v3/client/write_leases.h"

namespace quorate::ctl::keys {
namespace {

constexpr std::chrono::milliseconds kLookAgainPause{500};

pb::WatchCreateRequest puts_of(const WaitFlags::Keys& keys) {
  pb::WatchCreateRequest watch;
  watch.set_key(keys.request.key());
  watch.set_range_end(keys.request.range_end());
  if (keys.is_pattern) {
    const std::string prefix = Pattern{keys.request.key()}.prefix();
    watch.set_key(browse::first_key(prefix));
    watch.set_range_end(v3::prefix_end(prefix));
  }
  watch.add_filters(pb::WatchCreateRequest::NODELETE);
  return watch;
}

}  // namespace

WaitFlags::WaitFlags(Command& command) : command_{command} {
  command.flags().add(
      "wait", time_, "wait this long until a key exists, and otherwise exit with 8: 30, 0.5 or 5m");
  command.flags().add("if-value", value_, "with --wait, wait until the key has this value");
}

Outcome<> WaitFlags::check(const Keys& keys) const {
  if (has("--if-value") && !is_set()) return bad_args("--if-value needs --wait");
  if (!is_set()) return {};
  for (const std::string flag : {"--rev", "--time", "--from-file"}) {
    if (has(flag)) return bad_args("--wait is for the newest keys of a server: omit " + flag);
  }
  if (keys.request.serializable()) {
    return bad_args("a stale read cannot end a wait: omit --consistency=s");
  }
  if (has("--if-value") && (keys.is_pattern || !keys.request.range_end().empty())) {
    return bad_args("--if-value takes one key, and neither a range nor a pattern");
  }
  return {};
}

Failure WaitFlags::no_response(const std::string& cause) const {
  return {kExitError, fmt::format("no server responds after {}: {}", go_duration(*time_), cause)};
}

Outcome<std::unique_ptr<v3::Client>> WaitFlags::connect(v3::Context& context,
                                                        browse::SourceFlags::Connect plain) {
  if (!is_set()) return plain();
  until_ = std::chrono::steady_clock::now() + *time_;
  context.await_login_until(until_);
  auto client = plain();
  const Failure failure = client.error();
  const bool is_refused =
      failure.status != kExitBadConnection || client::is_about_login(failure.text);
  if (client || is_refused || !is_late()) return client;
  return no_response(failure.text);
}

// Revision 0 is the newest.
Result<WaitFlags::Look> WaitFlags::look(v3::Context& context, browse::Store& store,
                                        const Keys& keys, std::int64_t revision) const {
  if (keys.is_pattern) {
    Matches matches{context, store, keys.request.key(), revision};
    const auto count = matches.count_rest(keys.request);
    if (!count) return count.error();
    return Look{*count > 0, matches.revision()};
  }
  pb::RangeRequest request = keys.request;
  request.set_revision(revision);
  request.set_limit(1);
  request.set_count_only(false);
  request.set_keys_only(!has("--if-value"));
  request.clear_sort_order();
  request.clear_sort_target();
  const auto found = store.range(request);
  if (!found) return found.error();
  return Look{!found->kvs().empty() && has_wanted_value(found->kvs(0)),
              revision != 0 ? revision : found->header().revision()};
}

// The watch only says when to read, and at which revision. So a key that exists only briefly
// counts.
Outcome<std::int64_t> WaitFlags::wait(v3::Context& context, browse::Store& store, const Keys& keys,
                                      const std::string& typed_key) const {
  v3::Client& client = store.client();
  const auto pattern = keys.is_pattern ? std::optional<Pattern>{keys.request.key()} : std::nullopt;
  std::int64_t lacking = 0;             // the last read has found nothing at this revision
  std::optional<std::int64_t> due = 0;  // the revision to read next
  std::optional<Error> end;
  std::optional<v3::Watcher> watcher;
  const auto on_response = [&](const pb::WatchResponse& response, const Error& error) {
    if (response.canceled()) end = error;
    for (const mvccpb::Event& event : response.events()) {
      if (!has_wanted_value(event.kv()) || (pattern && !pattern->matches(event.kv().key())))
        continue;
      // A lagging member also sends the changes from before the last read.
      due = event.kv().mod_revision() > lacking ? event.kv().mod_revision() : 0;
    }
  };
  for (;;) {
    const bool is_last = is_late();
    const std::int64_t revision = is_last ? 0 : due.value_or(0);
    due.reset();
    client.interrupt_when([&] { return is_late() && client.channel().has_failed(); });
    const auto seen = look(context, store, keys, revision);
    client.interrupt_when(nullptr);
    if (!seen) {
      if (auto paused = pause_after(client, seen.error()); !paused) return paused.error();
      continue;
    }
    if (seen->is_found) return seen->revision;
    if (is_last) {
      return Failure{kExitNoKey, fmt::format("no key {}found for {} within {}",
                                             has("--if-value") ? "with that value " : "",
                                             go_quoted(typed_key), go_duration(*time_))};
    }
    lacking = seen->revision;
    if (!watcher) {
      watcher.emplace(client, puts_of(keys),
                      v3::Watcher::Events{on_response, [&](std::int64_t) { due = 0; }});
    }
    (void)context.loop().run_until([&] { return due || end; }, until_);
    if (end) return Failure{kExitError, v3::error_text(*end)};
  }
}

// Fails unless the read should be repeated.
Outcome<> WaitFlags::pause_after(v3::Client& client, const Error& error) const {
  if (error.code == Code::out_of_range) return {};  // a compaction or a restore took the revision
  if (!v3::is_outcome_unknown(error)) return Failure{kExitError, error.message};
  if (is_late()) {
    const auto errors = client.channel().connection_errors();
    const bool is_cut_off = client.channel().has_failed() && !errors.empty();
    return no_response(is_cut_off ? errors.front().error.message : error.message);
  }
  const auto next = std::min(until_, std::chrono::steady_clock::now() + kLookAgainPause);
  (void)client.loop().run_until([] { return false; }, next);
  return {};
}

}  // namespace quorate::ctl::keys
