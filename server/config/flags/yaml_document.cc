// libyaml refuses a few forms that etcd's YAML library or JSON allows. repair() rewrites them.
#include "server/config/flags/yaml_document.h"

#include <algorithm>
#include <array>
#include <map>
#include <yaml.h>

#include <fmt/format.h>

#include "common/ensure.h"
#include "common/text/utf8.h"

namespace quorate::config {
namespace {

constexpr std::size_t kYamlDepthMax = 500;
// Aliases can make a few lines stand for gigabytes.
constexpr std::size_t kYamlRepeatedBytesMax = std::size_t{1} << 20;
constexpr std::size_t kYamlRepairsMax = 1000;  // each one parses the text again

std::string string_of_libyaml(const void* text) {
  return text == nullptr ? "" : static_cast<const char*>(text);
}

struct YamlProblem {
  std::string what;
  yaml_mark_t at{};
  std::string context{};  // "while scanning a simple key"
  yaml_mark_t context_at{};
};

class TreeBuilder {
 public:
  // `text` must outlive the builder.
  explicit TreeBuilder(const std::string& text) {
    ENSURE(yaml_parser_initialize(&parser_) == 1);
    yaml_parser_set_encoding(&parser_, YAML_UTF8_ENCODING);
    yaml_parser_set_input_string(&parser_, reinterpret_cast<const unsigned char*>(text.data()),
                                 text.size());
  }
  ~TreeBuilder() {
    yaml_event_delete(&event_);
    yaml_parser_delete(&parser_);
  }
  TreeBuilder(const TreeBuilder&) = delete;
  TreeBuilder& operator=(const TreeBuilder&) = delete;

  std::optional<YamlProblem> build() {
    while (document.nodes.empty() || !open_.empty()) {
      yaml_event_delete(&event_);
      if (yaml_parser_parse(&parser_, &event_) == 0) return failure();
      if (auto problem = take_event()) return problem;
      if (open_.size() > kYamlDepthMax)
        return YamlProblem{"nesting is too deep", event_.start_mark};
    }
    return {};
  }

  // Requires: build() has succeeded.
  [[nodiscard]] const yaml_mark_t& end_of_root() const { return event_.end_mark; }

  YamlDocument document;

 private:
  using Kind = YamlNode::Kind;

  [[nodiscard]] YamlProblem failure() const {
    if (parser_.error != YAML_READER_ERROR) {
      const std::string context = string_of_libyaml(parser_.context);
      const bool is_of_alias = context == "while scanning an alias";
      return {string_of_libyaml(parser_.problem) +
                  (is_of_alias ? "; quote a value that begins with *" : ""),
              parser_.problem_mark, context, parser_.context_mark};
    }
    // For a control character, libyaml has only the offset.
    const unsigned char* const text = parser_.input.string.start;
    const auto line = std::count(text, text + parser_.problem_offset, '\n');
    return {fmt::format("{}; remove U+{:04X}", parser_.problem, parser_.problem_value),
            {.index = SIZE_MAX, .line = static_cast<std::size_t>(line), .column = 0}};
  }

  std::optional<YamlProblem> take_event() {
    const auto& data = event_.data;
    if (event_.type == YAML_ALIAS_EVENT) {
      const auto found = anchors_.find(string_of_libyaml(data.alias.anchor));
      if (found == anchors_.end()) {
        return YamlProblem{"unknown anchor; quote a value that begins with *", event_.start_mark};
      }
      const YamlNode& node = *found->second;
      repeated_bytes_ += node.expanded_bytes;
      const bool contains_itself = std::ranges::count(open_, &node) > 0;
      if (contains_itself || repeated_bytes_ > kYamlRepeatedBytesMax) {
        return YamlProblem{"aliases repeat more than 1 MiB; use fewer aliases", event_.start_mark};
      }
      attach(node);
      count_in_parent(node);
    } else if (event_.type == YAML_SCALAR_EVENT) {
      add_scalar();
    } else if (event_.type == YAML_SEQUENCE_START_EVENT) {
      open_.push_back(&add(Kind::list, data.sequence_start.anchor));
      open_.back()->is_flow = data.sequence_start.style == YAML_FLOW_SEQUENCE_STYLE;
    } else if (event_.type == YAML_MAPPING_START_EVENT) {
      open_.push_back(&add(Kind::map, data.mapping_start.anchor));
      open_.back()->is_flow = data.mapping_start.style == YAML_FLOW_MAPPING_STYLE;
    } else if (event_.type == YAML_SEQUENCE_END_EVENT || event_.type == YAML_MAPPING_END_EVENT) {
      const YamlNode& node = *open_.back();
      open_.pop_back();
      count_in_parent(node);
    } else if (event_.type == YAML_STREAM_END_EVENT) {
      add(Kind::null, nullptr);
    }
    return {};
  }

  void add_scalar() {
    constexpr std::array<std::string_view, 5> kNulls{"", "~", "null", "Null", "NULL"};
    const auto& scalar = event_.data.scalar;
    const std::string_view text{reinterpret_cast<const char*>(scalar.value), scalar.length};
    const std::string tag = string_of_libyaml(scalar.tag);
    const bool is_plain = scalar.style == YAML_PLAIN_SCALAR_STYLE;
    const bool is_null = is_plain && tag.empty() && std::ranges::count(kNulls, text) > 0;
    YamlNode& node = add(is_null ? Kind::null : Kind::scalar, scalar.anchor);
    if (!is_null) node.text = text;
    node.is_quoted = tag == "!" || (tag.empty() && !is_plain);
    node.expanded_bytes += text.size();
    count_in_parent(node);
  }

