#include "ctl/v2/help.h"

#include <algorithm>

#include "ctl/v2/version.h"

namespace quorate::ctl::v2 {
namespace {

struct Line {
  std::string left;
  std::string right;
};

// Two aligned columns, indented by three blanks.
std::string aligned(const std::vector<Line>& lines) {
  std::size_t width = 0;
  for (const Line& line : lines) width = std::max(width, line.left.size());
  std::string text;
  for (const Line& line : lines) {
    text += "   " + line.left + std::string(width - line.left.size() + 2, ' ') + line.right + '\n';
  }
  return text;
}

// "--output value, -o value"
std::string flag_forms(const Flag& flag) {
  std::string text;
  for (const std::string& name : names_of(flag)) {
    if (!text.empty()) text += ", ";
    text += (name.size() == 1 ? "-" : "--") + name;
    if (flag.kind != Flag::Kind::boolean) text += " value";
  }
  return text;
}

std::string flag_lines(const Flags& flags) {
  std::vector<Line> lines;
  for (const Flag& flag : flags) {
    std::string help = flag.help;
    if (!flag.default_text.empty()) help += " (default: " + flag.default_text + ')';
    lines.push_back({flag_forms(flag), help});
  }
  return aligned(lines);
}

std::string command_lines(const std::vector<Command>& commands) {
  std::vector<Line> lines;
  lines.reserve(commands.size());
  for (const Command& command : commands) lines.push_back({command.name, command.summary});
  return aligned(lines);
}

const Flag kHelpFlag{"help, h", Flag::Kind::boolean, "show help", {}};

}  // namespace

std::string program_help(const std::string& program, const std::vector<Command>& commands,
                         const Flags& flags) {
  return "NAME:\n   " + program +
         " - Read and change keys, members and users through version 2 of etcd's API.\n\nUSAGE:\n  "
         " " +
         program + " [global options] command [command options] [arguments...]\n\nVERSION:\n   " +
         kEtcdctlVersion + "\n\nCOMMANDS:\n" + command_lines(commands) + "\nGLOBAL OPTIONS:\n" +
         flag_lines(flags);
}

std::string command_help(const std::string& path, const Command& command) {
  const std::string name = "NAME:\n   " + path + " - " + command.summary + "\n\nUSAGE:\n   " + path;
  if (command.run == nullptr) {
    return name + " command [command options] [arguments...]\n\nCOMMANDS:\n" +
           command_lines(command.children) + "\nOPTIONS:\n" + flag_lines({kHelpFlag}) + "   \n";
  }
  std::string text =
      name + (command.flags.empty() ? "" : " [command options]") + ' ' + command.arguments + '\n';
  if (!command.description.empty()) text += "\nDESCRIPTION:\n" + command.description;
  if (!command.flags.empty()) text += "\nOPTIONS:\n" + flag_lines(command.flags) + "   \n";
  return text;
}

}  // namespace quorate::ctl::v2
