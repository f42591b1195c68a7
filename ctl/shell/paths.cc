#include "ctl/shell/paths.h"

#include <ostream>

#include <fmt/format.h>

#include "common/text/go_text.h"
#include "common/text/typed_path.h"

namespace quorate::ctl {

bool takes_path(std::string_view flag_name) {
  if (flag_name.starts_with("dest-")) flag_name.remove_prefix(5);
  return flag_name.ends_with("-dir") || flag_name.ends_with("-file") || flag_name == "cert" ||
         flag_name == "key" || flag_name == "cacert" || flag_name == "file" ||
         flag_name == "resume" || flag_name == "report";
}

std::string settle_path(const std::string& typed, const Invocation& invocation) {
  std::string path = meant_path(typed, invocation.variable("HOME"));
  if (const auto syntax = unexpanded_syntax(path); !syntax.empty()) {
    invocation.err << fmt::format("Warning: the path {} has {}; it is used as is\n",
                                  go_quoted(path), syntax);
  }
  return path;
}

Outcome<> settle_paths(Command& command, std::vector<std::string>& args,
                       const Invocation& invocation) {
  for (const Flag& flag : command.all_flags()) {
    if (!flag.was_given || flag.type != "string" || !takes_path(flag.name)) continue;
    const std::string typed = flag.text();
    const bool is_flag = typed.starts_with("--") || (typed.starts_with('-') && !path_exists(typed));
    if (is_flag && typed != "-" && command.find_flag(typed.substr(0, typed.find('=')))) {
      return bad_args(
          fmt::format("--{} needs a path, but the flag {} follows it", flag.name, typed));
    }
    (void)flag.set(settle_path(typed, invocation));  // a text flag takes any text
  }
  if (!args.empty() && command.about().argument(0) == cli::Argument::path) {
    args[0] = settle_path(args[0], invocation);
  }
  return {};
}

}  // namespace quorate::ctl
