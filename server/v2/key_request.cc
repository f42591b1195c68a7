#include "server/v2/key_request.h"

#include <charconv>
#include <optional>
#include <string>

#include "server/v2store/namespaces.h"
#include "server/v2store/path.h"

namespace quorate::v2 {
namespace {

using v2store::EventIndex;
using v2store::Failure;
using v2store::FailureCode;
using v2store::Response;
using Way = KeyRequest::Way;

std::optional<std::uint64_t> parse_number(std::string_view text) {
  std::uint64_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc{} || end != text.data() + text.size()) return {};
  return number;
}

// As Go's strconv.ParseBool.
std::optional<bool> parse_flag(std::string_view text) {
  for (const std::string_view yes : {"1", "t", "T", "TRUE", "true", "True"}) {
    if (text == yes) return true;
  }
  for (const std::string_view no : {"0", "f", "F", "FALSE", "false", "False"}) {
    if (text == no) return false;
  }
  return {};
}

// Reads parameters one after the other and keeps the first failure.
class Parameters {
 public:
  explicit Parameters(const Form& form) : form_{form} {
    if (!form.error().empty()) fail(FailureCode::invalid_form, form.error());
  }

  [[nodiscard]] const std::optional<Failure>& failure() const { return failure_; }
  void fail(FailureCode code, std::string cause) {
    if (!failure_) failure_ = Failure{code, std::move(cause), {}};
  }

  [[nodiscard]] bool has(std::string_view name) const { return form_.find(name) != nullptr; }
  [[nodiscard]] std::string_view text(std::string_view name) const {
    const std::string* value = form_.find(name);
    return value == nullptr ? std::string_view{} : *value;
  }

  EventIndex index(std::string_view name) {
    return EventIndex{number(name, FailureCode::index_not_a_number).value_or(0)};
  }
  std::optional<std::uint64_t> number(std::string_view name, FailureCode code) {
    if (!has(name)) return {};
    const auto value = parse_number(text(name));
    if (!value) fail(code, invalid(name, "\""));
    return value;
  }
  bool flag(std::string_view name) { return maybe_flag(name, "\"").value_or(false); }
  // Nothing if it is not given. etcd puts quotes around some names only.
  std::optional<bool> maybe_flag(std::string_view name, std::string_view quote = {}) {
    if (!has(name)) return {};
    const auto value = parse_flag(text(name));
    if (!value) fail(FailureCode::invalid_field, invalid(name, quote));
    return value;
  }

 private:
  static std::string invalid(std::string_view name, std::string_view quote) {
    return std::string{"invalid value for "}.append(quote).append(name).append(quote);
  }

  const Form& form_;
  std::optional<Failure> failure_;
};

// A time that overflows 64 bits of nanoseconds wraps around, as in Go.
Clock::Wall end_of(std::uint64_t ttl, Clock::Wall now) {
  constexpr std::uint64_t kSecond = 1'000'000'000;
  const auto start = static_cast<std::uint64_t>(now.time_since_epoch().count());
  return Clock::Wall{std::chrono::nanoseconds{static_cast<std::int64_t>(start + ttl * kSecond)}};
}

struct Conditions {
  std::optional<bool> must_exist;
  bool compares = false;
};

void choose_way(std::string_view method, const Conditions& conditions, bool waits,
                std::optional<bool> quorum, KeyRequest& request) {
  using v2store::Operation;
  request.way = Way::propose;
  if (method == "PUT") {
    request.command.operation = v2store::put_operation(conditions.must_exist, conditions.compares);
  } else if (method == "POST") {
    request.command.operation = Operation::create_in_order;
  } else if (method == "DELETE") {
    request.command.operation = v2store::delete_operation(conditions.compares);
  } else {
    request.command.operation = Operation::get;
    if (method == "GET" && quorum == true) return;
    const Way read = quorum == false ? Way::stale_read : Way::read;
    request.way = waits ? Way::watch : read;
  }
}

// A refresh needs a TTL and must not have a value.
void check_refresh(Parameters& parameters, bool has_ttl) {
  if (!parameters.text("value").empty()) {
    parameters.fail(FailureCode::value_on_refresh, "A value was provided on a refresh");
  }
  if (!has_ttl) parameters.fail(FailureCode::ttl_required_on_refresh, "No TTL value set");
}

std::string key_of(std::string_view path) {
  std::string key = v2store::clean_path(path);
  if (key.size() == 1) key.clear();  // the root
  key.insert(0, v2store::kKeys);
  return key;
}

}  // namespace

bool allows_stale_read(const Form& form) {
  return Parameters{form}.maybe_flag("quorum") == false;
}

Response<KeyRequest> parse_key_request(std::string_view method, std::string_view path,
                                       const Form& form, Clock::Wall now) {
  KeyRequest request;
  v2store::Command& command = request.command;
  Parameters parameters{form};
  command.previous_index = parameters.index("prevIndex");
  request.since = parameters.index("waitIndex");
  command.is_recursive = parameters.flag("recursive");
  parameters.flag("sorted");  // listings are always sorted
  const bool waits = parameters.flag("wait");
  command.is_directory = parameters.flag("dir");
  const auto quorum = parameters.maybe_flag("quorum", "\"");
  request.is_stream = parameters.flag("stream");
  if (waits && method != "GET") {
    parameters.fail(FailureCode::invalid_field, "\"wait\" can only be used with GET requests");
  }
  command.previous_value = parameters.text("prevValue");
  if (command.previous_value.empty() && parameters.has("prevValue")) {
    parameters.fail(FailureCode::previous_value_required, "\"prevValue\" cannot be empty");
  }
  request.is_short = parameters.flag("noValueOnSuccess");
  const bool has_ttl = !parameters.text("ttl").empty();
  const auto ttl = has_ttl ? parameters.number("ttl", FailureCode::ttl_not_a_number) : std::nullopt;
  Conditions conditions;
  conditions.must_exist = parameters.maybe_flag("prevExist");
  conditions.compares = !command.previous_value.empty() || command.previous_index != EventIndex{};
  command.is_refresh = parameters.maybe_flag("refresh").value_or(false);
  if (command.is_refresh) check_refresh(parameters, ttl.has_value());
  if (!v2store::is_within_limits(path)) {
    parameters.fail(FailureCode::invalid_field, "the key is too long or has too many parts");
  }
  if (parameters.failure()) return *parameters.failure();
  command.key = key_of(path);
  command.value = SharedBytes{parameters.text("value")};
  if (ttl) command.expires = end_of(*ttl, now);
  choose_way(method, conditions, waits, quorum, request);
  return request;
}

}  // namespace quorate::v2
