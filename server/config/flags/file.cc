#include "server/config/flags/file.h"

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <fstream>
#include <map>
#include <optional>
#include <sstream>
#include <sys/stat.h>
#include <utility>

#include <absl/strings/str_replace.h>
#include <fmt/format.h>

#include "common/text/comma_list.h"
#include "common/text/go_text.h"
#include "common/text/spelling.h"
#include "common/text/text_encoding.h"
#include "common/text/typed_time.h"
#include "server/config/config_error.h"
#include "server/config/flags/whole_number.h"
#include "server/config/flags/yaml_document.h"

namespace quorate::config {
namespace {

constexpr std::size_t kFileBytesMax = std::size_t{1} << 20;

std::string read(const std::string& path) {
  struct stat info {};
  std::ifstream in{path, std::ios::binary};
  if (!in || ::stat(path.c_str(), &info) != 0) {
    refuse(fmt::format("open {}: {}", path, go_errno(errno)));
  }
  if (S_ISDIR(info.st_mode)) refuse(fmt::format("read {}: is a directory", path));
  std::string bytes(kFileBytesMax + 1, '\0');
  in.read(bytes.data(), static_cast<std::streamsize>(bytes.size()));
  bytes.resize(static_cast<std::size_t>(in.gcount()));
  if (bytes.size() > kFileBytesMax) {
    refuse(fmt::format("{} exceeds the size limit of a configuration file, {} bytes", path,
                       kFileBytesMax));
  }
  return bytes;
}

constexpr std::string_view kYamlErrorPrefix = "error converting YAML to JSON: yaml: ";

[[noreturn]] void refuse_yaml(std::size_t line, std::string_view why) {
  refuse(fmt::format("{}line {}: {}", kYamlErrorPrefix, line, why));
}

// Looks for invisible characters when a file cannot be parsed: tabs in the indentation, which YAML
// forbids, and no-break spaces pasted from web pages or office programs.
void refuse_odd_blanks(const std::string& text) {
  std::istringstream lines{text};
  std::string line;
  for (std::size_t number = 1; std::getline(lines, line); ++number) {
    if (line.substr(0, line.find_first_not_of(" \t")).find('\t') != std::string::npos) {
      refuse_yaml(number, "the line is indented with a tab; use spaces");
    }
    if (line.find("\u00a0") != std::string::npos) {
      refuse_yaml(number, "found a no-break space; use a regular space");
    }
  }
}

// A CR ends a line, as in etcd.
std::string read_text(const std::string& path) {
  auto text = decode_text(read(path), {.unifies_line_ends = true, .drops_later_marks = true});
  if (!text) refuse(fmt::format("error reading {}: {}", path, text.error().message));
  return *std::move(text);
}

YamlDocument parse(const std::string& text) {
  auto document = parse_yaml(text);
  if (!document || document->root().is_scalar()) refuse_odd_blanks(text);
  if (!document) refuse(fmt::format("{}{}", kYamlErrorPrefix, document.error().message));
  return std::move(*document);
}

// A map's entries as etcd's reader sees them (sigs.k8s.io/yaml): it converts the file to JSON, so
// the keys are sorted and the last duplicate wins.
using Entries = std::map<std::string, const YamlNode*>;

void add_entries(const YamlNode& map, Entries& entries) {
  for (const auto& [key, value] : map.entries) {
    if (key->is_scalar()) entries[key->text] = value;
  }
}

Entries entries_of(const YamlNode& map) {
  Entries entries;
  // "<<: *defaults" stands for the entries of another map; the map's own entries win. In
  // "<<: [*a, *b]", the earlier map wins.
  for (const auto& [key, value] : map.entries) {
    if (key->text != "<<") continue;
    add_entries(*value, entries);
    for (std::size_t at = value->items.size(); at > 0; --at)
      add_entries(*value->items[at - 1], entries);
  }
  add_entries(map, entries);
  return entries;
}

// The node's JSON type, for error messages.
std::string kind_of(const YamlNode& node) {
  if (node.is_map()) return "object";
  if (node.is_list()) return "array";
  if (node.is_quoted || node.text.empty()) return "string";
  if (node.boolean().has_value()) return "bool";
  char* end = nullptr;
  (void)std::strtod(node.text.c_str(), &end);
  return *end == '\0' ? "number " + node.text : "string";
}

// The Go name of a target's type, and a hint about the expected value.
struct Wanted {
  std::string_view go_type;
  std::string_view hint;
};

struct TypeOf {
  Wanted operator()(bool*) const { return {"bool", "true or false"}; }
  Wanted operator()(std::int64_t*) const { return {"int64", "an integer"}; }
  Wanted operator()(std::uint64_t*) const { return {"uint64", "an integer"}; }
  Wanted operator()(std::uint32_t*) const { return {"uint32", "an integer"}; }
  Wanted operator()(std::chrono::nanoseconds*) const {
    return {"time.Duration", "a number of nanoseconds or a duration such as 10s"};
  }
  Wanted operator()(std::chrono::milliseconds*) const {
    return {"uint", "a number of milliseconds"};
  }
  Wanted operator()(const Gate&) const { return {"bool", "true or false"}; }
  template <class Text>
  Wanted operator()(const Text&) const {
    return {"string", "a string"};
  }
};

[[noreturn]] void refuse_kind(const std::string& key, const YamlNode& node, const Target& target) {
  const Wanted wanted = std::visit(TypeOf{}, target);
  refuse(
      fmt::format("error unmarshaling JSON: while decoding JSON: json: cannot unmarshal {} into "
                  "Go struct field configYAML.Config.{} of type {} (line {}: {} is expected)",
                  kind_of(node), key, wanted.go_type, node.line, wanted.hint));
}

[[noreturn]] void refuse_no_map(const YamlNode& node, const std::string& place) {
  refuse(
      fmt::format("error unmarshaling JSON: while decoding JSON: json: cannot unmarshal {} into {} "
                  "(line {}: a map is expected)",
                  kind_of(node), place, node.line));
}

// A text, or a list of texts joined by commas.
std::optional<std::string> joined_text(const YamlNode& node) {
  if (node.is_scalar()) return node.text;
  if (!node.is_list()) return std::nullopt;
  std::vector<std::string> items;
  for (const YamlNode* item : node.items) {
    if (!item->is_scalar()) return std::nullopt;
    items.push_back(item->text);
  }
  return join_commas(items);
}

// The node's value in the form the flag takes; nothing if it is of the wrong kind. Quotes around a
// number or a boolean change nothing; etcd refuses them.
struct TextFor {
  const YamlNode& node;

