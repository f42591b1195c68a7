// The first document of a YAML text, as a tree.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/result.h"

namespace quorate::config {

// An alias is a pointer to the node of its anchor.
struct YamlNode {
  enum class Kind : std::uint8_t { null, scalar, list, map };

  Kind kind = Kind::null;
  std::size_t line = 1;
  std::string text{};      // of a scalar
  bool is_quoted = false;  // also a block scalar; not a scalar with a tag such as !!int
  bool is_flow = false;    // a list or a map in brackets
  std::vector<const YamlNode*> items{};
  std::vector<std::pair<const YamlNode*, const YamlNode*>> entries{};  // with duplicate keys
  std::size_t expanded_bytes = 1;  // one for each node within it, and their text, also by aliases

  [[nodiscard]] bool is_null() const { return kind == Kind::null; }
  [[nodiscard]] bool is_scalar() const { return kind == Kind::scalar; }
  [[nodiscard]] bool is_list() const { return kind == Kind::list; }
  [[nodiscard]] bool is_map() const { return kind == Kind::map; }
  // The value of one of YAML 1.1's words for a boolean, even in quotes.
  [[nodiscard]] std::optional<bool> boolean() const;
  // All keys and scalars, as "key: value", for a search. It is not valid YAML.
  [[nodiscard]] std::string flattened() const;
};

struct YamlDocument {
  std::vector<std::unique_ptr<YamlNode>> nodes;  // never empty
  // The text after the root node. A map also ends at a line that is indented less than its keys.
  std::string rest;
  std::size_t rest_line = 1;  // in which `rest` begins

  [[nodiscard]] const YamlNode& root() const { return *nodes.front(); }
};

inline constexpr std::string_view kMissingColon =
    R"(could not find expected ':'; write a setting as "key: value", with a space after the colon)";

// Does not parse what follows the root node. Errors begin with "line N: ". Requires: `text` is
// UTF-8.
[[nodiscard]] Result<YamlDocument> parse_yaml(std::string_view text);

}  // namespace quorate::config
