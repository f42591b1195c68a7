// quorate: the server's process.
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <exception>
#include <memory>
#include <stdexcept>
#include <string>
#include <unistd.h>

#include "common/clock.h"
#include "common/parse_message.h"
#include "common/sys/heap.h"
#include "common/sys/resolved_url.h"
#include "common/sys/resources.h"
#include "common/sys/service_lookup.h"
#include "common/text/hidden_passwords.h"
#include "server/bootstrap/probe/scale_check.h"
#include "server/bootstrap/repair/repair.h"
#include "server/bootstrap/start.h"
#include "server/config/config_error.h"
#include "server/config/flags/gateway_command.h"
#include "server/config/load/load.h"
#include "server/config/machine.h"
#include "server/datadir/open/data_dir.h"
#include "server/runtime/container.h"
#include "server/runtime/part_settings.h"
#include "server/runtime/peers.h"
#include "server/tcp_gateway/gateway.h"
#include "server/wiring/notify.h"
#include "server/wiring/process.h"
#include "server/wiring/server.h"
#include "server/wiring/tasks/cluster_watch.h"

namespace {

quorate::config::Surroundings surroundings(int argc, char** argv) {
  quorate::config::Surroundings out;
  out.args.assign(argv, argv + argc);
  out.has_program_word = argv[0] != program_invocation_name;
  for (char** each = environ; *each != nullptr; ++each) out.environment.emplace_back(*each);
  out.file_descriptors_max = quorate::config::raise_file_descriptors_max();
  out.resources = quorate::usable_resources();
  out.host_name = quorate::config::host_name();
  out.default_host = quorate::config::default_host;
  out.has_data = [](const quorate::config::MemberConfig& member) {
    return quorate::datadir::has_data(quorate::data_layout(member));
  };
  out.container = quorate::this_container();
  out.resolve = quorate::resolved;
  out.look_up_service = quorate::look_up_service;
  return out;
}

// Requires: the server is destroyed.
[[noreturn]] void repair_and_restart(const quorate::config::Loaded& loaded,
                                     const quorate::datadir::CorruptionError& corruption,
                                     char** argv) {
  const quorate::config::Config& config = loaded.config;
  if (!config.checks.auto_repair) {
    throw std::runtime_error{corruption.what() + std::string{quorate::repair::kFlagAdvice}};
  }
  quorate::ignore_notices();  // the loop has put the default actions back
  quorate::end_at_once_on_request();
  const quorate::StartExtension extension;
  quorate::repair::give_up_data({config, quorate::data_layout(config.member),
                                 quorate::peer_client_options(config), loaded.log},
                                corruption);
  quorate::start_again(loaded, argv);
}

// A repair discards the files, so one reading of them is not enough.
std::unique_ptr<quorate::Server> open_server(const quorate::config::Loaded& loaded,
                                             const quorate::Clock& clock) {
  const auto open = [&] { return std::make_unique<quorate::Server>(loaded, clock); };
  try {
    return open();
  } catch (const quorate::datadir::CorruptionError& corruption) {
    if (!loaded.config.checks.auto_repair) throw;
    loaded.log.warn("reopening the data directory", {{"finding", corruption.finding()}});
  }
  return open();
}

int run_server(const quorate::config::Loaded& loaded, const quorate::Clock& clock, char** argv) {
  quorate::say_budgets(loaded.config, loaded.log);
  quorate::repair::finish_moving(loaded.config, quorate::data_layout(loaded.config.member),
                                 loaded.log);
  try {
    return open_server(loaded, clock)->run();
  } catch (const quorate::datadir::CorruptionError& corruption) {
    repair_and_restart(loaded, corruption, argv);
  } catch (const quorate::bootstrap::Removed&) {
    quorate::log_removal(loaded.log);
    return 0;
  }
}

int serve(const quorate::config::Loaded& loaded, const quorate::Clock& clock, char** argv) {
  int signal = 0;
  quorate::report_fatal_to_log(loaded);
  quorate::choose_meaning_of_hangup(loaded.config.log);
  try {
    signal = run_server(loaded, clock, argv);
  } catch (const std::exception& error) {
    quorate::say_fatal(loaded, error.what());
    return quorate::config::kExitRefused;
  }
  // Raise the signal again, so that the exit status shows it. Process 1 of a container just exits.
  if (::getpid() == 1) return 0;
  loaded.sink->finish();
  std::signal(signal, SIG_DFL);
  std::raise(signal);
  return 0;
}

int serve_as_gateway(const quorate::config::GatewayConfig& settings, const quorate::Clock& clock) {
  quorate::config::raise_file_descriptors_max();
  const quorate::Log log{quorate::make_log_sink({}, clock).value(), quorate::LogLevel::info};
  quorate::tcp_gateway::run(settings, log, quorate::notify_ready);
  return 0;
}

int report(const quorate::config::ConfigError& error) {
  // Standard error comes first, because it has the usage of --help.
  std::fputs(quorate::without_url_passwords(error.err).c_str(), stderr);
  std::fputs(error.out.c_str(), stdout);
  if (!error.is_reported()) quorate::print_reason(error.what());
  return error.exit_code;
}

}  // namespace

int main(int argc, char** argv) {
  quorate::open_standard_files();
  quorate::follow_program_name(argc, argv);
  quorate::hide_passwords(argc, argv);
  quorate::ignore_notices();
  quorate::end_at_once_on_request();
  quorate::print_no_parse_errors();
  quorate::start_heap_thread();
  static const quorate::SystemClock clock;  // a thread of the log can outlive main()
  try {
    quorate::bootstrap::check_scale_if_asked();
    if (const auto gateway = quorate::config::read_gateway_command({argv, argv + argc})) {
      return serve_as_gateway(*gateway, clock);
    }
    // Static too: a crash handler may use the log until the process is gone.
    static const auto loaded = quorate::config::load(surroundings(argc, argv), clock);
    return serve(loaded, clock, argv);
  } catch (const quorate::config::ConfigError& error) {
    return report(error);
  } catch (const std::exception& error) {
    quorate::print_reason(error.what());
    return quorate::config::kExitRefused;
  }
}
