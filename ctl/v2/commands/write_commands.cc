#include "ctl/shell/io/input_file.h"
#include "ctl/shell/io/terminal.h"
#include "ctl/v2/commands/commands.h"
#include "ctl/v2/keys.h"
#include "ctl/v2/printing.h"

namespace quorate::ctl::v2 {
namespace {

const FlagSpec kTtlFlag{"ttl", FlagSpec::Kind::seconds,
                        "time until the key expires: seconds, 90s or 1h", "0"};
const FlagSpec kWithIndexFlag{"with-index", FlagSpec::Kind::number,
                              "only if the key was changed last at this index", "0"};

// Opens a session, sends the call and prints the change.
Outcome<> change(const Request& request, const KeyCall& call,
                 Cluster::Tries tries = Cluster::Tries::all_endpoints) {
  const auto session = Session::open(request);
  if (!session) return session.error();
  const auto response = ask((*session)->cluster(), call, (*session)->until(), tries);
  if (!response) return response.error();
  print_change(*response, request);
  return {};
}

// The first argument; a failure if there is none.
Outcome<std::string> key_of(const Request& request) {
  if (request.words().empty()) return marked_failure(kExitError, "key required");
  return request.words()[0];
}

// The argument after the key, or else all of standard input.
Outcome<std::string> value_of(const Request& request) {
  if (request.words().size() > 1) return request.words()[1];
  static constexpr std::size_t kValueBytesMax = 4 * kInputBytesMax;
  auto text = read_standard_input(kValueBytesMax);
  if (!text) return marked_failure(kExitError, text.error().message);
  if (text->size() > kValueBytesMax) return marked_failure(kExitError, "value larger than 64 MiB");
  if (text->empty()) return marked_failure(kExitError, "value required");
  return std::move(*text);
}

FormFields with_ttl(const Request& request, FormFields form) {
  const std::int64_t ttl = request.options.number("ttl");
  if (ttl > 0) form.emplace_back("ttl", std::to_string(ttl));
  return form;
}

// `--with-value "$UNSET"` must not turn into a change without a condition.
Outcome<> check_condition(const Request& request, const char* value_flag) {
  if (!request.options.is_given(value_flag) || !request.options.text(value_flag).empty()) return {};
  return marked_failure(kExitError, std::string{"--"} + value_flag +
                                        " is empty, and the v2 API cannot compare with an empty "
                                        "value; compare the index, or omit the flag");
}

// Conditions that are not set are left out.
FormFields conditions(const Request& request, const char* value_flag, const char* index_flag) {
  FormFields query;
  if (const std::string value = request.options.text(value_flag); !value.empty()) {
    query.emplace_back("prevValue", value);
  }
  if (const std::int64_t index = request.options.number(index_flag); index != 0) {
    query.emplace_back("prevIndex", std::to_string(static_cast<std::uint64_t>(index)));
  }
  return query;
}

Outcome<> put_value(const Request& request, const FormFields& query, const char* method = "PUT",
                    Cluster::Tries tries = Cluster::Tries::all_endpoints) {
  const auto key = key_of(request);
  if (!key) return key.error();
  const auto value = value_of(request);
  if (!value) return value.error();
  return change(request, {method, *key, query, with_ttl(request, {{"value", *value}})}, tries);
}

Outcome<> put_directory(const Request& request, FormFields query,
                        Cluster::Tries tries = Cluster::Tries::all_endpoints) {
  const auto key = key_of(request);
  if (!key) return key.error();
  query.emplace_back("dir", "true");
  return change(request, {"PUT", *key, std::move(query), with_ttl(request, {})}, tries);
}

Outcome<> run_set(const Request& request) {
  if (auto sound = check_condition(request, "swap-with-value"); !sound) return sound;
  return put_value(request, conditions(request, "swap-with-value", "swap-with-index"));
}
Outcome<> run_mk(const Request& request) {
  if (request.options.boolean("in-order")) return put_value(request, {}, "POST");
  return put_value(request, {{"prevExist", "false"}}, "PUT", Cluster::Tries::one);
}
Outcome<> run_update(const Request& request) {
  return put_value(request, {{"prevExist", "true"}});
}

Outcome<> run_mkdir(const Request& request) {
  return put_directory(request, {{"prevExist", "false"}}, Cluster::Tries::one);
}
Outcome<> run_setdir(const Request& request) {
  return put_directory(request, {});
}
Outcome<> run_updatedir(const Request& request) {
  return put_directory(request, {{"prevExist", "true"}});
}

Outcome<> run_rm(const Request& request) {
  const auto key = key_of(request);
  if (!key) return key.error();
  if (auto sound = check_condition(request, "with-value"); !sound) return sound;
  FormFields query = conditions(request, "with-value", "with-index");
  if (request.options.boolean("dir")) query.emplace_back("dir", "true");
  if (request.options.boolean("recursive")) query.emplace_back("recursive", "true");
  return change(request, {"DELETE", *key, query, std::nullopt}, Cluster::Tries::one);
}
Outcome<> run_rmdir(const Request& request) {
  const auto key = key_of(request);
  if (!key) return key.error();
  return change(request, {"DELETE", *key, {{"dir", "true"}}, std::nullopt}, Cluster::Tries::one);
}

}  // namespace

Command make_set() {
  return {"set",
          "set the value of a key",
          "<key> <value>",
          {kTtlFlag,
           {"swap-with-value", FlagSpec::Kind::text, "only if the key has this value", {}},
           {"swap-with-index", FlagSpec::Kind::number, kWithIndexFlag.help, "0"}},
          run_set,
          {},
          {}};
}

Command make_mk() {
  return {"mk",
          "set the value of a key that does not exist yet",
          "<key> <value>",
          {{"in-order", FlagSpec::Kind::boolean, "make a numbered key in the directory <key>", {}},
           kTtlFlag},
          run_mk,
          {},
          {}};
}

Command make_update() {
  return {
      "update", "set the value of a key that exists", "<key> <value>", {kTtlFlag}, run_update, {},
      {}};
}

Command make_mkdir() {
  return {"mkdir", "make a directory", "<key>", {kTtlFlag}, run_mkdir, {}, {}};
}

Command make_setdir() {
  return {"setdir",   "make a directory, replacing the key if it holds a value",
          "<key>",    {kTtlFlag},
          run_setdir, {},
          {}};
}

Command make_updatedir() {
  return {"updatedir", "change when a directory expires", "<key>", {kTtlFlag}, run_updatedir, {},
          {}};
}

Command make_rm() {
  return {"rm",
          "remove a key",
          "<key>",
          {{"dir", FlagSpec::Kind::boolean, "remove the key even if it is an empty directory", {}},
           {"recursive, r", FlagSpec::Kind::boolean, "remove a directory and everything in it", {}},
           {"with-value", FlagSpec::Kind::text, "only if the key has this value", {}},
           kWithIndexFlag},
          run_rm,
          {},
          {}};
}

Command make_rmdir() {
  return {"rmdir", "remove a key or an empty directory", "<key>", {}, run_rmdir, {}, {}};
}

}  // namespace quorate::ctl::v2
