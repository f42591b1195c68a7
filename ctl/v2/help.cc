#include "ctl/v2/help.h"

#include <fmt/format.h>

#include "ctl/shell/help.h"
#include "ctl/v2/version.h"

namespace quorate::ctl::v2 {
namespace {

// "--output value, -o value"
std::string flag_forms(const cli::Flag& flag) {
  const auto form = [&](const std::string& name) {
    return (name.size() == 1 ? "-" : "--") + name + (flag.is_bool() ? "" : " value");
  };
  return form(flag.name) + (flag.alias.empty() ? "" : ", " + form(flag.alias));
}

std::string flag_lines(const cli::Command& command) {
  Columns lines;
  for (const cli::Flag& flag : command.own_flags()) {
    const std::string usual =
        flag.default_text.empty() ? "" : " (default: " + flag.default_text + ')';
    lines.emplace_back("   " + flag_forms(flag), flag.help + usual);
  }
  if (!command.children().empty()) lines.emplace_back("   --help, -h", "show this help");
  return aligned(lines, 2);
}

std::string command_lines(const cli::Command& command) {
  Columns lines;
  for (const cli::Command* child : command.children()) {
    lines.emplace_back("   " + child->name(), child->about().summary);
  }
  return aligned(lines, 2);
}

}  // namespace

std::string command_help(const cli::Command& command) {
  const cli::About& about = command.about();
  const std::string flags = flag_lines(command);
  std::string text =
      fmt::format("NAME:\n   {0} - {1}\n\nUSAGE:\n   {0}", command.path(), about.summary);
  if (command.parent() == nullptr) {
    return text + " [global options] command [command options] [arguments...]\n\nVERSION:\n   " +
           kEtcdctlVersion + "\n\nCOMMANDS:\n" + command_lines(command) + "\nGLOBAL OPTIONS:\n" +
           flags;
  }
  if (command.children().empty()) {
    text += flags.empty() ? "" : " [command options]";
    text += about.use.substr(command.name().size()) + '\n';
  } else {
    text += " command [command options] [arguments...]\n\nCOMMANDS:\n" + command_lines(command);
  }
  if (!about.description.empty()) text += "\nDESCRIPTION:\n" + about.description;
  return flags.empty() ? text : text + "\nOPTIONS:\n" + flags + "   \n";
}

}  // namespace quorate::ctl::v2
