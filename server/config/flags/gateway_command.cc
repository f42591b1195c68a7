#include "server/config/flags/gateway_command.h"

#include <utility>

#include <fmt/format.h>

#include "common/cli/command.h"
#include "common/cli/similar_flags.h"
#include "common/text/comma_list.h"
#include "common/text/go_text.h"
#include "common/text/typed_time.h"
#include "server/config/config_error.h"
#include "server/config/flags/help.h"

namespace quorate::config {
namespace {

// etcd takes this for a --retry-delay of 0.
constexpr std::chrono::minutes kRetryDelayOfZero{5};

cli::Flag gateway_text_flag(const char* name, std::string& to, const char* help) {
  return {.name = name,
          .type = "string",
          .help = help,
          .default_text = to,
          .set = [&to](std::string_view text) {
            to = text;
            return Status{};
          }};
}

// The first use replaces the default, and later ones add to the list.
cli::Flag gateway_endpoints_flag(std::vector<std::string>& to) {
  return {.name = "endpoints",
          .type = "strings",
          .help = "The members' client addresses, separated by commas.",
          .default_text = join_commas(to),
          .set = [&to, is_default = true](std::string_view text) mutable {
            if (std::exchange(is_default, false)) to.clear();
            if (text.empty()) return Status{};
            for (std::string& each : split_commas(text)) to.push_back(std::move(each));
            return Status{};
          }};
}

cli::Flag gateway_insecure_flag(bool& to) {
  return {
      .name = "insecure-discovery",
      .help =
          "Also accept the SRV records of members without TLS, and skip certificate verification.",
      .default_text = "false",
      .set = [&to](std::string_view text) -> Status {
        const auto value = parse_go_bool(text);
        if (!value) return Error{Code::invalid_argument, "write true or false"};
        to = *value;
        return {};
      }};
}

cli::Flag gateway_retry_flag(std::chrono::nanoseconds& to) {
  return {.name = "retry-delay",
          .type = "duration",
          .help = "Delay before retrying a failed endpoint.",
          .default_text = go_duration(to),
          .set = [&to](std::string_view text) -> Status {
            const auto value = parse_duration(text);
            if (!value) return value.error();
            if (value->count() < 0) return Error{Code::invalid_argument, "it must not be negative"};
            to = value->count() == 0 ? kRetryDelayOfZero : *value;
            return {};
          }};
}

}  // namespace

std::unique_ptr<cli::Command> gateway_start_command(GatewayConfig& to) {
  auto command = std::make_unique<cli::Command>(cli::About{.use = "start"});
  command->add_flag(
      gateway_text_flag("listen-addr", to.listen_address, "Address to listen on for clients."));
  command->add_flag(gateway_endpoints_flag(to.endpoints));
  command->add_flag(gateway_text_flag("discovery-srv", to.srv,
                                      "DNS domain whose SRV records list the endpoints."));
  command->add_flag(gateway_text_flag("discovery-srv-name", to.srv_name,
                                      "Suffix of the service name in those SRV records."));
  command->add_flag(gateway_insecure_flag(to.insecure_discovery));
  command->add_flag(gateway_text_flag(
      "trusted-ca-file", to.trusted_ca_file,
      "CA file for verifying, at startup, the endpoints that --discovery-srv finds."));
  command->add_flag(gateway_retry_flag(to.retry_delay));
  return command;
}

std::optional<GatewayConfig> read_gateway_command(const std::vector<std::string>& args) {
  if (args.size() < 2) return std::nullopt;
  if (args[1] == "grpc-proxy") {
    refuse("this server has no grpc-proxy, but etcd's own grpc-proxy works in front of it");
  }
  if (args[1] != "gateway") return std::nullopt;
  const std::string program = program_name(args[0]);
  const auto refuse_words = [&](const std::string& why) {
    refuse(fmt::format("{}; see `{} gateway start --help`", why, program));
  };
  GatewayConfig settings;
  const auto command = gateway_start_command(settings);
  const auto parsed = command->parse({args.begin() + 2, args.end()});
  if (!parsed) {
    const std::string& why = parsed.error().message;
    const std::string similar = cli::suggest_flags(command->unknown_flag(), command->all_flags());
    if (similar.empty()) refuse_words(why);
    refuse(fmt::format("{}. {}", why, trimmed(similar)));
  }
  if (parsed->wants_help || args.size() == 2) throw gateway_help_response(program);
  if (parsed->positionals != cli::Words{"start"}) {
    refuse_words("unknown command " + go_quoted_list(parsed->positionals));
  }
  return settings;
}

}  // namespace quorate::config
