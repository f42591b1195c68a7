#include "ctl/shell/help.h"

#include <algorithm>
#include <array>

#include <fmt/format.h>

namespace quorate::ctl {
namespace {

constexpr std::array kHeadings{Group::key_value, Group::maintenance, Group::concurrency,
                               Group::auth, Group::utility};

// The subcommands under one heading, sorted by name.
std::vector<cli::Command*> children_in(const cli::Command& command, std::string_view group) {
  std::vector<cli::Command*> children = command.children();
  std::erase_if(children, [&](const cli::Command* child) { return child->about().group != group; });
  std::ranges::sort(children, {}, &cli::Command::name);
  return children;
}

std::string children_block(const cli::Command& command, std::string_view group) {
  std::size_t width = 11;
  for (const auto* child : command.children()) width = std::max(width, child->name().size());
  std::string out;
  for (const cli::Command* child : children_in(command, group)) {
    out += fmt::format("  {:{}} {}\n", child->name(), width, child->about().summary);
  }
  if (out.empty()) return out;
  return fmt::format("\n{}\n{}", group.empty() ? "Available Commands:" : group, out);
}

std::string flag_usage(const Flag& flag) {
  const auto form = [](const std::string& name) { return (name.size() == 1 ? "-" : "--") + name; };
  const std::string alias = flag.alias.empty() ? "" : form(flag.alias) + ", ";
  return alias + form(flag.name) + (flag.is_bool() ? "" : ' ' + flag.type);
}

std::string explanation(const Flag& flag) {
  return flag.help + (flag.default_text.empty() ? "" : " (default " + flag.default_text + ')');
}

// Lists the flags of the command and of the groups above it. The flags that every command takes are
// left out: `options` shows them.
std::string flag_blocks(const cli::Command& command) {
  std::vector<Flag> own = command.own_flags();
  own.push_back({.name = "help", .alias = "h", .help = "help for " + command.name()});
  std::string out = "\nFlags:\n" + flag_table(own);
  for (auto* above = command.parent(); above->parent() != nullptr; above = above->parent()) {
    if (!above->own_flags().empty()) out += "\nGlobal Flags:\n" + flag_table(above->own_flags());
  }
  return out;
}

std::string usage_line(const cli::Command& command) {
  return command.parent()->path() + ' ' + command.about().use + " [flags]\n";
}

// Help texts say "quoratectl". Replaces that with the name that the program was called by.
std::string with_name(std::string text, std::string_view program) {
  static constexpr std::string_view kUsualName = "quoratectl";
  for (std::size_t at = 0; (at = text.find(kUsualName, at)) != std::string::npos;) {
    text.replace(at, kUsualName.size(), program);
    at += program.size();
  }
  return text;
}

// The first paragraph of a command's description introduces it. The other paragraphs follow the
// flags, so that rare rules do not push the usage off the screen.
struct Description {
  std::string introduction;
  std::string details;
};

Description description(cli::Command& command) {
  const About& about = command.about();
  const std::string text = with_name(about.description.empty() ? about.summary : about.description,
                                     command.root().name());
  const auto end = text.find("\n\n");
  return {text.substr(0, end), end == std::string::npos ? "" : text.substr(end + 2)};
}

void add_flags(ManPage& page, const cli::Command& command) {
  std::vector<Flag> flags = command.own_flags();
  std::ranges::sort(flags, {}, &Flag::name);
  for (const Flag& flag : flags) page.item(flag_usage(flag), "", explanation(flag));
}

// Lists the commands, and gives a subsection to each of them and to each command below them.
// `before` has the words that precede their names.
void add_commands(ManPage& page, const std::string& before,
                  const std::vector<cli::Command*>& commands) {
  for (const cli::Command* command : commands) {
    page.item(before + ' ' + command->name(), "", command->about().summary);
  }
  for (cli::Command* command : commands) {
    const About& about = command->about();
    const std::string path = before + ' ' + command->name();
    const auto [introduction, details] = description(*command);
    page.subsection(path);
    if (command->children().empty()) page.literal(before + ' ' + about.use);
    page.paragraph(introduction);
    if (!about.examples.empty()) page.literal(with_name(about.examples, command->root().name()));
    add_flags(page, *command);
    if (!details.empty()) page.paragraph(details);
    add_commands(page, path, children_in(*command, Group::none));
  }
}

}  // namespace

std::string aligned(const Columns& lines, std::size_t gap) {
  std::size_t width = 0;
  for (const auto& [left, right] : lines) width = std::max(width, left.size());
  std::string out;
  for (const auto& [left, right] : lines) out += fmt::format("{:{}}{}\n", left, width + gap, right);
  return out;
}

std::string flag_table(std::vector<Flag> flags) {
  std::ranges::sort(flags, {}, &Flag::name);
  Columns lines;
  for (const Flag& flag : flags) {
    lines.emplace_back((flag.alias.empty() ? "      " : "  ") + flag_usage(flag),
                       explanation(flag));
  }
  return aligned(lines, 3);
}

std::string usage(cli::Command& command) {
  const bool is_group = !command.children().empty();
  std::string out =
      "Usage:\n  " + (is_group ? command.path() + " [command]\n" : usage_line(command));
  if (!command.about().examples.empty()) {
    out += "\nExamples:\n" + with_name(command.about().examples, command.root().name()) + '\n';
  }
  for (const char* heading : kHeadings) out += children_block(command, heading);
  if (command.parent() != nullptr)
    out += children_block(command, Group::none) + flag_blocks(command);
  if (!is_group) return out;
  return out + "\nUse \"" + command.path() +
         " [command] --help\" for more information about a command.\n";
}

std::string help_page(cli::Command& command) {
  const auto [introduction, details] = description(command);
  return introduction + "\n\n" + usage(command) +
         (details.empty() ? "" : "\nDetails:\n" + details + '\n') + "\nUse \"" +
         command.root().name() + " options\" to list the flags that every command takes.\n";
}

void add_to_manual(ManPage& page, const cli::Command& root, const std::string& program) {
  add_flags(page, root);
  add_commands(page, program, children_in(root, Group::none));
  for (const char* heading : kHeadings) {
    const std::vector<cli::Command*> commands = children_in(root, heading);
    if (!commands.empty()) page.section(heading);
    add_commands(page, program, commands);
  }
}

}  // namespace quorate::ctl
