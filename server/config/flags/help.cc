#include "server/config/flags/help.h"

#include <array>
#include <iterator>
#include <sstream>

#include <fmt/format.h>

#include "common/cli/man_page.h"
#include "common/text/printable.h"
#include "common/version.h"
#include "server/config/feature_gates.h"
#include "server/config/flags/derive.h"
#include "server/config/flags/flag_set.h"
#include "server/config/flags/gateway_command.h"
#include "server/config/flags/no_effect.h"

namespace quorate::config {
namespace {

struct Form {
  std::string_view words;
  std::string_view text;
};

// The ways to call the program.
constexpr std::array<Form, 5> kForms{{
    {"[flags]", "Start the server."},
    {"--config-file FILE", "Start the server with only the settings in this YAML or JSON file."},
    {"gateway start [flags]", "Forward TCP connections to a cluster. It has its own --help."},
    {"--version", "Print the version."},
    {"-h | --help", "Print all flags."},
}};

constexpr std::string_view kVariables =
    "Every flag can also be given as an environment variable: --data-dir as ETCD_DATA_DIR.";
constexpr auto kWorkingHeadings =
    std::span{kHeadings}.first<static_cast<std::size_t>(Group::no_effect)>();
constexpr std::string_view kOldNames =
    "Accepted from old command lines; now renamed or without effect:";

// {0} is the program.
constexpr std::string_view kExamples = R"(  One member on this machine, data in ./default.etcd:
    {0}

  A member that other machines can use:
    {0} --name n1 --data-dir /var/lib/{0} \
      --listen-client-urls http://10.0.0.1:2379 --advertise-client-urls http://10.0.0.1:2379 \
      --listen-peer-urls http://10.0.0.1:2380 --initial-advertise-peer-urls http://10.0.0.1:2380

  An additional member of that cluster, or one that has lost its disk:
    {0} --name n2 --join 10.0.0.1:2379 \
      --listen-client-urls http://10.0.0.2:2379 --listen-peer-urls http://10.0.0.2:2380

  The first of three members that start together; the others differ in name and addresses:
    {0} --name n1 --listen-peer-urls http://10.0.0.1:2380 \
      --initial-advertise-peer-urls http://10.0.0.1:2380 \
      --initial-cluster n1=http://10.0.0.1:2380,n2=http://10.0.0.2:2380,n3=http://10.0.0.3:2380

  The same with environment variables:
    ETCD_NAME=n1 ETCD_LISTEN_PEER_URLS=http://10.0.0.1:2380 ... {0}
)";

constexpr std::string_view kGatewayText =
    "The gateway forwards each TCP connection to one member of a cluster, so that clients need "
    "only one address. It reads no environment variables.";
constexpr std::string_view kGatewayExample =
    "  {0} gateway start --endpoints 10.0.0.1:2379,10.0.0.2:2379,10.0.0.3:2379\n";

// Indented lines of at most 96 columns.
std::string indented(std::string_view text) {
  std::string out;
  for (const std::string& line : wrapped(text, 92)) out += "    " + line + '\n';
  return out;
}

std::vector<cli::Flag> flags_of(const FlagSet& flags, std::string_view heading) {
  std::vector<cli::Flag> listed = flags.command().own_flags();
  std::erase_if(listed, [&](const cli::Flag& flag) { return flag.group != heading; });
  return listed;
}

std::string flag_lines(const cli::Flag& flag) {
  return fmt::format("  --{} '{}'\n{}", flag.name, flag.default_text, indented(flag.help));
}

std::string feature_text() {
  std::string out;
  for (const FeatureInfo& info : all_features()) {
    fmt::format_to(std::back_inserter(out), "  {}=true|false ({} - default={})\n", info.name,
                   stage_name(info.stage), info.stage == Stage::beta);
  }
  return out + "  AllAlpha, AllBeta: set all alpha or all beta features that are not set by name\n";
}

// The help lists old flags by name only, without descriptions.
std::string old_names(const FlagSet& flags) {
  std::string names;
  for (const auto& [name, flag] : flags.names()) {
    if (flag->group == Group::old || name == flag->old_name) names += "--" + name + ' ';
  }
  names.pop_back();
  return names;
}

std::string flag_block(const FlagSet& flags, std::string_view heading) {
  std::string out = fmt::format("\n{}:\n", heading);
  for (const cli::Flag& flag : flags_of(flags, heading)) out += flag_lines(flag);
  return out;
}

void add_flag(ManPage& page, const cli::Flag& flag) {
  page.item("--" + flag.name, fmt::format("'{}'", flag.default_text), flag.help);
}

void add_old_names(ManPage& page, const FlagSet& flags) {
  page.section("Old flag names");
  page.item("--debug", "", "The same as --log-level=debug.");
  for (const auto& [name, flag] : flags.names()) {
    if (name == flag->old_name) page.item("--" + name, "", "Now --" + flag->name + '.');
    if (const auto* gate = std::get_if<Gate>(&flag->target)) {
      page.item("--" + name, "", fmt::format("Now the feature `{}`.", feature_name(gate->feature)));
    }
  }
}

void add_settings_without_effect(ManPage& page, const FlagSet& flags) {
  page.section(kHeadings.back());
  page.paragraph(
      "The server accepts these flags, features and configuration keys for compatibility, and logs "
      "`setting has no effect`.");
  for (const NoEffect& row : settings_without_effect()) {
    std::istringstream settings{std::string{row.settings}};
    std::string list;
    for (std::string setting; settings >> setting;) {
      if (!list.empty()) list += ", ";
      list += (flags.names().contains(setting) ? "--" : "") + setting;
    }
    page.item(list, "", row.reason);
  }
}

void add_closing_sections(ManPage& page) {
  page.section("Exit status");
  page.item("0", "",
            "The program printed its help or version, or the member was removed from its cluster.");
  page.item(
      "1", "",
      "The server refused its settings or files, or could not continue. The server log says why.");
  page.item("2", "", "A flag is unknown, or its value cannot be parsed.");
  page.paragraph(
      "After a graceful shutdown, the server raises the signal again, so a shell reports 143 for "
      "SIGTERM. As process 1 of a container, it exits with 0 instead.");
  page.section("Environment");
  page.item("ETCD_*", "", std::string{kVariables} + " Setting both is an error.");
  page.item("QUORATE_DEFAULT_*", "",
            "The default of a flag, such as QUORATE_DEFAULT_DATA_DIR, for images and systemd "
            "units. The flag or its variable overrides it.");
  page.item("AWS_*", "",
            "The endpoint, region and access keys for --backup-url, such as AWS_ENDPOINT_URL and "
            "AWS_ACCESS_KEY_ID.");
  page.item("NOTIFY_SOCKET", "", "Set by systemd. The server reports there when it is ready.");
  page.section("Files");
  page.item("NAME.etcd/", "", "The data directory, unless --data-dir is set.");
  page.item("NAME.etcd/member/wal/", "", "The write-ahead log (WAL), unless --wal-dir is set.");
  page.item("NAME.etcd/member/table.db", "",
            "The backend: an SQLite database of all keys and their history.");
  page.item("/etc/default/quorate", "", "The environment variables of the packaged systemd unit.");
  page.section("See also");
  page.paragraph("quoratectl(1)");
}

}  // namespace