  std::optional<std::string> operator()(bool*) const { return boolean(); }
  std::optional<std::string> operator()(const Gate&) const { return boolean(); }
  std::optional<std::string> operator()(std::int64_t*) const { return number(); }
  std::optional<std::string> operator()(std::uint64_t*) const { return number(); }
  std::optional<std::string> operator()(std::uint32_t*) const { return number(); }
  std::optional<std::string> operator()(std::chrono::milliseconds*) const { return number(); }
  // A number of nanoseconds, or what the flag takes: "10s".
  std::optional<std::string> operator()(std::chrono::nanoseconds*) const {
    if (!node.is_scalar()) return std::nullopt;
    const auto count = parse_go_int(without_exponent(node.text));
    if (count) return go_duration(std::chrono::nanoseconds{*count});
    return parse_duration(node.text) ? std::optional{node.text} : std::nullopt;
  }
  template <class Text>
  std::optional<std::string> operator()(const Text&) const {
    return joined_text(node);
  }

 private:
  [[nodiscard]] std::optional<std::string> boolean() const {
    const std::optional<bool> truth = node.boolean();
    if (!truth) return std::nullopt;
    return *truth ? "true" : "false";
  }
  [[nodiscard]] std::optional<std::string> number() const {
    if (!node.is_scalar()) return std::nullopt;
    std::string text = without_exponent(node.text);
    if (text.starts_with('+')) text.erase(0, 1);
    const bool is_whole = parse_go_int(text).has_value() || parse_go_uint(text).has_value();
    return is_whole ? std::optional{text} : std::nullopt;
  }
};

bool is_list_of_urls(const ServerFlag& flag) {
  return std::holds_alternative<std::vector<Url>*>(flag.target);
}

void apply_one(FlagSet& flags, const ServerFlag& flag, const std::string& key,
               const YamlNode& node) {
  const auto text = std::visit(TextFor{node}, flag.target);
  if (!text) refuse_kind(key, node, flag.target);
  // An empty text keeps the default. A Choice is not validated here: check() does that later.
  if (text->empty() && !std::holds_alternative<std::string*>(flag.target)) return;
  if (const auto* choice = std::get_if<Choice>(&flag.target)) {
    *choice->to = without_line_end(*text);
    return;
  }
  const Status done = flag.name == kOnlyInFile
                          ? assign(flag.target, *text)
                          : flags.set(key == flag.old_name ? key : flag.name, *text);
  if (done) return;
  if (!is_list_of_urls(flag)) {
    refuse(fmt::format("invalid value {} for {}: {}", go_quoted(*text), key, done.error().message));
  }
  ConfigError error{kExitRefused,
                    fmt::format("invalid value for {}: {}", flag.name, done.error().message)};
  error.err = std::string{error.what()} + "\n";
  throw error;
}

// A setting in the file. Places maps its lower-case path, such as
// "client-transport-security/cert-file", to it.
struct Place {
  const ServerFlag* flag;
  std::string key;  // for messages, and to tell an old name from the present one
};
using Places = std::map<std::string, Place>;

Places places_of(const FlagSet& flags) {
  Places places;
  for (const ServerFlag& flag : flags.table()) {
    if (flag.file_key == kNotInFile) continue;
    const std::string key = flag.file_key.empty() ? flag.name : flag.file_key;
    places.emplace(key, Place{&flag, key});
    if (!flag.old_name.empty()) places.emplace(flag.old_name, Place{&flag, flag.old_name});
  }
  return places;
}

std::string small_letters(std::string text) {
  for (char& c : text) c = static_cast<char>(c >= 'A' && c <= 'Z' ? c | 0x20 : c);
  return text;
}

// The path of the setting that `key` in the map `folder` was probably meant to be. Empty if no
// setting is similar.
std::string nearest_place(const Places& places, const std::string& folder, std::string key) {
  if (small_letters(key).starts_with("etcd_")) key.erase(0, 5);
  const std::string side = folder.substr(0, folder.find('-'));  // "client" or "peer"
  std::map<std::size_t, std::string> by_typos;
  const auto offer = [&](std::string_view typed, std::string_view name, const std::string& path) {
    if (const auto typos = count_typos(typed, name)) by_typos.emplace(*typos, path);
  };
  for (const auto& [path, place] : places) offer(folder + key, path, path);
  for (const std::string& typed : {side + key, key}) {
    for (const auto& [path, place] : places) offer(typed, place.flag->name, path);
  }
  for (const auto& [path, place] : places) offer(key, path.substr(path.rfind('/') + 1), path);
  return by_typos.empty() ? "" : by_typos.begin()->second;
}

// The start of the value of `key` in a line of YAML or JSON. `after` has the following lines.
std::optional<std::string> value_in_line(const std::string& key, std::string line,
                                         std::string_view after) {
  std::erase_if(line, [](char c) { return c == '"' || c == '\''; });
  std::ranges::replace_if(
      line, [](char c) { return std::string_view{"{}[],\t"}.find(c) != std::string_view::npos; },
      ' ');
  const std::size_t at = (' ' + line).find(' ' + key + ':');
  if (at == std::string::npos) return std::nullopt;
  std::string value;
  std::istringstream{line.substr(at + key.size() + 1)} >> value;
  if (!value.empty()) return value;
  // The next line may have an item of a list, or the value alone.
  std::istringstream{std::string{after.substr(0, after.find('\n'))}} >> value;
  return value.ends_with(':') || value.starts_with('#') || value == "---" ||
                 value.find_first_of("}]") == 0
             ? ""
             : value;
}

// True if more clients or peers would be served without this setting.
bool protects_access(const std::string& key, const std::string& value) {
  constexpr std::string_view kKeys =
      " allowed-cn allowed-hostname auto-tls cert-file client-cert-auth client-crl-file "
      "host-whitelist peer-crl-file root-password-file trusted-ca-file ";
  const bool is_off = YamlNode{.text = value}.boolean() == false;
  if (key == "enable-v2") return is_off;
  const bool is_unset = value.empty() || value == "~" || value == "null" || value == "*";
  return !is_off && !is_unset && kKeys.find(' ' + key + ' ') != std::string_view::npos;
}

class FileReader {
 public:
  FileReader(FlagSet& flags, const std::string& text) : flags_{flags}, places_{places_of(flags)} {
    // YAML 1.1 also ends a line at these characters.
    std::istringstream lines{
        absl::StrReplaceAll(text, {{"\u0085", "\n"}, {"\u2028", "\n"}, {"\u2029", "\n"}})};
    for (std::string line; std::getline(lines, line);) lines_.push_back(std::move(line));
  }

