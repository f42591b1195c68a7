#include "ctl/transfer/format.h"

#include <cctype>

#include "common/text/go_text.h"

namespace quorate::ctl::transfer {
namespace {

std::optional<Format> find_format(std::string name) {
  for (char& c : name) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  if (name == "ndjson" || name == "jsonl") return Format::ndjson;
  if (name == "json") return Format::json;
  if (name == "yaml" || name == "yml") return Format::yaml;
  return std::nullopt;
}

}  // namespace

Outcome<std::optional<Format>> format_from_flag(const std::string& text) {
  const auto format = find_format(text);
  if (format || text.empty()) return format;
  return Failure{kExitBadFeature,
                 "unknown --format " + go_quoted(text) + ": choose ndjson, json or yaml"};
}

std::optional<Format> format_from_name(const std::string& path) {
  const auto dot = path.rfind('.');
  return dot == std::string::npos ? std::nullopt : find_format(path.substr(dot + 1));
}

Format format_from_content(std::string_view start, std::optional<Format> by_name) {
  // `export >keys.yaml` does not see the name, and writes JSON lines.
  if (by_name == Format::yaml && start.starts_with(R"({"key)")) return Format::json;
  if (by_name) return *by_name;
  const bool is_json = start.starts_with('{') || start.starts_with('[') ||
                       start.starts_with("//") || start.starts_with("/*");
  return is_json ? Format::json : Format::yaml;
}

std::string key_count_text(std::uint64_t count) {
  return std::to_string(count) + (count == 1 ? " key" : " keys");
}

}  // namespace quorate::ctl::transfer
