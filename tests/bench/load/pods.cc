// Kubernetes' load.
// create-pods: creates the pods, each with a transaction of its own.
// update-pods: updates random pods, beside node leases, watchers and compactions.
// list-pods: lists all pods in pages, again and again.
#include <algorithm>
#include <chrono>
#include <cinttypes>
#include <cmath>
#include <cstdio>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include <CLI/CLI.hpp>

#include "common/wire.h"
#include "tests/bench/load/balancer.h"
#include "tests/bench/load/loads.h"
#include "tests/bench/load/requests.h"
#include "tests/bench/load/stall_watch.h"
#include "tests/bench/load/updates.h"
#include "tests/bench/load/watcher.h"

namespace quorate::bench {
namespace {

using namespace std::chrono_literals;

struct Options {
  std::uint64_t pods = 8000;
  std::size_t value_bytes = 15'000;
  bool is_random = false;
  std::uint64_t nodes = 5000;
  std::size_t clients = 120;
  double seconds = 10;
  double rate = 0;
  double compact_seconds = 10;
  double report_seconds = 0;
  bool watches_clock = false;
  bool expects_restarts = false;
  std::uint64_t limit = 500;
  double pause_seconds = 0;

  [[nodiscard]] Objects::Values values() const {
    return is_random ? Objects::Values::random : Objects::Values::text;
  }
};

constexpr double kNodeLeaseSeconds = 10;  // between two renewals of a node's lease object
constexpr std::size_t kNodeLeaseBytes = 480;
constexpr std::size_t kWatchers = 3;
// At full speed, the updates wait if the slowest watcher lacks this many events.
constexpr std::uint64_t kEventsAheadMax = 1000;
// After the last update, an event counts as missed if it takes longer than this.
constexpr auto kLastEventTimeout = 60s;

void create_pods(const std::string& endpoint, const Options& options) {
  Loop loop;
  Objects pods{"pods", options.pods, options.value_bytes, options.values()};
  Updates updates{loop, endpoint, pods, Updates::Order::in_turn, options.clients};
  const auto begin = Steady::now();
  loop.run_until([&] {
    updates.begin_until(options.pods);
    return updates.is_idle();
  });
  if (updates.failed() > 0) give_up("a pod exists already, or the server has refused it");
  std::printf("per_second=%.1f\n", static_cast<double>(options.pods) / seconds_since(begin));
}

// Prints the quantiles as name=value pairs, and clears `latencies`.
void print_latencies(const char* prefix, std::vector<double>& latencies) {
  if (latencies.empty()) latencies.push_back(0);
  std::sort(latencies.begin(), latencies.end());
  std::printf(" %sp50=%.6f %sp99=%.6f %smax=%.6f", prefix, quantile(latencies, 0.5), prefix,
              quantile(latencies, 0.99), prefix, latencies.back());
  latencies.clear();
}

// Sends one compaction at a time: a second one at the same revision would be refused.
class Compactions final : public Listener {
 public:
  Compactions(Loop& loop, const std::string& endpoint)
      : balancer_{loop, endpoint, *this, kMembersMax} {}

  // Starts a compaction at `revision`, unless `limit` have ended.
  void begin_until(std::uint64_t limit, std::uint64_t revision) {
    balancer_.redial();
    if (!is_idle_ || ended_ >= limit || revision <= revision_) return;
    Pipe* pipe = balancer_.next();
    if (pipe == nullptr) return;
    std::string request;
    wire::append_number(1, revision, request);
    pipe->call("/etcdserverpb.KV/Compact", request);
    revision_ = revision;
    is_idle_ = false;
  }

  [[nodiscard]] bool is_idle() const { return is_idle_; }
  [[nodiscard]] std::uint64_t errors() const { return ended_ - responses_; }

  void on_message(Pipe& /*pipe*/, StreamNumber /*stream*/, std::string_view /*message*/) override {
    has_response_ = true;
  }
  void on_end(Pipe& /*pipe*/, StreamNumber /*stream*/) override {
    ++ended_;
    if (std::exchange(has_response_, false)) ++responses_;
    is_idle_ = true;
  }
  void on_unaccepted(Pipe& /*pipe*/, StreamNumber /*stream*/) override { is_idle_ = true; }

