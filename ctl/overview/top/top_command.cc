#include <algorithm>
#include <ctime>
#include <ostream>
#include <set>

#include <fmt/format.h>

#include "ctl/overview/commands.h"
#include "ctl/overview/json.h"
#include "ctl/overview/metrics_page.h"
#include "ctl/overview/output.h"
#include "ctl/overview/top/quit_key.h"
#include "ctl/overview/top/top_text.h"
#include "ctl/shell/io/stop_signals.h"
#include "ctl/v3/client/http_get.h"
#include "ctl/v3/client_command.h"
#include "ctl/v3/commands/endpoint_list.h"
#include "ctl/v3/context.h"
#include "proto/inspect.pb.h"

namespace quorate::ctl::overview {
namespace {

using Steady = std::chrono::steady_clock;

constexpr std::chrono::milliseconds kIntervalMin{100};
constexpr std::chrono::milliseconds kKeyInterval{50};
// A member counts prefixes and clients only for half a minute after it was asked.
constexpr std::chrono::seconds kReminderInterval{20};
constexpr std::size_t kPipeLines = 40;  // of a sample

// Reads the counters of one endpoint, again and again.
class Meter {
 public:
  Meter(v3::Context& context, const std::string& endpoint)
      : loop_{context.loop()},
        config_{context.client_config()->for_member(endpoint)},
        timeout_{context.has_deadline_flag() ? context.flags().command_timeout
                                             : std::chrono::seconds{2}} {}

  // Adds the requests since the last reading, unless `seen` has this member already.
  void read_into(Load& load, std::set<std::string>& seen) {
    const std::string& endpoint = config_.endpoints[0];
    auto now = read();
    if (!now) {
      load.failures[endpoint] = now.error().message;
      client_.reset();  // a new client connects without a delay
      last_.reset();
      return;
    }
    if (seen.insert(member_).second) {
      if (last_ && load.add(*last_, *now)) {
        load.endpoints.push_back(endpoint);
        load.has_etcd = load.has_etcd || is_etcd_;
      } else {
        load.failures[endpoint] = "it is reachable again; its metrics follow";
      }
    }
    last_ = std::move(*now);
  }

  void remind() {
    if (responds() && !is_etcd_) (void)read();
  }

  [[nodiscard]] bool responds() const { return last_.has_value(); }

 private:
  Result<quoratepb::ActivityResponse> read() {
    if (client_ == nullptr) {
      auto client = v3::Client::make_quiet(loop_, config_);
      if (!client) return Error{Code::unavailable, client.error().text};
      client_ = std::move(*client);
      is_etcd_ = false;
    }
    if (is_etcd_) return read_metrics();
    auto activity = client_->call(rpc::kActivity, {}, Steady::now() + timeout_);
    if (activity) {
      member_ = fmt::format("{:x}", activity->header().member_id());
      return activity;
    }
    is_etcd_ = activity.error().code == Code::unimplemented;
    if (is_etcd_) return read_metrics();
    return Error{activity.error().code, v3::reason_of(activity.error())};
  }

  Result<quoratepb::ActivityResponse> read_metrics() {
    const auto page = v3::http_get(loop_, config_, config_.endpoints[0], "/metrics", timeout_);
    if (!page) return Error{page.error().code, "/metrics: " + page.error().message};
    const auto ids = metrics_named(*page, "etcd_server_id");
    member_ = ids.empty() ? config_.endpoints[0] : ids[0].label("server_id");
    return activity_in(*page,
                       std::chrono::duration<double>{Steady::now().time_since_epoch()}.count());
  }