  // `folder` is the path of the map: "" or "client-transport-security/".
  void apply_map(const std::string& folder, const YamlNode& map) {
    check_keys(folder, map);
    for (const auto& [key, node] : entries_of(map)) {
      if (key == "<<") continue;
      const YamlNode& value = *node;
      const std::string path = folder + small_letters(key);
      const auto inside = places_.lower_bound(path + '/');
      if (path == "backup-recipients" && (value.is_null() || joined_text(value) == "")) {
        ignored.push_back({key, "The value is empty."});
      } else if (path == "root-password-file" && value.is_null()) {
        ignored.push_back({.key = key, .reason = "The value is empty.", .is_null = true});
      } else if (const auto place = places_.find(path); place != places_.end()) {
        if (!value.is_null()) apply_value(place->second, value);
      } else if (inside == places_.end() || !inside->first.starts_with(path + '/')) {
        ignore_unknown(folder, key, value);
      } else if (value.is_map()) {
        apply_map(path + '/', value);
      } else if (!value.is_null()) {
        refuse_no_map(value, "Go struct field configYAML.Config." + path);
      }
    }
  }

  // Only the root node of the first document counts, as in etcd. The rest need not be valid YAML.
  void review_rest(const YamlDocument& document) {
    const char* why =
        document.root().is_flow
            ? "The settings end at the closing bracket, and line {} has more."
            : "The first setting is indented, so line {} is not read: the settings end at the "
              "first line that is indented less. Indent all settings alike.";
    std::string folder;
    std::istringstream lines{document.rest};
    std::size_t number = document.rest_line;
    for (std::string line; std::getline(lines, line); ++number) {
      const std::string text{trimmed(line)};
      if (text.empty() || text.starts_with('#') || text.starts_with('%')) continue;
      if (line.starts_with("---") || line.starts_with("...")) {
        why = "Only the first YAML document is read, and this key follows --- or ... (line {})";
        continue;
      }
      const std::string reason = fmt::format(fmt::runtime(why), number);
      const std::string small = small_letters(text.substr(0, text.find(" #")));
      for (const char* map : {"client-transport-security", "peer-transport-security"}) {
        if (small.find(map) != std::string::npos) folder = map;
      }
      const std::string_view after =
          lines.eof()
              ? std::string_view{}
              : std::string_view{document.rest}.substr(static_cast<std::size_t>(lines.tellg()));
      refuse_lost_protection(folder, small, after, reason);
      const std::string key = text.substr(0, text.find(':'));
      ignored.push_back({key, reason, !places_.contains(small_letters(key)), text});
    }
  }

