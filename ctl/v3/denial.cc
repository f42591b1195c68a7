#include "ctl/v3/denial.h"

#include <algorithm>
#include <array>
#include <filesystem>
#include <unistd.h>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "common/client/errors.h"
#include "common/fs/pem_file.h"
#include "common/text/go_text.h"
#include "common/tls/files.h"
#include "common/tls/names.h"
#include "ctl/shell/io/terminal.h"
#include "ctl/v3/client/denied_write.h"
#include "ctl/v3/client/key_range.h"

namespace quorate::ctl::v3 {
namespace {

constexpr std::size_t kDeniedRangesShown = 5;
constexpr auto kCommandsOfPrefix =
    std::to_array<std::string_view>({"diff", "du", "export", "log", "ls", "tree", "undo"});

std::string prefix_in_words(const std::string& prefix) {
  return prefix.empty() ? "all keys" : "the keys that begin with " + go_quoted(prefix);
}

// Empty if the command lacks the flag, or if it is not given.
std::string given_value(const Command& command, const std::string& name) {
  const auto flag = command.find_flag(name);
  return flag && flag->was_given ? flag->text() : "";
}

// The keys that `word` selects, by the flags that get, del, cp and undo have in common.
std::string selection_in_words(const Command& command, const std::string& word) {
  const auto is_on = [&](const char* name) { return given_value(command, name) == "true"; };
  if (is_on("--pattern")) return "the keys that may match " + go_quoted(word);
  if (is_on("--from-key")) return range_in_words(word, kOpenRangeEnd);
  const bool takes_prefix = std::ranges::count(kCommandsOfPrefix, command.name()) > 0;
  if (is_on("--prefix") || (takes_prefix && !is_on("--exact"))) return prefix_in_words(word);
  return range_in_words(word, "");
}

std::string keys_of_lease_command(const Command& command, const std::vector<std::string>& args) {
  if (command.name() == "grant") return {};
  if (command.name() == "list") return "the keys of all leases";
  return args.size() == 1 && args[0] != "-" ? "the keys of the lease " + args[0]
                                            : "the keys of these leases";
}

void add_ranges(const pb::TxnRequest& request, std::vector<std::string>& ranges) {
  const auto add = [&](const std::string& key, const std::string& range_end) {
    std::string range = range_in_words(key, range_end);
    if (ranges.size() <= kDeniedRangesShown && std::ranges::count(ranges, range) == 0) {
      ranges.push_back(std::move(range));
    }
  };
  for (const pb::Compare& compare : request.compare()) add(compare.key(), compare.range_end());
  for (const auto* branch : {&request.success(), &request.failure()}) {
    for (const pb::RequestOp& op : *branch) {
      if (op.has_request_put()) add(op.request_put().key(), "");
      if (op.has_request_range()) add(op.request_range().key(), op.request_range().range_end());
      if (op.has_request_delete_range()) {
        add(op.request_delete_range().key(), op.request_delete_range().range_end());
      }
    }
  }
}

// Empty if the file cannot be read again, as a pipe cannot.
std::string common_name_in(const std::string& cert_file) {
  std::error_code ignored;
  if (!std::filesystem::is_regular_file(cert_file, ignored)) return {};
  const auto text = read_pem_file(cert_file);
  const auto chain = text ? tls::parse_certificates(*text) : text.error();
  return chain ? tls::common_name_of(chain->front()) : "";
}

// A token takes precedence over a password, and both over a certificate.
std::string user_in_words(const GlobalFlags& flags) {
  if (!flags.auth_jwt_token.empty()) return "The user of --auth-jwt-token";
  if (flags.user.empty() && flags.cert.empty()) return "This client";
  if (flags.user.empty()) {
    const std::string name = common_name_in(flags.cert);
    return name.empty() ? "The user of --cert" : "The user " + go_quoted(name);
  }
  const std::size_t end = flags.password.empty() ? flags.user.find(':') : std::string::npos;
  return "The user " + go_quoted(flags.user.substr(0, end));
}

}  // namespace

std::string range_in_words(const std::string& key, const std::string& range_end) {
  if (range_end.empty()) return "the key " + go_quoted(key);
  if (range_end == kOpenRangeEnd) {
    return key.find_first_not_of('\0') == std::string::npos
               ? "all keys"
               : "the keys from " + go_quoted(key) + " on";
  }
  if (range_end == prefix_end(key)) return prefix_in_words(key);
  return fmt::format("the keys from {} up to {}", go_quoted(key), go_quoted(range_end));
}

std::string keys_in_words(const pb::TxnRequest& request) {
  std::vector<std::string> ranges;
  add_ranges(request, ranges);
  if (ranges.size() > kDeniedRangesShown) ranges.back() = "further keys";
  return fmt::format("{}", fmt::join(ranges, ", or "));
}

std::string keys_named_by(const Command& command, const std::vector<std::string>& args) {
  const std::string& name = command.name();
  if (command.parent()->name() == "lease") return keys_of_lease_command(command, args);
  if (command.parent()->parent() != nullptr) return {};
  if (name == "import" || name == "make-mirror") {
    const std::string prefix = given_value(command, "--prefix");
    std::string copied = prefix.empty() ? "some of the keys" : prefix_in_words(prefix);
    if (name == "make-mirror") copied += ", or the destination's user lacks one";
    return copied;
  }
  const std::string first = args.empty() ? "" : args[0];
  if (name == "lock" || name == "elect") return prefix_in_words(first + '/');
  const std::string keys = selection_in_words(command, first);
  if (name == "put" && !given_value(command, "--lease").empty()) {
    return keys + ", or another key of the lease";
  }
  const bool has_second = args.size() > 1;
  if (name == "cp" || name == "mv") {
    return has_second ? keys + ", or " + selection_in_words(command, args[1]) : keys;
  }
  if (name == "get" || name == "del" || name == "undo") {
    return has_second ? range_in_words(first, args[1]) : keys;
  }
  const bool names_keys = name == "put" || name == "edit" || name == "history" ||
                          std::ranges::count(kCommandsOfPrefix, name) > 0;
  return names_keys ? keys : "";
}

bool is_denied(Context& context, const Failure& failure) {
  if (client::contains(failure.text + failure.after, client::kPermissionDenied.text())) return true;
  return failure.status == kExitError && denied_write_of(context.err()) != 0;
}

std::string denial_lines(const GlobalFlags& flags, const std::string& keys) {
  if (keys.empty() || !is_terminal(STDERR_FILENO)) return {};
  return fmt::format(
      "{} lacks a permission for {}.\n"
      "`user get NAME` lists a user's roles, and `role get ROLE` their permissions.\n",
      user_in_words(flags), keys);
}

}  // namespace quorate::ctl::v3
