#include "ctl/keys/kept_put.h"

#include <fmt/format.h>

#include "common/text/go_text.h"
#include "ctl/shell/io/stop_signals.h"
#include "ctl/v3/commands/locked_command.h"

namespace quorate::ctl::keys {
namespace {

bool may_be_lost(const Registration& registration) {
  return registration.is_gone() || BootClock::now() >= registration.expiry();
}

Failure loss_of(const Registration& registration, const std::string& name) {
  if (registration.is_gone()) return {v3::kExitLockLost, name + " was lost"};
  return {v3::kExitLockLost, fmt::format("{} may be lost ({})", name, registration.failure_text())};
}

// As under `lock --terminate`, the command gets our signals, and nothing of it outlives the key.
Outcome<> run_registered(v3::Context& context, Registration& registration, const std::string& name,
                         const std::vector<std::string>& words) {
  v3::LockedCommand command{context,
                            registration,
                            {.name = name,
                             .variables = context.invocation().variables,
                             .input = ChildInput::inherited,
                             .other_remedy = "",
                             .hangup = Hangup::reloads}};
  const ChildEnd end = command.run(words, v3::Terminate::always);
  if (auto released = command.release(end); !released) return released;
  // A service manager takes death by its own signal for a clean stop, but not the status 255.
  if (command.has_obeyed_signal()) end_by(end.signal);
  if (!end.error.empty()) return Failure{end.status, end.error};
  return command.stop_signal() != 0 ? Outcome<>{} : command.check_background_work();
}

}  // namespace

Outcome<> put_and_keep(v3::Context& context, const KeptPut& put, const Condition& condition,
                       FunctionRef<Outcome<>(const pb::PutResponse&)> show) {
  // A command that cannot start must not replace the key, and then delete it.
  if (!put.command.empty()) {
    if (const int error =
            foreseen_start_error(put.command[0], context.invocation().variable("PATH"));
        error != 0) {
      const ChildEnd end = not_started(put.command[0], error);
      return Failure{end.status, end.error};
    }
  }
  const auto client = context.connect();
  if (!client) return client.error();
  const StopSignals stop{context.loop()};
  int signal = 0;
  const SignalWatch signals{context.loop(), fatal_signals(), [&signal](int number) {
                              if (number != SIGPIPE) signal = number;
                            }};
  const auto is_stopped = [&signal] { return signal != 0; };
  const std::string name = "the key " + go_quoted(put.request.key());
  Registration registration{context, **client, put.request, put.ttl_seconds, condition};
  (*client)->interrupt_when(is_stopped);
  const auto response = registration.enter();
  if (!response) return response.error();
  // The put may have used up much of the TTL.
  registration.run_until([&] {
    return is_stopped() || may_be_lost(registration) ||
           BootClock::now() < registration.expiry() - registration.ttl() / 2;
  });
  if (may_be_lost(registration)) return loss_of(registration, name);
  if (auto printed = show(*response); !printed) return printed;
  if (put.command.empty()) {
    registration.run_until([&] { return is_stopped() || may_be_lost(registration); });
    if (is_stopped()) return {};
    return loss_of(registration, name);
  }
  if (is_stopped()) return Failure{kExitError, "a signal came before the command had started"};
  return run_registered(context, registration, name, put.command);
}

}  // namespace quorate::ctl::keys
