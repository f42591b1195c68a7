#include "ctl/contexts/context_file.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <cerrno>
#include <cstdio>
#include <fcntl.h>
#include <optional>
#include <pwd.h>
#include <set>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "common/cli/command.h"
#include "common/fs/change_owner.h"
#include "common/fs/descriptor.h"
#include "common/text/comma_list.h"
#include "common/text/go_text.h"
#include "common/text/spelling.h"
#include "common/text/text_encoding.h"
#include "ctl/shell/io/input_file.h"
#include "ctl/shell/io/part_file.h"
#include "ctl/shell/text/go_literal.h"

namespace quorate::ctl::contexts {
namespace {

using quorate::trimmed;  // returns a view; ctl::trimmed() returns a copy

constexpr auto kNone = std::string::npos;
constexpr const char* kBuiltIn = "kubeadm";

Settings built_in_settings() {
  const std::string directory = "/etc/kubernetes/pki/etcd/";
  return {{"endpoints", "https://127.0.0.1:2379"},
          {"cacert", directory + "ca.crt"},
          {"cert", directory + "healthcheck-client.crt"},
          {"key", directory + "healthcheck-client.key"}};
}

bool is_comment_or_blank(std::string_view text) {
  text = trimmed(text);
  return text.empty() || text[0] == '#' || text[0] == ';';
}

bool is_key(std::string_view text) {
  return !text.empty() && std::ranges::all_of(text, [](unsigned char c) {
    return std::isalnum(c) != 0 || c == '-' || c == '_';
  });
}

// Removes the value from the start of `text`. A comment begins after a blank.
std::optional<std::string> take_value(std::string_view& text) {
  std::string value;
  std::size_t size = 0;
  if (text.starts_with('"')) {
    if (!unquote_prefix(text, value, size)) return {};
  } else if (text.starts_with('\'')) {
    if ((size = text.find('\'', 1)) == kNone) return {};
    value = text.substr(1, size++ - 1);
  } else {
    while (!is_comment_or_blank(text.substr(size))) {
      size = std::min(text.find_first_of(" \t", size + 1), text.size());
    }
    value = text.substr(0, size);
  }
  text.remove_prefix(size);
  return value;
}

std::string setting_line(const std::string& key, const std::string& value) {
  const std::string quoted = go_quoted(value);
  const bool is_plain = quoted.size() == value.size() + 2 && value.find_first_of(" #;'") == kNone;
  return key + " = " + (is_plain ? value : quoted);
}

std::string unknown_setting(const std::string& key) {
  if (key == "password" || key == "auth-jwt-token") {
    return "a context holds no password or token. Remove the line, and use --" + key +
           (key == "password" ? "-file" : "");
  }
  std::vector<std::string> names;
  for (const Setting& setting : all_settings()) {
    if (key == setting.v2_name || count_typos(key, setting.name)) {
      return fmt::format("unknown setting {}. Did you mean {}?", key, setting.name);
    }
    names.emplace_back(setting.name);
  }
  return fmt::format("unknown setting {}. The settings are {}", key, fmt::join(names, ", "));
}

// Text that is copied from a web page has no-break spaces. They stay only within a quoted value.
std::string with_plain_spaces(std::string line) {
  for (std::size_t at = 0; at < line.size(); ++at) {
    for (const std::string_view space : {"\u00a0", "\u2007", "\u202f"}) {
      if (line.compare(at, space.size(), space) == 0) line.replace(at, space.size(), " ");
    }
    if (line[at] != '"' && line[at] != '\'') continue;
    std::string_view rest = std::string_view{line}.substr(at);
    if (take_value(rest)) at = line.size() - rest.size() - 1;
  }
  return line;
}

// A systemd service has no HOME. A static program cannot use getpwuid(), which loads libraries.
std::string home_directory(const Invocation& invocation) {
  const auto is_home = [](const std::string& variable) { return variable.starts_with("HOME="); };
  if (std::ranges::any_of(invocation.variables, is_home)) return invocation.variable("HOME");
  std::FILE* const users = std::fopen("/etc/passwd", "re");
  if (users == nullptr) return {};
  std::string home;
  ::passwd entry{};
  ::passwd* user = nullptr;
  std::array<char, 16384> line{};
  while (home.empty() && ::fgetpwent_r(users, &entry, line.data(), line.size(), &user) == 0) {
    if (entry.pw_uid == ::geteuid() && entry.pw_dir != nullptr) home = entry.pw_dir;
  }
  (void)std::fclose(users);
  // A service's home may be barred to it, and the built-in context must still work.
  return ::access(home.c_str(), X_OK) == 0 ? home : "";
}

// Under `sudo -E`, root creates files in another user's home. That user must be able to use them.
void give_to_owner_of_parent(const std::filesystem::path& path) {
  if (::geteuid() != 0) return;
  const Descriptor parent = Descriptor::open(path.parent_path(), O_RDONLY);
  struct stat owner {};
  if (!parent.is_open() || ::fstat(parent.get(), &owner) != 0 || owner.st_uid == 0) return;
  change_owner(parent.get(), path.filename().c_str(), owner.st_uid, owner.st_gid);
}

// Mode 0700, as the XDG Base Directory Specification asks. Sets errno on a failure.
bool make_directories(const std::filesystem::path& path) {
  const auto make = [&] {
    if (::mkdir(path.c_str(), 0700) != 0) return errno == EEXIST;
    give_to_owner_of_parent(path);
    return true;
  };
  return make() || (errno == ENOENT && make_directories(path.parent_path()) && make());
}

}  // namespace

Outcome<> check_name(const std::string& name) {
  if (name.empty()) return Failure{kExitError, "the context's name is empty"};
  const bool is_printable = go_quoted(name).size() == name.size() + 2;
  if (is_printable && name[0] != '-' && name.find_first_of(" []") == kNone) return {};
  return Failure{kExitError, "the context's name " + go_quoted(name) +
                                 " must be one word without brackets, and not begin with -"};
}

// By the XDG Base Directory Specification, an empty or relative variable counts as unset.
ContextFile::ContextFile(const Invocation& invocation) : home_dir_{home_directory(invocation)} {
  path_ = invocation.variable("XDG_CONFIG_HOME");
  if (!path_.is_absolute()) path_ = std::filesystem::path{home_dir_} / ".config";
  path_ = path_.is_absolute() ? path_ / "quorate/contexts.ini" : std::filesystem::path{};
}

Outcome<ContextFile> ContextFile::read(const Invocation& invocation) {
  ContextFile file{invocation};
  if (const auto loaded = file.load(); !loaded) return loaded.error();
  return file;
}

Outcome<> ContextFile::change(const Invocation& invocation,
                              const std::function<Outcome<>(ContextFile&)>& edit) {
  ContextFile file{invocation};
  if (file.path_.empty()) {
    return Failure{kExitError, "set HOME or XDG_CONFIG_HOME to an absolute path for the contexts"};
  }
  // The lock is on the directory, because each change replaces the file.
  const std::filesystem::path directory = file.path_.parent_path();
  const Descriptor lock =
      make_directories(directory) ? Descriptor::open(directory, O_RDONLY) : Descriptor{};
  if (!lock.is_open() || ::flock(lock.get(), LOCK_EX) != 0) {
    const std::string reason = go_errno(errno);
    return Failure{kExitError, "cannot write " + file.path() + ": " + reason};
  }
  if (auto loaded = file.load(); !loaded) return loaded;
  if (auto edited = edit(file); !edited) return edited;
  std::string text;
  for (const Line& line : file.lines_) text += line.text + file.line_end_;
  const bool is_new = ::access(file.path_.c_str(), F_OK) != 0;
  auto part = PartFile::create(file.path());
  Status written = part ? part->append(text) : Status{part.error()};
  if (written) written = part->finish();
  if (!written) return Failure{kExitError, written.error().message};
  if (is_new) give_to_owner_of_parent(file.path_);
  return {};
}

Outcome<> ContextFile::load() {
  std::error_code error;
  if (std::filesystem::status(path_, error).type() == std::filesystem::file_type::not_found) {
    return {};
  }
  auto input = InputFile::open(path());
  if (!input) return Failure{kExitError, input.error().message};
  const auto bytes = input->read_rest(kInputBytesMax);
  if (!bytes) return Failure{kExitError, bytes.error().message};
  if (bytes->size() >= kInputBytesMax) {
    return Failure{kExitError, fmt::format("{} is too large; the limit is {} MiB", path(),
                                           kInputBytesMax >> 20)};
  }
  const auto text = decode_text(*bytes);
  if (!text) return Failure{kExitError, path() + ": " + text.error().message};
  if (text->find("\r\n") != kNone) line_end_ = "\r\n";
  std::string context;
  for (std::size_t at = 0; at < text->size();) {
    const std::size_t end = std::min(text->find_first_of("\r\n", at), text->size());
    std::string line = text->substr(at, end - at);
    if (const auto added = add_line(std::move(line), context); !added) {
      return failure_at(lines_.size(), added.error().text);
    }
    // A CR ends a line too. CR CR LF, in a file that was converted twice, is one line end.
    const std::size_t next = text->find_first_not_of('\r', end);
    at = (next != kNone && (*text)[next] == '\n' ? next : end) + 1;
  }
  return {};
}

// `context` is the name in the last heading.
Outcome<> ContextFile::add_line(std::string text, std::string& context) {
  Line line{.text = std::move(text)};
  const std::string plain = with_plain_spaces(line.text);
  std::string_view rest = trimmed(plain);
  const auto close = rest.find(']');
  const auto equals = rest.find('=');
  if (is_comment_or_blank(rest)) {
    rest = {};
  } else if (rest[0] == '[' && close != kNone) {
    line.context = context = trimmed(rest.substr(1, close - 1));
    if (auto checked = check_name(context); !checked) return checked;
    if (has_saved(context)) return Failure{kExitError, "[" + context + "] appears twice"};
    rest.remove_prefix(close + 1);
  } else if (equals != kNone && is_key(trimmed(rest.substr(0, equals)))) {
    if (context.empty()) return Failure{kExitError, "a [NAME] line must precede the settings"};
    line.context = context;
    line.key = trimmed(rest.substr(0, equals));
    rest = trimmed(rest.substr(equals + 1));
    const auto value = take_value(rest);
    if (!value) return Failure{kExitError, "a quote is not closed, or has an unknown escape"};
    line.value = *value;
    line.comment = rest;
  }
  if (!is_comment_or_blank(rest)) {
    return Failure{kExitError, "expected [NAME], SETTING = VALUE, or a # comment"};
  }
  lines_.push_back(std::move(line));
  return {};
}

Failure ContextFile::failure_at(std::size_t index, const std::string& text) const {
  return {kExitError, fmt::format("{}: line {}: {}", path(), index + 1, text)};
}

std::vector<std::string> ContextFile::names() const {
  std::set<std::string> names{kBuiltIn};
  for (const Line& line : lines_) {
    if (!line.context.empty()) names.insert(line.context);
  }
  return {names.begin(), names.end()};
}

bool ContextFile::has_saved(const std::string& name) const {
  return !name.empty() && std::ranges::count(lines_, name, &Line::context) > 0;
}

Outcome<Settings> ContextFile::settings(const std::string& name) const {
  if (const auto checked = check_name(name); !checked) return checked.error();
  if (!has_saved(name)) {
    if (name == kBuiltIn) return built_in_settings();
    return Failure{
        kExitError, "unknown context " + go_quoted(name),
        fmt::format("Known: {}. `context save` adds one to {}.\n", fmt::join(names(), ", "),
                    path_.empty() ? "a file under $HOME, which is not set" : path())};
  }
  Settings settings;
  for (std::size_t i = 0; i < lines_.size(); ++i) {
    const Line& line = lines_[i];
    if (line.context != name || line.key.empty()) continue;
    const auto known = all_settings();
    const auto setting = std::ranges::find_if(known, [&](auto& s) { return line.key == s.name; });
    if (setting == known.end()) return failure_at(i, unknown_setting(line.key));
    const auto value = stored_value(*setting, line.value, path_.parent_path(), home_dir_);
    if (!value) return failure_at(i, line.key + ' ' + value.error().message);
    if (!settings.emplace(line.key, *value).second)
      return failure_at(i, line.key + " is set twice");
  }
  return settings;
}

void ContextFile::save(const std::string& name, Settings settings) {
  if (!has_saved(name)) {
    if (!lines_.empty() && !lines_.back().text.empty()) lines_.emplace_back();
    lines_.push_back({.text = '[' + name + ']', .context = name});
  }
  std::vector<Line> kept;
  std::ptrdiff_t end = 0;  // of the context's lines in `kept`
  for (Line& line : lines_) {
    if (line.context == name && !line.key.empty()) {
      const auto setting = settings.extract(line.key);
      if (!setting) continue;
      if (setting.mapped() != line.value) {
        line.value = setting.mapped();
        line.text = setting_line(line.key, line.value) +
                    (line.comment.empty() ? "" : "  " + std::string{trimmed(line.comment)});
      }
    }
    kept.push_back(std::move(line));
    if (kept.back().context == name) end = std::ssize(kept);
  }
  for (const Setting& setting : all_settings()) {
    const auto found = settings.find(setting.name);
    if (found == settings.end()) continue;
    const auto& [key, value] = *found;
    kept.insert(kept.begin() + end++, Line{setting_line(key, value), name, key, value});
  }
  lines_ = std::move(kept);
}

// Comments before the heading and after the last setting stay: they may be about other contexts.
Outcome<> ContextFile::remove(const std::string& name) {
  if (!has_saved(name)) {
    if (name != kBuiltIn) return settings(name).error();
    return Failure{kExitError, "the context " + go_quoted(name) + " is built in"};
  }
  const auto first = std::ranges::find(lines_, name, &Line::context);
  auto end = std::ranges::find(lines_.rbegin(), lines_.rend(), name, &Line::context).base();
  if (end != lines_.end() && end->text.empty()) ++end;
  lines_.erase(first, end);
  while (!lines_.empty() && lines_.back().text.empty()) lines_.pop_back();
  return {};
}

}  // namespace quorate::ctl::contexts
