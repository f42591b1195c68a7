#include <algorithm>
#include <ostream>

#include <fmt/format.h>

#include "common/text/go_text.h"
#include "ctl/shell/io/stop_signals.h"
#include "ctl/shell/text/typed_seconds.h"
#include "ctl/v3/client/place.h"
#include "ctl/v3/commands/commands.h"
#include "ctl/v3/commands/locked_command.h"
#include "ctl/v3/context.h"

namespace quorate::ctl::v3 {
namespace {

constexpr const char* kLockDescription =
    R"(Acquires the lock and holds it until interrupted. If a command is given, holds the lock
while the command runs and exits with the command's status. Put -- before a command that has
flags of its own.

The command receives the lock's key in ETCD_LOCK_KEY, and the revision at which the lock was
acquired in ETCD_LOCK_REV. Without --stdin, the command's input is empty, and `lock` warns if it
was given input. `</dev/null` avoids that warning. The command inherits file descriptors and
ignored signals, such as the SIGHUP that nohup ignores.

A holder that crashes or is disconnected loses the lock after --ttl seconds. Before that, `lock`
terminates the command and all its descendants, unless --terminate=false is set.

Exits with 75 if --no-wait or --wait gives up, and with 76 if the lock may have been lost while
the command ran.

A lock only prevents overlaps: if cron starts a short job on three machines, it runs three times.
To run it once in a period, use `put --if-absent --ttl`, as in the last example.

Unless --terminate=false is set:
- A job survives an outage of up to half the TTL, which is 15 seconds by default. If packets are
  dropped and the TTL is below 30 seconds, TCP's retransmission delays can halve that time.
- A second process, lock-supervisor, terminates the command in time even if quoratectl is
  suspended, and even under su, runuser or setsid. If quoratectl is killed, the supervisor sends
  SIGTERM at once. If both are killed, only the command's first process dies, or with --terminate
  its process group.
- If the key is deleted or the lease revoked, SIGKILL follows SIGTERM within a second.

By default, and with --terminate=false:
- The command shares the terminal and the process group of `lock`.
- If `lock` is the session leader, as under `ssh -t`, it forwards SIGHUP to the command.
- `lock` warns of processes that outlive the command, unless they have closed their inherited
  file descriptors.

With --terminate:
- The command runs in a session of its own, so it cannot prompt on the terminal.
- SIGINT, SIGTERM, SIGHUP, SIGQUIT and SIGALRM are forwarded to the command's process group, and
  SIGUSR1 and SIGUSR2 to the command. The command does not inherit an ignored SIGINT or SIGTERM.
- Processes that outlive the command are terminated. But if they are all daemons, they keep
  running. A daemon is a process that has started its own session (setsid), or that runs in such
  a session and has closed its inherited file descriptors.)";

constexpr std::int64_t kLockTtlSeconds = 10;  // as in etcdctl
// A command is terminated if the lease is not renewed, and must outlast a server's restart.
constexpr std::int64_t kTerminatingTtlSeconds = 30;

class Lock final : public ClientCommand {
 public:
  Lock();
  Outcome<> run(Context& context, const std::vector<std::string>& args) override;

 private:
  [[nodiscard]] Terminate termination() const;
  Outcome<> run_command(Context& context, Client& client, Place& place,
                        const std::vector<std::string>& args) const;

