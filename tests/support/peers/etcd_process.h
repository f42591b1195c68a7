// A real etcd for tests to speak with. QUORATE_PEERS names a directory with usr/bin/etcd or
// bin/etcd in it; without it (or on a machine where it does not run) such tests say so and skip.
#pragma once

#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "tests/support/peers/port.h"

namespace quorate::test {

// The path of one of etcd's programs ("etcd", "etcdctl") under QUORATE_PEERS, if it exists.
[[nodiscard]] std::optional<std::filesystem::path> peer_program(const std::string& name);

class EtcdProcess {
 public:
  struct Options {
    std::filesystem::path program;  // any server with etcd's flags; empty: the real etcd
    std::string name = "default";
    int client_port = free_port();
    int peer_port = free_port();
    std::string client_scheme = "http";
    std::string initial_cluster;          // empty: a cluster of one
    std::vector<std::string> more_flags;  // as on the command line
  };

  // Requires: peer_program("etcd").
  EtcdProcess();
  explicit EtcdProcess(const Options& options);
  ~EtcdProcess();  // kills the process
  EtcdProcess(EtcdProcess&&) noexcept;
  EtcdProcess& operator=(EtcdProcess&&) noexcept;

  [[nodiscard]] std::string endpoint() const;  // "127.0.0.1:PORT", no scheme
  [[nodiscard]] std::string log() const;       // the server's output, for failed tests
  // Waits up to a minute for `text` in the log. A log line appears shortly after its event.
  [[nodiscard]] bool prints(std::string_view text) const;
  void kill();   // waits for the exit; the data stays
  void start();  // again, after kill()
  void pause();  // the server stops responding, but keeps its connections
  void resume();

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace quorate::test