std::string program_name(std::string_view path) {
  return std::string{path.substr(path.rfind('/') + 1)};
}

std::string usage_text(const std::string& program) {
  std::string out = "Usage:\n\n";
  for (const Form& form : kForms) {
    fmt::format_to(std::back_inserter(out), "  {} {}\n    {}\n", program, form.words, form.text);
  }
  return fmt::format("{}\n{}\n", out, kVariables);
}

ConfigError help_response(const FlagSet& flags, const std::string& program) {
  ConfigError response{kExitOk, "help was asked for"};
  response.err = usage_text(program);
  response.out = "\nExamples:\n" + fmt::format(kExamples, program);
  for (const auto heading : kWorkingHeadings) response.out += flag_block(flags, heading);
  response.out += "\nFeatures for --feature-gates:\n" + feature_text();
  response.out += flag_block(flags, kHeadings.back());
  response.out += fmt::format("\n{}\n{}", kOldNames, indented(old_names(flags)));
  return response;
}

ConfigError gateway_help_response(const std::string& program) {
  ConfigError response{kExitOk, "help was asked for"};
  response.out = fmt::format("Usage:\n\n  {} gateway start [flags]\n{}\nFlags:\n", program,
                             indented(kGatewayText));
  GatewayConfig defaults;
  const auto command = gateway_start_command(defaults);
  for (const cli::Flag& flag : command->own_flags()) response.out += flag_lines(flag);
  response.out += "\nExample:\n" + fmt::format(kGatewayExample, program);
  return response;
}

std::string manual_page() {
  const std::string program = "quorate";
  Config defaults;
  set_default_urls(defaults);
  const FlagSet flags{defaults, program};
  ManPage page{program, "key-value store that works with etcd's clients"};
  page.section("Synopsis");
  for (const Form& form : kForms) page.item(program, form.words, form.text);
  page.section("Description");
  page.paragraph(
      "quorate runs one member of a replicated key-value store. It serves etcd's v3 and v2 APIs, "
      "and accepts the flags, environment variables and configuration files of etcd 3.4 to 3.7. "
      "Without flags, it starts a cluster of one member at localhost:2379.");
  page.section("Examples");
  page.literal(fmt::format(kExamples, program));
  page.section("Flags");
  page.paragraph(fmt::format(
      "Each flag is shown with its default. A boolean flag takes a value only after an equals "
      "sign, as in --enable-v2=false. Commas separate the items of a list. A duration is {}.",
      kDurationForms));
  for (const std::string_view heading : kWorkingHeadings) {
    page.subsection(heading);
    for (const cli::Flag& flag : flags_of(flags, heading)) add_flag(page, flag);
  }
  page.subsection("Features for --feature-gates");
  page.paragraph(
      "`InitialCorruptCheck` compares a starting member's data with that of the other members. The "
      "other features are accepted for compatibility.");
  page.literal(feature_text());
  page.section("Gateway");
  page.paragraph(kGatewayText);
  page.literal(fmt::format(kGatewayExample, program));
  GatewayConfig gateway_defaults;
  const auto gateway = gateway_start_command(gateway_defaults);
  for (const cli::Flag& flag : gateway->own_flags()) add_flag(page, flag);
  add_old_names(page, flags);
  add_settings_without_effect(page, flags);
  add_closing_sections(page);
  return page.text();
}

ConfigError version_response(const std::string& program) {
  ConfigError response{kExitOk, "the version was asked for"};
  response.out = fmt::format("etcd Version: {}\nGit SHA: {}\nGo Version: {}\nGo OS/Arch: {}\n",
                             kApiVersion, kGitSha, kGoVersion, kPlatform);
  if (program != "etcd") response.out += fmt::format("Quorate Version: {}\n", project_version());
  return response;
}

}  // namespace quorate::config