  std::int64_t ttl_seconds_ = kLockTtlSeconds;
  FlagSet in_seconds_;  // parses the number as any other flag does
  std::optional<std::chrono::nanoseconds> wait_;
  bool does_not_wait_ = false;
  bool terminates_ = false;
  bool passes_input_ = false;
};

Lock::Lock()
    : ClientCommand{
          {.use = "lock <lockname> [exec-command arg1 arg2 ...]",
           .summary = "Hold a distributed lock",
           .description = kLockDescription,
           .examples =
               "  quoratectl lock deploy ./deploy.sh\n"
               "  quoratectl lock deploy -- sh -c 'echo I have $ETCD_LOCK_KEY'\n"
               "  quoratectl lock deploy               # prints the key when it has the lock\n"
               "  zcat dump.gz | quoratectl lock --stdin load psql\n"
               "  quoratectl lock --wait 5m deploy ./deploy.sh\n"
               "  quoratectl lock --no-wait --terminate --ttl 60 backup ./backup.sh\n"
               "  # For cron, once a day on one of several machines; 9 means that another one was "
               "first:\n"
               "  e=$(quoratectl put ran/job/$(date -I) 1 --if-absent --ttl 2d 2>&1); "
               "case $? in 0) ./job;; 9) ;; *) echo \"$e\";; esac",
           .group = Group::concurrency}} {
  in_seconds_.add("ttl", ttl_seconds_, "");
  add_flag(
      {.name = "ttl",
       .type = "seconds",
       .help = "time until a crashed or disconnected holder loses the lock: 10, 90s or 1h "
               "(default: 30 with a command, 10 without one or with --terminate=false)",
       .set =
           [this](std::string_view text) { return in_seconds_.find("ttl")->set(as_seconds(text)); },
       .text = [this] { return std::to_string(ttl_seconds_); }});
  flags().add("wait", wait_, "give up if the lock is not free within this time: 30, 0.5 or 5m");
  flags().add("no-wait", does_not_wait_, "give up at once if the lock is not free");
  flags().add("stdin", passes_input_, "pass standard input on to the command");
  flags().add("terminate", terminates_,
              "also forward signals, and terminate processes that outlive the command; with "
              "=false, the command keeps running even if the lock is lost");
}

Terminate Lock::termination() const {
  if (terminates_) return Terminate::always;
  return find_flag("--terminate")->was_given ? Terminate::never : Terminate::on_loss;
}

// Waits for the lock until `until`, or until `is_stopped`, which interrupts the client afterwards.
Outcome<> wait_for_lock(Client& client, Place& place, const std::string& name, Deadline until,
                        const std::function<bool()>& is_stopped, std::ostream& err) {
  Timer alarm{client.loop()};
  bool is_late = false;
  if (until) alarm.set(*until, [&] { is_late = true; });
  client.interrupt_when([&] { return is_late || is_stopped(); });
  const bool has_time = !until || std::chrono::steady_clock::now() < *until;
  Outcome<> done = place.wait(has_time ? &err : nullptr);
  client.interrupt_when(is_stopped);
  if (done || !is_late || is_stopped()) return done;
  if (const std::string key = place.foreign_key_text(); !key.empty()) {
    return Failure{kExitLockBusy, fmt::format("lock {} is blocked by {}", go_quoted(name), key)};
  }
  return Failure{kExitLockBusy, fmt::format("lock {} is held by another client", go_quoted(name))};
}

Outcome<> Lock::run_command(Context& context, Client& client, Place& place,
                            const std::vector<std::string>& args) const {
  client.interrupt_when(nullptr);
  auto variables = context.invocation().variables;
  set_variable(variables, "ETCD_LOCK_KEY", place.key());
  set_variable(variables, "ETCD_LOCK_REV", std::to_string(place.revision()));
  LockedCommand command{
      context,
      place,
      {.name = "lock " + go_quoted(args[0]),
       .variables = std::move(variables),
       .input = passes_input_ ? ChildInput::inherited : ChildInput::empty,
       .other_remedy = " With --terminate=false, it keeps running without the lock."}};
  const std::vector<std::string> words{args.begin() + 1, args.end()};
  return command.finish(command.run(words, termination()));
}

Outcome<> Lock::run(Context& context, const std::vector<std::string>& args) {
  if (args.empty()) {
    return wrong_args();
  }
  const bool has_command = args.size() > 1;
  if (terminates_ && !has_command) return bad_args("--terminate needs a command");
  if (passes_input_ && !has_command) return bad_args("--stdin needs a command");
  if (does_not_wait_ && wait_) return bad_args("choose one of --no-wait and --wait");
  if (does_not_wait_) wait_.emplace(0);
  const auto client = context.connect();
  if (!client) {
    Failure failure = client.error();
    // flock takes the time to wait after -w.
    if (parse_wait(context.flags().output.write_out))
      failure.after += "For a timeout, use --wait.\n";
    return failure;
  }
  const Deadline until = wait_ ? Deadline{std::chrono::steady_clock::now() + *wait_} : std::nullopt;
  // A short wait must not cut off the calls that take a free lock.
  const auto call_deadline = [&] { return until ? std::max(until, context.deadline()) : until; };
  const bool may_terminate = has_command && termination() != Terminate::never;
  if (may_terminate && !find_flag("--ttl")->was_given) ttl_seconds_ = kTerminatingTtlSeconds;
  const auto session = Session::begin(**client, ttl_seconds_, call_deadline(),
                                      may_terminate ? Renewals::frequent : Renewals::usual);
  if (!session) return Failure{kExitError, error_text(session.error())};
  const StopSignals signals{context.loop()};
  Place place{**client, **session, args[0]};
  const auto is_stopped = [&] { return signals.has_come() || place.has_failed(); };
  (*client)->interrupt_when(is_stopped);
  const Outcome<> entered = place.enter("", call_deadline());
  Outcome<> done =
      entered ? wait_for_lock(**client, place, args[0], until, is_stopped, context.err()) : entered;
  const auto print = [&](const pb::RangeResponse& key) {
    auto printed = context.printer().get(key);
    context.out().flush();
    return printed;
  };
  if (done) done = has_command ? place.await_renewal() : place.hold(print);
  if (done && has_command) {
    if (!terminates_) signals.ignore_again();  // --terminate stops the command with these signals
    return run_command(context, **client, place, args);
  }
  (*client)->interrupt_when(nullptr);
  if (!entered || place.has_failed()) return done;
  const auto left = place.leave(context.deadline());
  // The lock counts as busy only if the cluster still responds.
  return !left && (done || done.error().status == kExitLockBusy) ? left.error() : done;
}

}  // namespace

std::unique_ptr<Command> make_lock() {
  return std::make_unique<Lock>();
}

}  // namespace quorate::ctl::v3
