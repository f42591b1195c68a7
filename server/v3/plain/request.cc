#include "server/v3/plain/request.h"

#include <algorithm>
#include <array>
#include <utility>

#include "common/text/clean_path.h"
#include "common/text/go_text.h"
#include "common/text/prefix_end.h"
#include "common/text/typed_time.h"
#include "common/text/url_escape.h"
#include "server/lease/record.h"
#include "server/v3/plain/routes.h"

namespace quorate::v3::plain {
namespace {

constexpr std::int64_t kPageKeysMax = 10'000;

Error invalid(std::string message) {
  return {Code::invalid_argument, std::move(message)};
}

// ---- Values of parameters. Each function returns false if it refuses the text.

bool read_flag(std::string_view text, bool& flag) {
  const auto parsed = parse_go_bool(text);
  if (parsed) flag = *parsed;
  return parsed.has_value();
}

bool read_count(std::string_view text, std::int64_t most, std::int64_t& count) {
  count = parse_number(text).value_or(0);
  return count > 0 && count <= most;
}

// A number without a unit means seconds.
bool read_duration(std::string_view text, std::chrono::nanoseconds& duration) {
  constexpr std::chrono::seconds kLongest{lease::kTtlMax};
  const auto parsed = parse_typed_duration(std::string{text} + (parse_number(text) ? "s" : ""));
  if (parsed) duration = *parsed;
  return parsed && duration >= std::chrono::seconds{1} && duration <= kLongest;
}

bool read_ttl(std::string_view text, Request& request) {
  request.keeps_lease = text == "keep";
  if (request.keeps_lease) return true;
  std::chrono::nanoseconds ttl{};
  if (!read_duration(text, ttl)) return false;
  request.ttl_seconds = std::chrono::ceil<std::chrono::seconds>(ttl).count();
  return true;
}

bool read_keys_only(std::string_view text, Request& request) {
  bool is_keys_only = false;
  if (!read_flag(text, is_keys_only)) return false;
  request.values = is_keys_only ? mvcc::Values::without : mvcc::Values::with;
  return true;
}

bool read_watch(std::string_view text, Request& request) {
  bool is_watch = false;
  if (!read_flag(text, is_watch)) return false;
  if (is_watch && request.action == Action::read) request.action = Action::watch;
  return true;
}

// ---- The parameters

constexpr unsigned bit(Action action) {
  return 1u << static_cast<unsigned>(action);
}
constexpr unsigned kReads = bit(Action::read) | bit(Action::list);
constexpr unsigned kGets = kReads | bit(Action::watch);
constexpr std::string_view kFlagForm = "true or false";

struct Parameter {
  std::string_view name;
  unsigned actions;  // that take it
  std::string_view form;
  bool (*read)(std::string_view text, Request& request);
};

constexpr std::array kParameters{
    Parameter{"prefix", kGets | bit(Action::remove), kFlagForm,
              [](std::string_view text, Request& to) { return read_flag(text, to.is_prefix); }},
    Parameter{"watch", kGets, kFlagForm, read_watch},
    Parameter{"revision", kReads, "a number of at least 1",
              [](std::string_view text, Request& to) {
                return read_count(text, INT64_MAX, to.revision);
              }},
    Parameter{
        "serializable", kReads | bit(Action::snapshot), kFlagForm,
        [](std::string_view text, Request& to) { return read_flag(text, to.is_serializable); }},
    Parameter{"decode", bit(Action::read), kFlagForm,
              [](std::string_view text, Request& to) { return read_flag(text, to.is_decoded); }},
    Parameter{"keys_only", bit(Action::list) | bit(Action::watch), kFlagForm, read_keys_only},
    Parameter{"limit", bit(Action::list), "a number from 1 to 10000",
              [](std::string_view text, Request& to) {
                return read_count(text, kPageKeysMax, to.limit);
              }},
    Parameter{"batch", bit(Action::list), "a number from 1 to 10000",
              [](std::string_view text, Request& to) {
                return read_count(text, kPageKeysMax, to.batch);
              }},
    Parameter{"from", bit(Action::list), "a key",
              [](std::string_view text, Request& to) { return !(to.from = text).empty(); }},
    Parameter{"depth", bit(Action::list), "only 1; omit it to list all levels",
              [](std::string_view text, Request& to) { return read_count(text, 1, to.depth); }},
    Parameter{"wait", bit(Action::read), "a duration from 1s to 24h",
              [](std::string_view text, Request& to) {
                return read_duration(text, to.wait) && to.wait <= std::chrono::hours{24};
              }},
    Parameter{"after", bit(Action::watch), "a revision or the id of an event",
              [](std::string_view text, Request& to) {
                return (to.after = parse_event_id(text)).has_value();
              }},
    Parameter{"keep_alive", bit(Action::watch), "a duration from 1s to 1h",
              [](std::string_view text, Request& to) {
                return read_duration(text, to.keep_alive) && to.keep_alive <= std::chrono::hours{1};
              }},
    Parameter{"ttl", bit(Action::put),
              "a duration of at least a second, such as 30s or 7d, or keep", read_ttl},
    Parameter{"ttl", bit(Action::read), kFlagForm,
              [](std::string_view text, Request& to) { return read_flag(text, to.shows_ttl); }},
    Parameter{"refresh", bit(Action::put), kFlagForm,
              [](std::string_view text, Request& to) { return read_flag(text, to.is_refresh); }},
    Parameter{"force", bit(Action::remove), kFlagForm,
              [](std::string_view text, Request& to) { return read_flag(text, to.is_forced); }},
};

// The parameters that a query has.
struct Given {
  std::array<bool, kParameters.size()> known{};
  std::optional<std::string> unknown;  // the first such name

