#include "server/wiring/process.h"

#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <fcntl.h>
#include <filesystem>
#include <span>
#include <stdexcept>
#include <string>
#include <sys/auxv.h>
#include <unistd.h>

#include "common/stop_process.h"
#include "common/sys/process_title.h"
#include "common/text/go_text.h"
#include "common/text/hidden_passwords.h"
#include "server/config/flags/help.h"
#include "server/config/flags/secrets.h"
#include "server/datadir/directory_lock.h"

namespace quorate {
namespace {

// Global, so that the signal handler and ENSURE can reach it. Set once, before the server starts.
const config::Loaded* running = nullptr;

bool is_hangup_a_notice = false;  // global, as the handlers of signals are

void say_last_in_log(std::string_view message) {
  say_fatal(*running, message);
}

// Waits in the thread that crashed while the log's threads write their queued lines. The handler
// stays in place meanwhile, because a failed disk makes several threads abort at once.
void finish_log(int signal) {
  running->sink->finish();
  datadir::ExclusiveLock::remove_before_exit();
  std::signal(signal, SIG_DFL);
  ::raise(signal);  // delivered when this handler returns, with the default action
}

void exit_at_once(int signal) {
  datadir::ExclusiveLock::remove_before_exit();
  if (::getpid() == 1) ::_exit(0);
  std::signal(signal, SIG_DFL);
  ::raise(signal);
}

}  // namespace

void open_standard_files() {
  for (const int file : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO}) {
    // open() returns the lowest number that is free: this one, because those below are taken.
    if (::fcntl(file, F_GETFD) < 0 && ::open("/dev/null", O_RDWR) < 0) ::open("/", O_PATH);
  }
}

void follow_program_name(int& argc, char**& argv) {
  if (argc < 2 || argv[1][0] == '-') return;  // --data-dir=/var/lib/etcd is not a program
  const std::string name = config::program_name(argv[1]);
  if (name == "etcd" || name == "quorate") {
    // No exec: on a machine with etcd, that would start etcd.
    --argc;
    ++argv;
    return;
  }
  const bool is_ours =
      name == "etcdctl" || name == "etcdutl" || name == "quoratectl" || name == "quorate-wal-dump";
  // etcd's image has no entry point, so its command may be any program, such as `sh -c`.
  if (!is_ours && std::getenv("QUORATE_IMAGE_DATA_DIR") == nullptr) return;
  ::execvp(argv[1], argv + 1);
  if (!is_ours && errno == ENOENT) return;  // `gateway`, or a mistake that the flags' parser names
  const std::string why = go_errno(errno);
  print_reason("cannot run " + go_quoted(argv[1]) + ": " + why);
  ::_exit(config::kExitRefused);
}

void hide_passwords(int argc, char** argv) {
  if (argc < 2) return;
  const std::span<char*> arguments{argv + 1, argv + argc};
  static std::vector<std::string> intact(arguments.begin(), arguments.end());  // for start_again()
  overwrite_arguments(arguments, config::loggable(intact));
  for (std::size_t i = 0; i < intact.size(); ++i) arguments[i] = intact[i].data();
}

void ignore_notices() {
  for (const int signal : {SIGPIPE, SIGUSR1, SIGUSR2, SIGXCPU, SIGXFSZ, SIGIO, SIGPWR}) {
    std::signal(signal, SIG_IGN);
  }
  if (is_hangup_a_notice) std::signal(SIGHUP, SIG_IGN);
}

void choose_meaning_of_hangup(const config::LogConfig& log) {
  is_hangup_a_notice = !log.audit_output.empty() || log.has_file();
  ignore_notices();
}

std::vector<int> heeded_notices() {
  if (is_hangup_a_notice) return {SIGUSR1, SIGHUP};
  return {SIGUSR1};
}

std::vector<int> requests_to_end() {
  struct sigaction hangup {};
  ::sigaction(SIGHUP, nullptr, &hangup);
  if (is_hangup_a_notice || hangup.sa_handler == SIG_IGN) return {SIGTERM, SIGINT};
  return {SIGTERM, SIGINT, SIGHUP};
}

void end_at_once_on_request() {
  for (const int signal : requests_to_end()) std::signal(signal, &exit_at_once);
}

// The process gets its name from the path, so prefer the one by which it was started. But after an
// upgrade of the package, only /proc still has the program that runs.
void start_again(const config::Loaded& loaded, char** argv) {
  constexpr const char* kRunning = "/proc/self/exe";
  const auto* const started_as = reinterpret_cast<const char*>(::getauxval(AT_EXECFN));
  std::error_code ignored;
  const bool is_same =
      started_as != nullptr && std::filesystem::equivalent(started_as, kRunning, ignored);
  loaded.log.info("restarting");
  loaded.sink->finish();
  if (!is_same) ::execv(kRunning, argv);
  if (started_as != nullptr) ::execv(started_as, argv);
  throw std::runtime_error{"cannot restart: " + go_errno(errno) +
                           ". Start this member with the same flags"};
}

void report_fatal_to_log(const config::Loaded& loaded) {
  running = &loaded;
  set_last_speaker(&say_last_in_log);
  struct sigaction action {};
  action.sa_handler = &finish_log;
  for (const int signal : {SIGABRT, SIGSEGV, SIGBUS, SIGFPE, SIGILL}) {
    struct sigaction present {};
    ::sigaction(signal, nullptr, &present);
    // Sanitizers have handlers of their own.
    if (present.sa_handler == SIG_DFL) ::sigaction(signal, &action, nullptr);
  }
}

void print_reason(std::string_view why) {
  print_error(std::string{program_invocation_short_name} + ": " + without_url_passwords(why));
}

void say_fatal(const config::Loaded& loaded, std::string_view why) {
  loaded.log.fatal(std::string{why});
  for (const auto& output : loaded.config.log.outputs) {
    if (output == "default" || output == "stderr") return;
  }
  print_reason(why);
}

}  // namespace quorate
