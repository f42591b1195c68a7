#include "common/text/typed_path.h"

#include <cctype>
#include <sys/stat.h>

#include "common/text/comma_list.h"

namespace quorate {
namespace {

// $NAME, ${NAME}, $(NAME), or %NAME% at the beginning.
bool has_variable(std::string_view text) {
  for (std::size_t at = 0; at + 1 < text.size(); ++at) {
    const auto next = static_cast<unsigned char>(text[at + 1]);
    if (text[at] == '$' && (next == '{' || next == '(' || std::isalpha(next) != 0)) return true;
  }
  return text.starts_with('%') && text.find('%', 2) != std::string_view::npos;
}

}  // namespace

bool path_exists(const std::string& path) {
  struct stat info {};
  return ::lstat(path.c_str(), &info) == 0;
}

std::string meant_path(const std::string& typed, std::string_view home_dir) {
  if (path_exists(typed)) return typed;
  std::string path{trimmed(typed)};
  const bool is_at_home = path == "~" || path.starts_with("~/");
  if (is_at_home && !home_dir.empty() && !path_exists(path)) path.replace(0, 1, home_dir);
  return path;
}

bool is_in_quotes(std::string_view text) {
  return text.size() > 1 && text.front() == text.back() && (text[0] == '"' || text[0] == '\'');
}

std::string_view unexpanded_syntax(std::string_view text) {
  if (is_in_quotes(text)) return "quotes around it";
  if (has_variable(text)) return "a variable";
  return text.starts_with('~') ? "a ~" : "";
}

}  // namespace quorate