  EventLoop& loop_;
  v3::ClientConfig config_;
  std::chrono::nanoseconds timeout_;
  std::unique_ptr<v3::Client> client_;
  bool is_etcd_ = false;
  std::string member_;  // its id
  std::optional<quoratepb::ActivityResponse> last_;
};

Load read_all_meters(std::vector<Meter>& meters) {
  Load load;
  std::set<std::string> seen;
  for (Meter& meter : meters) meter.read_into(load, seen);
  load.time = std::time(nullptr);
  return load;
}

std::string time_of_day(std::time_t time) {
  std::tm parts{};
  ::localtime_r(&time, &parts);
  return fmt::format("{:02}:{:02}:{:02}", parts.tm_hour, parts.tm_min, parts.tm_sec);
}

std::string sample_text(const Load& load, const Output& output) {
  if (output.is_json) return load_json(load);
  const Style& style = output.style;
  const std::size_t height = style.is_terminal ? terminal_lines() - 1 : kPipeLines;
  std::string text;
  for (const std::string& line : top_lines(load, time_of_day(load.time), height, style)) {
    text += (style.is_terminal ? "\x1b[K" : "") + line + '\n';
  }
  // Writes over the last sample from the top, without wrapping, and erases the rest. Nothing
  // flickers, and the terminal is in its usual modes between two samples.
  return style.is_terminal ? "\x1b[H\x1b[?7l" + text + "\x1b[?7h\x1b[J" : text + '\n';
}

class TopCommand final : public v3::ClientCommand {
 public:
  TopCommand()
      : ClientCommand{
            {.use = "top",
             .summary = "Show requests, latency and the busiest prefixes and clients, live",
             .description =
                 "Shows the requests that the endpoints serve, their latency, and the busiest\n"
                 "prefixes and clients. For a client, it counts all calls of v3 and v2, the bytes\n"
                 "read and written, and the open watches and connections. On a terminal it "
                 "redraws\n"
                 "the screen until you press q. To a pipe, it prints one sample after another.",
             .examples = "  quoratectl top\n"
                         "  quoratectl top --cluster --interval=5s\n"
                         "  quoratectl top -n 1 -w json",
             .group = Group::maintenance}} {
    flags().add("cluster", is_cluster_, "add up all members of the cluster, not only --endpoints");
    flags().add("interval", interval_, "time from one sample to the next");
    flags().add("samples,n", samples_, "exit after this many samples (0: never)");
  }

  Outcome<> run(v3::Context& context, const std::vector<std::string>& args) override;

 private:
  Outcome<> show(v3::Context& context, std::vector<Meter>& meters, const Output& output) const;

  bool is_cluster_ = false;
  std::chrono::nanoseconds interval_ = std::chrono::seconds{1};
  std::uint64_t samples_ = 0;
};

Outcome<> TopCommand::run(v3::Context& context, const std::vector<std::string>& args) {
  if (!args.empty()) return bad_args("top takes no arguments; name servers with --endpoints");
  if (interval_ < kIntervalMin || interval_ > std::chrono::hours{24}) {
    return bad_args("--interval must be between 100ms and 24h");
  }
  const auto output = output_of(context);
  if (!output) return output.error();
  const auto endpoints = is_cluster_ ? v3::endpoints_of(context, v3::Scope::cluster)
                                     : context.client_config()->endpoints;
  if (!endpoints) return endpoints.error();
  std::vector<Meter> meters;
  for (const std::string& endpoint : *endpoints) meters.emplace_back(context, endpoint);
  const Load first = read_all_meters(meters);
  if (std::ranges::any_of(meters, &Meter::responds)) return show(context, meters, *output);
  Failure failure{kExitError, "no endpoint reports request metrics; check --endpoints and --user"};
  for (const auto& [endpoint, error] : first.failures) {
    failure.after += shown(endpoint + ": " + error) + '\n';
  }
  return failure;
}

Outcome<> TopCommand::show(v3::Context& context, std::vector<Meter>& meters,
                           const Output& output) const {
  const StopSignals signals{context.loop(), StopSignals::Ignored::left};
  std::optional<QuitKey> key;
  if (output.style.is_terminal) {
    key.emplace();
    // Scrolls what is on the screen into the terminal's history.
    context.out() << std::string(terminal_lines() - 1, '\n') << "\x1b[Hmeasuring; q quits"
                  << std::flush;
  }
  auto next = Steady::now();
  for (std::uint64_t done = 0; (samples_ == 0 || done < samples_) && context.out(); ++done) {
    next = std::max(next + interval_, Steady::now() + kIntervalMin);
    for (auto reminder = Steady::now() + kReminderInterval; Steady::now() < next;) {
      if (Steady::now() >= reminder) {
        for (Meter& meter : meters) meter.remind();
        reminder += kReminderInterval;
      }
      const auto until = std::min({next, reminder, key ? Steady::now() + kKeyInterval : next});
      if (context.loop().run_until([&] { return signals.has_come(); }, until)) return {};
      if (key && key->was_pressed()) return {};
    }
    context.out() << sample_text(read_all_meters(meters), output) << std::flush;
  }
  if (std::ranges::any_of(meters, &Meter::responds)) return {};
  return Failure{kExitError, "no endpoint responds any more"};
}

}  // namespace

std::unique_ptr<Command> make_top() {
  return std::make_unique<TopCommand>();
}

}  // namespace quorate::ctl::overview