  // Requires: `node` is complete.
  void count_in_parent(const YamlNode& node) {
    if (!open_.empty()) open_.back()->expanded_bytes += node.expanded_bytes;
  }

  YamlNode& add(Kind kind, const yaml_char_t* anchor) {
    YamlNode& node = *document.nodes.emplace_back(std::make_unique<YamlNode>());
    node.kind = kind;
    node.line = event_.start_mark.line + 1;
    if (anchor != nullptr) anchors_[string_of_libyaml(anchor)] = &node;
    attach(node);
    return node;
  }

  void attach(const YamlNode& node) {
    if (open_.empty()) return;
    YamlNode& parent = *open_.back();
    if (parent.is_list()) {
      parent.items.push_back(&node);
    } else if (parent.entries.empty() || parent.entries.back().second != nullptr) {
      parent.entries.emplace_back(&node, nullptr);
    } else {
      parent.entries.back().second = &node;
    }
  }

  yaml_parser_t parser_{};
  yaml_event_t event_{};
  std::vector<YamlNode*> open_;  // the lists and maps around the next node
  std::map<std::string, const YamlNode*> anchors_;
  std::size_t repeated_bytes_ = 0;
};

// libyaml counts characters, not bytes.
std::size_t offset_of(std::string_view text, const yaml_mark_t& mark) {
  std::size_t at = 0;
  for (std::size_t index = 0; index < mark.index && at < text.size(); ++index) {
    at += utf8_length(text.substr(at));
  }
  return at;
}

// `rest` follows a tab, up to the end of the line. A tab must not indent a key or a list item.
bool may_follow_tab(std::string_view rest, const YamlProblem& problem) {
  if (rest.empty() || rest.starts_with('#')) return true;
  if (problem.context != "while scanning for the next token") return false;
  if (rest.starts_with('{') || rest.starts_with('[')) return true;
  return rest.find(": ") == rest.npos && rest.find(":\t") == rest.npos && !rest.ends_with(':') &&
         !rest.starts_with("- ");
}

// Rewrites the place of the problem in a form with the same meaning. False if there is none.
bool repair(std::string& text, const YamlProblem& problem) {
  const std::size_t at = offset_of(text, problem.at);
  if (at >= text.size()) return false;
  const std::string line = text.substr(at, text.find_first_of("\r\n", at) - at);
  if (line.starts_with('\t')) {
    const std::size_t blanks = std::min(line.find_first_not_of(" \t"), line.size());
    if (!may_follow_tab(std::string_view{line}.substr(blanks), problem)) return false;
    text.replace(at, blanks, blanks, ' ');
  } else if (line.starts_with("\\'") && problem.what == "found unknown escape character") {
    text.erase(at, 1);
  } else if (line.starts_with(':') && problem.what == "found unexpected ':'") {  // {key:}
    text.insert(at + 1, " ");
  } else {
    return false;
  }
  return true;
}

Error error_of(const YamlProblem& problem) {
  const auto in_line = [](const yaml_mark_t& mark, const std::string& why) {
    return Error{Code::invalid_argument, "line " + std::to_string(mark.line + 1) + ": " + why};
  };
  if (problem.context.ends_with("simple key")) {
    return in_line(problem.context_at, std::string{kMissingColon});
  }
  if (problem.context.ends_with("quoted scalar") && problem.what.starts_with("found unexpected")) {
    return in_line(problem.context_at, "missing closing quote");
  }
  if (problem.context.empty() || problem.context_at.line == problem.at.line) {
    return in_line(problem.at, problem.what);
  }
  return in_line(problem.at, problem.what + " (" + problem.context + " from line " +
                                 std::to_string(problem.context_at.line + 1) + ")");
}

// Aliases can nest deeper than the text does.
void flatten(const YamlNode& node, std::size_t depth, std::string& out) {
  if (depth > kYamlDepthMax) return;
  out += node.text;
  const char* separator = "";
  for (const YamlNode* item : node.items) {
    out += std::exchange(separator, node.is_flow ? ", " : "\n");
    flatten(*item, depth + 1, out.append("- "));
  }
  for (const auto& [key, value] : node.entries) {
    out += std::exchange(separator, node.is_flow ? ", " : "\n");
    flatten(*key, depth + 1, out);
    flatten(*value, depth + 1, out.append(": "));
  }
}

}  // namespace

std::optional<bool> YamlNode::boolean() const {
  constexpr std::array<std::string_view, 11> kTrue{"y",    "Y",    "yes", "Yes", "YES", "true",
                                                   "True", "TRUE", "on",  "On",  "ON"};
  constexpr std::array<std::string_view, 11> kFalse{"n",     "N",     "no",  "No",  "NO", "false",
                                                    "False", "FALSE", "off", "Off", "OFF"};
  if (std::ranges::count(kTrue, text) > 0) return true;
  if (std::ranges::count(kFalse, text) > 0) return false;
  return {};
}

std::string YamlNode::flattened() const {
  std::string out;
  flatten(*this, 0, out);
  return out;
}

Result<YamlDocument> parse_yaml(std::string_view text) {
  std::string input{text};
  for (std::size_t repairs = 0;; ++repairs) {
    TreeBuilder builder{input};
    const auto problem = builder.build();
    if (!problem) {
      builder.document.rest = input.substr(offset_of(input, builder.end_of_root()));
      builder.document.rest_line = builder.end_of_root().line + 1;
      return std::move(builder.document);
    }
    if (repairs == kYamlRepairsMax || !repair(input, *problem)) return error_of(*problem);
  }
}

}  // namespace quorate::config
