#include "ctl/keys/undo_note.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <cerrno>
#include <ostream>
#include <string_view>
#include <unistd.h>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "common/text/shell_word.h"
#include "ctl/shell/environment.h"
#include "ctl/shell/io/hint.h"
#include "ctl/v3/output/terminal_text.h"

namespace quorate::ctl::keys {
namespace {

// The secrets, and the flags for the output. `undo` gets all other global flags.
constexpr auto kUnrepeatedFlags =
    std::to_array<std::string_view>({"auth-jwt-token", "password", "debug", "hex", "write-out"});

// A shell reads this word back as the same bytes. It does not know the escapes that shell_word()
// has for unprintable characters, and it drops the newlines at the end of $(...).
std::string exact_word(const std::string& text) {
  if (text.find_first_of("\n\t") == std::string::npos &&
      v3::escaped_if_terminal(STDERR_FILENO, text) == text) {
    return shell_word(text);
  }
  const std::size_t end = text.find_last_not_of('\n') + 1;
  std::string format;
  for (const char c : text.substr(0, end)) {
    const auto byte = static_cast<unsigned char>(c);
    format += std::isalnum(byte) != 0 || c == '/' ? std::string{c} : fmt::format("\\{:03o}", byte);
  }
  return fmt::format("\"$(printf '{}'){}\"", format, text.substr(end));
}

// A variable may have been set for one command only, or be exported. As a flag, its value would
// conflict with an exported one. So variables are repeated as variables.
struct Connection {
  std::string variables;  // each followed by a blank
  std::string flags;      // each after a blank
  bool names_cluster = false;
};

bool is_address(const Flag& flag) {
  return flag.name == "endpoints" || flag.name == "discovery-srv";
}

// Not the variables that were ignored: the line would seem to be for another cluster.
std::vector<std::string> variables_of(const Flag& flag, bool has_context) {
  if (flag.name == "context") {
    if (flag.was_given) return {};
    return {"QUORATECTL_CONTEXT"};
  }
  if (has_context && is_address(flag)) return {default_variable_name(flag.name)};
  return {variable_name(flag.name), default_variable_name(flag.name)};
}

void add_setting(const Flag& flag, const Invocation& invocation, bool has_context, Connection& to) {
  const bool is_user = flag.name == "user";
  bool is_set = flag.was_given;
  if (flag.was_given) {
    std::string value = flag.text();
    if (flag.type == "strings") value = value.substr(1, value.size() - 2);  // "[a,b]"
    if (is_user) value = value.substr(0, value.find(':'));
    to.flags += fmt::format(" --{}={}", flag.name, exact_word(value));
  }
  for (const std::string& name : variables_of(flag, has_context)) {
    const std::string value = invocation.variable(name);
    if (value.empty() || (is_user && value.find(':') != std::string::npos)) continue;
    to.variables += fmt::format("{}={} ", name, exact_word(value));
    is_set = true;
  }
  if (is_set && (is_address(flag) || flag.name == "context")) to.names_cluster = true;
}

Connection connection_of(v3::Context& context, const cli::Command& root) {
  Connection connection;
  if (context.invocation().variable("ETCDCTL_API") == "2") connection.variables = "ETCDCTL_API=3 ";
  const bool has_context = root.find_flag("--context")->was_given ||
                           !context.invocation().variable("QUORATECTL_CONTEXT").empty();
  for (const Flag& flag : root.all_flags()) {
    if (std::ranges::count(kUnrepeatedFlags, flag.name) > 0) continue;
    add_setting(flag, context.invocation(), has_context, connection);
  }
  // The shell may have an ETCDCTL_ENDPOINTS that `sudo` or `env` has hidden from us.
  if (!connection.names_cluster) {
    connection.flags += fmt::format(" --endpoints={}", fmt::join(context.flags().endpoints, ","));
  }
  return connection;
}

}  // namespace

void note_undo(v3::Context& context, const cli::Command& root, const Deletion& deletion,
               const UndoSelection& selection) {
  if (deletion.count < 2 || !wants_notes(context.err())) return;
  const Connection connection = connection_of(context, root);
  // Not our bare name: the program of that name in PATH may be another one, or missing.
  std::string line =
      fmt::format("{}{} undo --to-revision {}{}", connection.variables,
                  exact_word(program_invocation_name), deletion.revision_before, connection.flags);
  if (!selection.flag.empty()) line += ' ' + selection.flag;
  const auto is_like_flag = [](const std::string& arg) { return arg.starts_with('-'); };
  if (std::ranges::any_of(selection.args, is_like_flag)) line += " --";
  for (const std::string& arg : selection.args) line += ' ' + exact_word(arg);
  context.err() << fmt::format(
      "Deleted {} keys. Revision {} has them until a compaction. To restore them:\n  {}\n",
      deletion.count, deletion.revision_before, line);
}

}  // namespace quorate::ctl::keys