  [[nodiscard]] bool has(std::string_view name) const {
    const auto found = std::ranges::find(kParameters, name, &Parameter::name);
    return known.at(static_cast<std::size_t>(found - kParameters.begin()));
  }
};

Error bad_escape() {
  return invalid("a % in the URL needs two hexadecimal digits; write %25 for the character itself");
}

// A name may have one meaning for reads, and another for writes.
auto find_parameter(std::string_view name, Action action) {
  const auto own = std::ranges::find_if(kParameters, [&](const Parameter& parameter) {
    return parameter.name == name && (parameter.actions & bit(action)) != 0;
  });
  return own != kParameters.end() ? own : std::ranges::find(kParameters, name, &Parameter::name);
}

Status read_parameter(std::string_view pair, Request& request, Given& given) {
  const std::size_t equals = pair.find('=');
  const bool has_value = equals != std::string_view::npos;
  const auto name = url_unescape(pair.substr(0, equals), PlusSign::space);
  const auto value = url_unescape(has_value ? pair.substr(equals + 1) : "", PlusSign::space);
  if (!name || !value) return bad_escape();
  const auto found = find_parameter(*name, request.action);
  if (found == kParameters.end()) {
    if (!given.unknown) given.unknown = *name;
    return {};
  }
  if (std::exchange(given.known[static_cast<std::size_t>(found - kParameters.begin())], true)) {
    return invalid("the parameter " + *name + " is given twice");
  }
  const bool is_bare_flag = !has_value && found->form == kFlagForm;
  if (found->read(is_bare_flag ? "true" : *value, request)) return {};
  return invalid("the parameter " + *name + " takes " + std::string{found->form});
}

Error foreign_parameter(Action action, std::string_view name) {
  constexpr std::array kSubjects{"reading a key", "listing a prefix", "a watch",   "PUT",
                                 "DELETE",        "decoding",         "a snapshot"};
  constexpr std::size_t kShownBytes = 64;
  std::string message = kSubjects[static_cast<std::size_t>(action)];
  message.append(" has no parameter '").append(name.substr(0, kShownBytes)).append("'");
  std::string_view separator = "; it takes ";
  for (const Parameter& parameter : kParameters) {
    if ((parameter.actions & bit(action)) == 0) continue;
    message.append(std::exchange(separator, ", ")).append(parameter.name);
  }
  return invalid(std::move(message));
}

Status read_query(std::string_view query, Request& request, Given& given) {
  while (!query.empty()) {
    const std::string_view pair = query.substr(0, query.find('&'));
    query.remove_prefix(std::min(pair.size() + 1, query.size()));
    if (pair.empty()) continue;
    if (Status read = read_parameter(pair, request, given); !read) return read;
  }
  if (request.action == Action::read && request.is_prefix) request.action = Action::list;
  if (given.unknown) return foreign_parameter(request.action, *given.unknown);
  for (std::size_t i = 0; i < kParameters.size(); ++i) {
    if (given.known[i] && (kParameters[i].actions & bit(request.action)) == 0) {
      return foreign_parameter(request.action, kParameters[i].name);
    }
  }
  return {};
}

// ---- The request as a whole

// An unset variable in a script turns /kv/app/$name into /kv/app/, and /kv/$name/ into /kv//.
Status check_removal(const Request& request, const Given& given) {
  if (!request.is_prefix) {
    return request.is_forced ? Status{invalid("the parameter force needs ?prefix")} : Status{};
  }
  if (!given.has("prefix")) {
    return invalid(
        "this path names a prefix; add ?prefix to delete all its keys, or write %2F for a slash at "
        "the end of a key");
  }
  if ((request.key.empty() || request.key == "/") && !request.is_forced) {
    return invalid("this prefix may cover the whole store; to delete it, add the parameter force");
  }
  return {};
}

Status check_keys(const Request& request, const Given& given) {
  if (request.key.empty() && (!request.is_prefix || request.action == Action::put)) {
    return invalid("the path names no key; write /kv/KEY");
  }
  if (request.action == Action::put && request.is_prefix) {
    return invalid("this path names a prefix; write %2F for a slash at the end of a key");
  }
  // A heartbeat has no body, so it would store an empty value without a lease.
  if (given.has("refresh") && !request.is_refresh) {
    return invalid("the parameter refresh cannot be false; to store a value, omit it");
  }
  if (request.revision > 0 && (given.has("wait") || request.shows_ttl)) {
    return invalid("the parameters wait and ttl apply to the current key; omit revision");
  }
  if (request.is_refresh && given.has("ttl")) {
    return invalid("the parameter refresh renews the TTL that the key has; omit ttl");
  }
  if (!request.from.empty() && !request.from.starts_with(request.key)) {
    return invalid("the parameter from takes a key that begins with the prefix");
  }
  if (!request.conditions.is_empty() && (request.is_prefix || request.action == Action::watch)) {
    return invalid("If-Match and If-None-Match apply to one key, not to a prefix or a watch");
  }
  return request.action == Action::remove ? check_removal(request, given) : Status{};
}

Status read_headers(Verb verb, const net::Headers& headers, Request& request) {
  auto conditions = parse_conditions(headers);
  if (!conditions) return conditions.error();
  request.conditions = *std::move(conditions);
  // RFC 9110 §14.5: the part must not be stored as the whole value.
  if (verb == Verb::put && headers.has("content-range")) {
    return invalid("PUT stores a whole value; send it without Content-Range");
  }
  if (request.action != Action::watch) return {};
  if (verb == Verb::head) return invalid("a watch needs GET");
  // A client that reconnects repeats its URL, so the header overrides ?after.
  if (const auto id = headers.find("last-event-id"); !id.empty()) {
    request.after = parse_event_id(id);
    if (!request.after) return invalid("Last-Event-ID takes the id of an event of this watch");
  }
  return {};
}

}  // namespace

std::optional<Verb> verb_of(std::string_view method) {
  if (method == "GET") return Verb::get;
  if (method == "PUT") return Verb::put;
  if (method == "DELETE") return Verb::remove;
  if (method == "HEAD") return Verb::head;
  return {};
}

std::string Request::range_begin() const {
  if (!from.empty()) return from;
  return key.empty() ? std::string(1, '\0') : key;
}

std::string Request::range_end() const {
  if (!is_prefix) return {};
  return end_of_prefix(key).value_or(std::string(1, '\0'));  // or up to the last key
}

Result<Request> parse_request(Verb verb, const net::RequestHead& head) {
  auto key = url_unescape(head.path.substr(kPathPrefix.size()), PlusSign::kept);
  if (!key) return bad_escape();
  Request request;
  request.key = *std::move(key);
  request.is_prefix = head.path.ends_with('/');
  if (verb == Verb::put) request.action = Action::put;
  if (verb == Verb::remove) request.action = Action::remove;
  Given given;
  Status status = read_query(head.query, request, given);
  if (status) status = read_headers(verb, *head.headers, request);
  if (status) status = check_keys(request, given);
  if (!status) return status.error();
  return request;
}

// Range cannot be ignored: wget would skip the bytes that it has, and append the rest of another
// snapshot. Status 416 would tell curl and wget that their file is complete.
Result<Request> parse_snapshot_request(const net::RequestHead& head) {
  if (const auto range = head.headers->find("range"); !range.empty() && range != "bytes=0-") {
    return invalid(
        "each request takes a new snapshot, so a download cannot resume; delete the partial file, "
        "and start again");
  }
  Request request;
  request.action = Action::snapshot;
  Given given;
  if (const Status read = read_query(head.query, request, given); !read) return read.error();
  return request;
}

std::string target_of_page(const Request& page) {
  constexpr std::string_view kReadable = "-_~./";
  std::string target{kPathPrefix};
  // Clients and proxies resolve "." and ".." and merge slashes, unless they are escaped.
  target += url_escape(page.key, is_clean_path(target + page.key) ? kReadable : "-_~");
  target += "?prefix&revision=" + std::to_string(page.revision);
  if (page.limit != kPageKeysDefault) target += "&limit=" + std::to_string(page.limit);
  if (page.page_keys() != page.limit) target += "&batch=" + std::to_string(page.batch);
  if (page.depth > 0) target += "&depth=1";
  if (page.values == mvcc::Values::without) target += "&keys_only";
  if (page.is_serializable) target += "&serializable";
  return target + "&from=" + url_escape(page.from, kReadable);
}

}  // namespace quorate::v3::plain