  std::vector<IgnoredKey> ignored;

 private:
  // `line` is not read. It lies in the map `folder`, if that is known.
  void refuse_lost_protection(const std::string& folder, const std::string& line,
                              std::string_view after, const std::string& reason) const {
    for (const auto& [path, place] : places_) {
      const std::string key = path.substr(path.rfind('/') + 1);
      if (key != path && !path.starts_with(folder)) continue;
      const auto value = value_in_line(key, line, after);
      if (!value || !protects_access(key, *value)) continue;
      const auto given = flags_.given().find(place.flag->name);
      if (given != flags_.given().end() && protects_access(key, given->second)) continue;
      refuse(fmt::format("{} protects access, but has no effect. {}", key, reason));
    }
  }

  void check_keys(const std::string& folder, const YamlNode& map) {
    std::map<std::string, const YamlNode*> seen;
    for (const auto& [name, value] : map.entries) {
      if (!name->is_scalar()) continue;
      const std::string& key = name->text;
      if (value->is_null()) check_colon(*name);
      const YamlNode* const earlier = std::exchange(seen[small_letters(key)], value);
      if (key == "<<" || earlier == nullptr) continue;
      ignored.push_back({folder + key, "Duplicate key; only one value is used. Remove the other.",
                         false, earlier->flattened()});
    }
  }