 private:
  Balancer balancer_;
  bool is_idle_ = true;
  bool has_response_ = false;
  std::uint64_t revision_ = 0;
  std::uint64_t ended_ = 0;
  std::uint64_t responses_ = 0;
};

class UpdateLoad {
 public:
  UpdateLoad(const std::string& endpoint, const Options& options)
      : options_{options},
        loop_{options.expects_restarts ? Restarts::expected : Restarts::unexpected},
        pods_{"pods", options.pods, options.value_bytes, options.values()},
        nodes_{"leases", options.nodes, kNodeLeaseBytes, options.values()},
        updates_{loop_, endpoint, pods_, Updates::Order::random, options.clients},
        renewals_{loop_, endpoint, nodes_, Updates::Order::in_turn, options.nodes / 10 + 1},
        compactions_{loop_, endpoint} {
    nodes_.read_revisions(endpoint);
    const std::uint64_t revision = pods_.read_revisions(endpoint);
    for (std::size_t i = 0; i < kWatchers; ++i) {
      watchers_.emplace_back(loop_, endpoint, pods_, revision, i);
    }
    // The time counts from when a request was due.
    renewals_.on_done([this](std::uint64_t number) {
      lease_latencies_.push_back(seconds_since(begin_) -
                                 static_cast<double>(number) / lease_rate());
    });
    if (options.rate > 0) {
      updates_.on_done([this](std::uint64_t number) {
        pod_latencies_.push_back(seconds_since(begin_) - update_due(number));
      });
    }
    if (options.watches_clock) stalls_.emplace();
  }

  void run() {
    if (options_.expects_restarts) {
      catch_termination();
      std::printf("begun\n");
      std::fflush(stdout);
    }
    begin_ = Steady::now();
    const auto tick = duration_of(tick_seconds());
    for (auto next = begin_ + tick; seconds_since(begin_) < options_.seconds && !is_terminated();
         next += tick) {
      loop_.run_until([this] { return begin_due(), false; }, next);
    }
    loop_.run_until([this] {
      updates_.begin_until(0);
      renewals_.begin_until(0);
      return updates_.is_idle() && renewals_.is_idle();
    });
    const std::uint64_t last = *std::max_element(pods_.revisions.begin(), pods_.revisions.end());
    loop_.run_until([&] { return slowest().revision() >= last; },
                    Steady::now() + kLastEventTimeout);
    const double rate = static_cast<double>(updates_.succeeded()) / seconds_since(begin_);
    loop_.run_until([this] { return compactions_.is_idle(); });
    std::uint64_t behind = 0;
    for (const Watcher& watcher : watchers_) behind += watcher.objects_behind();
    std::printf("per_second=%.1f ", rate);
    report(behind);
  }

 private:
  [[nodiscard]] double lease_rate() const {
    return static_cast<double>(options_.nodes) / kNodeLeaseSeconds;
  }
  [[nodiscard]] double tick_seconds() const { return 0.5 / lease_rate(); }

  // Updates are due at odd ticks and renewals at even ones, or they would share their syncs.
  [[nodiscard]] double update_due(std::uint64_t number) const {
    const double ticks = static_cast<double>(number) / options_.rate / tick_seconds();
    return (2 * std::floor(ticks / 2) + 1) * tick_seconds();
  }

  void begin_due() {
    const double now = seconds_since(begin_);
    const auto due = [now](double rate) { return static_cast<std::uint64_t>(now * rate) + 1; };
    while (options_.rate > 0 && update_due(updates_due_) <= now) ++updates_due_;
    updates_.begin_until(options_.rate > 0 ? updates_due_ : slowest().events() + kEventsAheadMax);
    renewals_.begin_until(due(lease_rate()));
    if (options_.compact_seconds > 0) {
      compactions_.begin_until(due(1 / options_.compact_seconds), slowest().revision());
    }
    for (Watcher& watcher : watchers_) watcher.resume();
    if (options_.report_seconds > 0 && now >= (reports_ + 1) * options_.report_seconds) {
      ++reports_;
      report(0);
    }
  }

  [[nodiscard]] const Watcher& slowest() const {
    return *std::min_element(watchers_.begin(), watchers_.end(), [](auto& one, auto& other) {
      return one.revision() < other.revision();
    });
  }

  // The counts are totals. The latencies, first of the node leases, are those since the last
  // report.
  void report(std::uint64_t missed) {
    for (const Watcher& watcher : watchers_) missed += watcher.wrong_events();
    std::printf("all=%" PRIu64 " renewals=%" PRIu64 " failed=%" PRIu64 " missed=%" PRIu64,
                updates_.succeeded(), renewals_.succeeded(),
                updates_.failed() + renewals_.failed() + compactions_.errors(), missed);
    std::printf(" errors=%" PRIu64, updates_.errors() + renewals_.errors() + compactions_.errors());
    print_latencies("", lease_latencies_);
    if (options_.rate > 0) print_latencies("pod_", pod_latencies_);
    if (stalls_) std::printf(" stall=%.6f", stalls_->take_longest());
    std::printf("\n");
    std::fflush(stdout);
  }

  const Options& options_;
  Loop loop_;
  Objects pods_;
  Objects nodes_;
  Updates updates_;
  Updates renewals_;
  Compactions compactions_;
  std::deque<Watcher> watchers_;
  Steady::time_point begin_;
  std::vector<double> lease_latencies_;
  std::vector<double> pod_latencies_;
  std::optional<StallWatch> stalls_;
  std::uint64_t updates_due_ = 0;
  int reports_ = 0;
};

// Lists as an API server does: each page has a limit, and the revision of the first page.
class Lister final : public Listener {
 public:
  Lister(Loop& loop, const std::string& endpoint, const Options& options)
      : options_{options}, pods_{"pods", options.pods, 0}, pipe_{loop.connect(endpoint, *this)} {
    request_page();
  }

