#include "ctl/v2/keys.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "ctl/v2/json_body.h"

namespace quorate::ctl::v2 {
namespace {

constexpr std::chrono::milliseconds kPause{100};  // after a response without an event
// A password's file may be replaced this much later than the password.
constexpr int kRotationAttemptsMax = 30;
constexpr std::chrono::seconds kRotationPause{1};

// "100: Key not found (/nope) [1242]". A body that is not JSON comes from another kind of server.
std::string refusal(const Response& response) {
  const auto body = json::Value::parse(response.body);
  if (!body.is_object()) return kNoJson;
  return fmt::format("{}: {} ({}) [{}]", body["errorCode"].get<int>(), body["message"].text(),
                     body["cause"].text(), body["index"].get<std::uint64_t>());
}

// True for `set` without a condition, `update` and `updatedir`. The second time, POST would make
// another key, and the other requests would fail because the first one has succeeded.
bool is_idempotent(const KeyCall& call) {
  if (call.method != "PUT") return false;
  const auto updates = [](const auto& field) {
    return field.first == "prevExist" && field.second == "true";
  };
  return call.query.empty() || std::ranges::any_of(call.query, updates);
}

Call to_call(const KeyCall& call) {
  const std::string key = call.key.empty() || call.key[0] == '/' ? call.key : '/' + call.key;
  Call out{.method = call.method,
           .path = escape_path(clean_path("/v2/keys" + key)),
           .query = encode_form(call.query),
           .body = std::nullopt,
           .content_type = {},
           .is_wait = call.is_wait,
           .is_idempotent = is_idempotent(call)};
  if (call.form) {
    out.body = encode_form(*call.form);
    out.content_type = "application/x-www-form-urlencoded";
  }
  return out;
}

// Returns nothing if the response has no event: a proxy may end a wait in this way.
Outcome<std::optional<KeyResponse>> read_response(const Response& response) {
  if (response.status != 200 && response.status != 201) {
    return marked_failure(kExitServerError, refusal(response));
  }
  if (response.body.empty()) return std::optional<KeyResponse>{};
  auto parsed = parse_key_response(response.body);
  if (!parsed) return marked_failure(kExitServerError, parsed.error().message);
  parsed->index = response.index;
  return std::optional{std::move(*parsed)};
}

}  // namespace

Outcome<KeyResponse> ask(Cluster& cluster, const KeyCall& call, Cluster::Instant until,
                         Cluster::Tries tries) {
  const auto response = cluster.ask(to_call(call), until, tries);
  if (!response) {
    Failure failure = failure_of(kExitServerError, response.error());
    if (!response.error().is_unsent) failure.after += call.advice;
    return failure;
  }
  auto parsed = read_response(*response);
  if (!parsed) return parsed.error();
  if (!*parsed) return marked_failure(kExitServerError, "client: response body is empty");
  return std::move(**parsed);
}

Outcome<KeyResponse> wait_for_change(Session& session, const std::string& key, bool is_recursive,
                                     WatchPosition& position) {
  const auto query_from = [&](std::uint64_t index) {
    return encode_form({{"recursive", is_recursive ? "true" : "false"},
                        {"wait", "true"},
                        {"waitIndex", std::to_string(index)}});
  };
  Call call = to_call({"GET", key, {}, std::nullopt, true});
  call.query = query_from(position.after == 0 ? 0 : position.after + 1);
  // A wait "from now on" may end without a change. The next one continues where it began.
  bool is_continued = false;
  bool was_waiting = false;  // the latest attempt was accepted
  int refusals = 0;
  call.on_index = [&](std::uint64_t index) {
    position.is_accepted = was_waiting = true;
    refusals = 0;
    if (position.after != 0 || is_continued || index == 0) return;
    is_continued = true;
    call.query = query_from(index + 1);
  };
  const auto pause = [&](std::chrono::milliseconds time) {
    session.loop().run_until([] { return false; }, std::chrono::steady_clock::now() + time);
  };
  for (;;) {
    was_waiting = false;
    const auto response = session.cluster().ask(call, Cluster::Instant::max());
    if (!response && was_waiting) {  // the server cuts a wait whose password has changed
      pause(kPause);
      continue;
    }
    if (!response) return failure_of(kExitServerError, response.error());
    const bool may_be_rotated =
        response->status == 401 && position.is_accepted && session.cluster().rereads_password();
    if (may_be_rotated && ++refusals <= kRotationAttemptsMax) {
      pause(kRotationPause);
      continue;
    }
    // The history no longer reaches back that far (error 401), so begin anew.
    if (response->status == 400 && std::exchange(is_continued, false)) {
      call.query = query_from(0);
      continue;
    }
    auto parsed = read_response(*response);
    if (!parsed) return parsed.error();
    if (*parsed) {
      position.after = (*parsed)->node.modified;
      return std::move(**parsed);
    }
    pause(kPause);
  }
}

}  // namespace quorate::ctl::v2
