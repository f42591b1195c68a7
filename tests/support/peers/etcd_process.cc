#include "tests/support/peers/etcd_process.h"

#include <chrono>
#include <csignal>
#include <cstdlib>
#include <cstring>
#include <fcntl.h>
#include <fstream>
#include <spawn.h>
#include <sstream>
#include <sys/wait.h>
#include <thread>
#include <unistd.h>

#include "common/ensure.h"
#include "tests/unit/common/temp_dir.h"

namespace quorate::test {

namespace fs = std::filesystem;

namespace {

// This process's environment, in which a server sees eight CPUs (tests/support/cpus.c).
std::vector<std::string> showing_cpus() {
  const auto inherited = [](const char* name) {
    const char* value = std::getenv(name);
    return std::string{name} + '=' + (value == nullptr ? "" : value);
  };
  // AddressSanitizer would insist on being the first library.
  std::vector<std::string> variables{inherited("LD_PRELOAD") + " " CPUS_LIBRARY,
                                     inherited("ASAN_OPTIONS") + ":verify_asan_link_order=0",
                                     "SHOWN_CPUS=8"};
  for (char** each = ::environ; *each != nullptr; ++each) {
    const std::string_view name{*each, std::strcspn(*each, "=")};
    if (name != "LD_PRELOAD" && name != "ASAN_OPTIONS" && name != "SHOWN_CPUS") {
      variables.emplace_back(*each);
    }
  }
  return variables;
}

std::vector<char*> pointers_to(std::vector<std::string>& texts) {
  std::vector<char*> pointers;
  for (std::string& text : texts) pointers.push_back(text.data());
  pointers.push_back(nullptr);
  return pointers;
}

}  // namespace

std::optional<fs::path> peer_program(const std::string& name) {
  const char* peers = std::getenv("QUORATE_PEERS");
  if (peers == nullptr) return std::nullopt;
  for (const char* folder : {"usr/bin", "bin"}) {
    fs::path path = fs::path{peers} / folder / name;
    if (::access(path.c_str(), X_OK) == 0) return path;
  }
  return std::nullopt;
}

struct EtcdProcess::State {
  Options options;
  TempDir dir;
  pid_t pid = -1;

  [[nodiscard]] std::string log_path() const { return (dir.path() / "log").string(); }

  [[nodiscard]] std::vector<std::string> arguments() const {
    const std::string client =
        options.client_scheme + "://127.0.0.1:" + std::to_string(options.client_port);
    const std::string peer = "http://127.0.0.1:" + std::to_string(options.peer_port);
    std::vector<std::string> arguments{
        options.program.empty() ? peer_program("etcd")->string() : options.program.string(),
        "--name=" + options.name,
        "--data-dir=" + (dir.path() / "data").string(),
        "--listen-client-urls=" + client,
        "--advertise-client-urls=" + client,
        "--listen-peer-urls=" + peer,
        "--initial-advertise-peer-urls=" + peer,
        "--initial-cluster=" +
            (options.initial_cluster.empty() ? options.name + "=" + peer : options.initial_cluster),
        "--logger=zap"};
    arguments.insert(arguments.end(), options.more_flags.begin(), options.more_flags.end());
    return arguments;
  }

  void start() {
    ENSURE(pid < 0);
    std::vector<std::string> words = arguments();
    std::vector<std::string> variables = showing_cpus();
    const std::vector<char*> argv = pointers_to(words);
    const std::vector<char*> envp = pointers_to(variables);
    char* const* environment = options.program.empty() ? ::environ : envp.data();
    posix_spawn_file_actions_t actions;
    ENSURE(posix_spawn_file_actions_init(&actions) == 0);
    const std::string log = log_path();
    posix_spawn_file_actions_addopen(&actions, 0, "/dev/null", O_RDONLY, 0);
    posix_spawn_file_actions_addopen(&actions, 1, log.c_str(), O_WRONLY | O_CREAT | O_APPEND, 0600);
    posix_spawn_file_actions_adddup2(&actions, 1, 2);
    ENSURE(::posix_spawn(&pid, argv[0], &actions, nullptr, argv.data(), environment) == 0);
    posix_spawn_file_actions_destroy(&actions);
  }

  void kill() {
    if (pid < 0) return;
    ::kill(pid, SIGKILL);
    int status = 0;
    ::waitpid(pid, &status, 0);
    pid = -1;
  }
};

EtcdProcess::EtcdProcess() : EtcdProcess{Options{}} {}

EtcdProcess::EtcdProcess(const Options& options) : state_{std::make_unique<State>()} {
  state_->options = options;
  state_->start();
}

EtcdProcess::~EtcdProcess() {
  if (state_ != nullptr) state_->kill();
}

EtcdProcess::EtcdProcess(EtcdProcess&&) noexcept = default;

EtcdProcess& EtcdProcess::operator=(EtcdProcess&& other) noexcept {
  if (this != &other) {
    if (state_ != nullptr) state_->kill();
    state_ = std::move(other.state_);
  }
  return *this;
}

std::string EtcdProcess::endpoint() const {
  return "127.0.0.1:" + std::to_string(state_->options.client_port);
}

std::string EtcdProcess::log() const {
  std::ostringstream text;
  text << std::ifstream{state_->log_path()}.rdbuf();
  return text.str();
}

bool EtcdProcess::prints(std::string_view text) const {
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds{60};
  while (log().find(text) == std::string::npos) {
    if (std::chrono::steady_clock::now() > deadline) return false;
    std::this_thread::sleep_for(std::chrono::milliseconds{10});
  }
  return true;
}

void EtcdProcess::kill() {
  state_->kill();
}

void EtcdProcess::start() {
  state_->start();
}

void EtcdProcess::pause() {
  ::kill(state_->pid, SIGSTOP);
}

void EtcdProcess::resume() {
  ::kill(state_->pid, SIGCONT);
}

}  // namespace quorate::test