  void on_message(Pipe& /*pipe*/, StreamNumber /*stream*/, std::string_view message) override {
    wire::Reader fields{message};
    while (const auto field = fields.next()) {
      if (field->number != 2) continue;
      const Object pod{field->bytes};
      if (pod.number != next_++ || pod.value_bytes != options_.value_bytes) {
        give_up("a list lacks a pod or its value");
      }
      ++rows;
    }
    if ((field_of(message, 3).value != 0) != (next_ < pods_.count())) give_up("a list ends early");
    if (revision_ == 0) revision_ = revision_of(message);
    has_page_ = true;
  }

  // After a refusal the list begins again: a compaction may have removed its revision.
  void on_end(Pipe& /*pipe*/, StreamNumber /*stream*/) override {
    if (!has_page_ && next_ == 0) give_up("the server has refused a list");
    if (!has_page_ || next_ == pods_.count()) {
      ++(has_page_ ? lists : failed);
      next_ = revision_ = 0;
    }
    request_page();
  }

  std::uint64_t rows = 0;
  std::uint64_t lists = 0;
  std::uint64_t failed = 0;

 private:
  void request_page() {
    std::string request;
    wire::append_bytes(1, pods_.key(next_), request);
    wire::append_bytes(2, pods_.key(pods_.count()), request);
    wire::append_number(3, options_.limit, request);
    wire::append_number(4, revision_, request);
    has_page_ = false;
    pipe_.call(kRangeMethod, request);
  }

  const Options& options_;
  Objects pods_;
  Pipe& pipe_;
  std::uint64_t next_ = 0;
  std::uint64_t revision_ = 0;
  bool has_page_ = false;
};

// Each endpoint gets one client.
void list_pods(const std::string& endpoint, const Options& options) {
  Loop loop;
  std::deque<Lister> listers;
  for (auto n = std::count(endpoint.begin(), endpoint.end(), ','); n >= 0; --n) {
    listers.emplace_back(loop, endpoint, options);
  }
  const auto sum = [&](std::uint64_t Lister::*count) {
    std::uint64_t all = 0;
    for (const Lister& lister : listers) all += lister.*count;
    return all;
  };
  const auto begin = Steady::now();
  loop.run_until([&] {
    std::this_thread::sleep_for(duration_of(options.pause_seconds));
    return seconds_since(begin) >= options.seconds &&
           sum(&Lister::lists) + sum(&Lister::failed) >= listers.size();
  });
  std::printf("per_second=%.1f all=%" PRIu64 " failed=%" PRIu64 "\n",
              static_cast<double>(sum(&Lister::rows)) / seconds_since(begin), sum(&Lister::rows),
              sum(&Lister::failed));
}

}  // namespace

void add_pods(CLI::App& app, Run& run) {
  const auto options = std::make_shared<Options>();
  const auto add = [&](const char* name, const char* what, auto job) {
    auto* command = app.add_subcommand(name, what);
    command->option_defaults()->always_capture_default();
    command->add_option("--pods", options->pods)->check(CLI::PositiveNumber);
    command->add_option("--value-bytes", options->value_bytes);
    command->add_flag("--random", options->is_random, "values that do not compress");
    command->callback(
        [&run, options, job] { run.job = [&run, options, job] { job(run.endpoint, *options); }; });
    return command;
  };
  add("create-pods", "create Kubernetes' pods", create_pods)
      ->add_option("--clients", options->clients);
  auto* update = add("update-pods", "update pods, beside node leases and watchers",
                     [](const std::string& to, const Options& how) {
                       UpdateLoad{to, how}.run();
                     });
  update->add_option("--clients", options->clients);
  update->add_option("--nodes", options->nodes, "each renews its lease every 10 s")
      ->check(CLI::PositiveNumber);
  update->add_option("--seconds", options->seconds);
  update->add_option("--rate", options->rate, "updates a second; 0: as many as possible");
  update->add_option("--compact-seconds", options->compact_seconds, "0: no compactions");
  update->add_option("--report-seconds", options->report_seconds, "0: one report at the end");
  update->add_flag("--watch-clock", options->watches_clock, "report the machine's own stalls");
  update->add_flag("--expect-restarts", options->expects_restarts,
                   "move to other members; print a line at the start, and report at SIGTERM");
  auto* list = add("list-pods", "list all pods in pages", list_pods);
  list->add_option("--seconds", options->seconds, "0: one list");
  list->add_option("--limit", options->limit, "pods of a page");
  list->add_option("--pause-seconds", options->pause_seconds, "after each read of up to 256 KiB");
}

}  // namespace quorate::bench
