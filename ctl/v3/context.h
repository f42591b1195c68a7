// What a command runs with that talks to a cluster: the flags, and how to reach it.
#pragma once

#include <iosfwd>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/sys/event_loop.h"
#include "ctl/shell/command.h"
#include "ctl/shell/invocation.h"
#include "ctl/v3/client/client.h"
#include "ctl/v3/client/error_text.h"
#include "ctl/v3/global_flags.h"
#include "ctl/v3/output/printer.h"

namespace quorate::ctl::v3 {

// Whether a call ends when --command-timeout has passed; some of etcdctl's never end by themselves.
enum class TimeLimit : std::uint8_t { command_timeout, none };

class Context {
 public:
  // All outlive the context.
  Context(Invocation& invocation, GlobalFlags& flags, Command& command)
      : invocation_{invocation}, flags_{flags}, command_{command} {}

  std::ostream& out() { return invocation_.out; }
  std::ostream& err() { return invocation_.err; }
  Input& input() { return invocation_.input; }
  EventLoop& loop() { return loop_; }
  [[nodiscard]] Invocation& invocation() { return invocation_; }
  [[nodiscard]] const GlobalFlags& flags() const { return flags_; }

  // Settles how to reach the cluster and how to print: takes the environment in, looks up members
  // in DNS, asks for a missing password. The same answer each time.
  Outcome<ClientConfig> client_config();
  Outcome<std::unique_ptr<Client>> connect();
  // To one endpoint only, whatever --endpoints says.
  Outcome<std::unique_ptr<Client>> connect_to(const std::string& endpoint);
  // Connects, asks once and returns the answer; any error ends the command with status 1.
  template <class Response, class Request>
  Outcome<Response> ask(std::string_view method, const Request& request,
                        TimeLimit limit = TimeLimit::command_timeout) {
    if (const auto config = client_config(); !config) return config.error();  // may ask a person
    const Deadline until = limit == TimeLimit::none ? std::nullopt : deadline();
    const auto client = connect();
    if (!client) return client.error();
    auto response = (*client)->template call<Response>(method, request, until);
    if (!response) return Failure{kExitError, error_text(response.error())};
    return std::move(*response);
  }
  // Requires: client_config() succeeded.
  Printer& printer() { return *printer_; }

  // When a command that begins now has taken too long.
  [[nodiscard]] Deadline deadline() const;
  // True when the time a command may take was asked for, not just assumed.
  [[nodiscard]] bool has_deadline_flag() const;

 private:
  Outcome<> settle();
  Outcome<std::vector<std::string>> endpoints();
  Outcome<dial::TlsSettings> tls_settings() const;
  std::optional<Credentials> credentials();
  void show_settings();

  Invocation& invocation_;
  GlobalFlags& flags_;
  Command& command_;
  EventLoop loop_;
  std::optional<ClientConfig> config_;
  std::unique_ptr<Printer> printer_;
};

// "name:password" taken apart at the first colon; asks for the password if there is none and
// `password` is empty. A given password makes all of `user` the name. `prompt` as "Password: ".
Credentials split_user(const std::string& user, const std::string& password,
                       const std::string& prompt, Invocation& invocation);

}  // namespace quorate::ctl::v3