  // YAML takes {data-dir:mine} for a key without a value.
  void check_colon(const YamlNode& key) const {
    const std::size_t line = key.line - 1;
    if (key.is_quoted || line >= lines_.size()) return;
    const bool has_colon = lines_[line].find(':') != std::string::npos;
    if (has_colon && key.text.find_first_of(":=") == std::string::npos) return;
    refuse_yaml(key.line, kMissingColon);
  }

  // YAML joins an indented line to the value above it.
  void check_joined_lines(const YamlNode& value) const {
    if (!value.is_scalar() || value.is_quoted) return;
    for (const auto& [path, place] : places_) {
      const std::string key = path.substr(path.rfind('/') + 1);
      if (value.text.find(' ' + key + ':') == std::string::npos) continue;
      refuse_yaml(value.line,
                  fmt::format("the setting {0} has become part of this value; write it as "
                              "\"{0}: value\", indented like the other keys",
                              key));
    }
  }

  void apply_value(const Place& place, const YamlNode& value) {
    check_joined_lines(value);
    // "20" for 20 seconds would be 20 nanoseconds. The default does less harm.
    if (!lacks_unit(*place.flag, value)) return apply_one(flags_, *place.flag, place.key, value);
    const auto reason = fmt::format(
        "A number without a unit means nanoseconds. Add the unit, as in {}s.", value.text);
    if (place.key == "backup-interval" || place.key == "backup-max-age") {
      refuse("invalid value for " + std::string{place.key} + ": " + reason);
    }
    ignored.push_back({place.key, reason});
  }

  static bool lacks_unit(const ServerFlag& flag, const YamlNode& value) {
    constexpr std::int64_t kMillisecond = 1'000'000;
    if (!std::holds_alternative<std::chrono::nanoseconds*>(flag.target)) return false;
    if (!value.is_scalar()) return false;
    const auto count = parse_go_int(without_exponent(value.text));
    return count && *count > 0 && *count < kMillisecond;
  }

  void ignore_unknown(const std::string& folder, const std::string& key, const YamlNode& value) {
    if (!value.is_map() || value.entries.empty()) return ignore_key(folder, key, value);
    for (const auto& [inner, each] : entries_of(value))
      ignore_key(folder + key + '/', inner, *each);
  }

  void ignore_key(const std::string& folder, const std::string& key, const YamlNode& value) {
    const auto named = flags_.names().find(small_letters(key));
    const bool is_flag = named != flags_.names().end();
    const std::string place = nearest_place(places_, folder, key);
    std::string reason = "Unknown setting.";
    if (is_flag && named->second->file_key == kNotInFile) {
      reason = "This flag cannot be set in the configuration file.";
    } else if (is_flag && !place.empty()) {
      const bool is_at_top = place.find('/') == std::string::npos;
      reason = "Move it to " + place + (is_at_top ? ", at the top level." : ".");
    } else if (!place.empty()) {
      reason += " Did you mean " + place + '?';
    }
    ignored.push_back({folder + key, std::move(reason), true, value.flattened()});
  }

  FlagSet& flags_;
  const Places places_;
  std::vector<std::string> lines_;
};

}  // namespace

std::vector<IgnoredKey> apply_file(FlagSet& flags, const std::string& path) {
  const std::string text = read_text(path);
  const YamlDocument document = parse(text);
  const YamlNode& root = document.root();
  if (!root.is_null() && !root.is_map()) refuse_no_map(root, "Go value of type embed.configYAML");
  FileReader reader{flags, text};
  if (root.is_map()) reader.apply_map("", root);
  reader.review_rest(document);
  return std::move(reader.ignored);
}

}  // namespace quorate::config
