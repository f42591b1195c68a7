// kv: sends one kind of request for random keys of those that fill made, and checks each response.
// It sends as fast as the server responds, or at a fixed rate to measure the latency.
// lag: puts at a fixed rate, and measures the time until a watcher gets each put's event.
//
// At a fixed rate, the time counts from when a request was due. So if a slow request delays later
// ones, that delay counts too.
#include <algorithm>
#include <cstdio>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include <CLI/CLI.hpp>

#include "common/rng.h"
#include "common/wire.h"
#include "tests/bench/load/calls.h"
#include "tests/bench/load/loads.h"
#include "tests/bench/load/requests.h"
#include "tests/bench/load/stall_watch.h"
#include "tests/bench/load/watches.h"

namespace quorate::bench {
namespace {

enum class Kind { put, txn, get, serializable_get, list, list_keys };

struct Options {
  Kind kind = Kind::put;
  std::uint64_t keys = 10'000;
  std::size_t value_bytes = 256;
  std::uint64_t list_keys = 500;
  double seconds = 3;
  double rate = 0;
  bool is_endless = false;
  std::string token;
  std::size_t connections = 10;
  std::size_t streams = 100;
};

// The load runs for this share of --seconds before the measurement begins.
constexpr double kWarmUp = 0.1;

std::string range_request(std::uint64_t first, const Options& options) {
  std::string out;
  wire::append_bytes(1, padded(first, kFillKeyBytes), out);
  if (options.kind == Kind::list || options.kind == Kind::list_keys) {
    // An end instead of a limit: with a limit, etcd would also count all later keys.
    wire::append_bytes(2, padded(first + options.list_keys, kFillKeyBytes), out);
  }
  if (options.kind == Kind::serializable_get) wire::append_number(7, std::uint64_t{1}, out);
  if (options.kind == Kind::list_keys) wire::append_number(8, std::uint64_t{1}, out);
  return out;
}

// If the key's version is greater than 0, put it.
std::string compare_and_put(std::string_view key, std::string_view value) {
  std::string compare;
  wire::append_number(1, std::uint64_t{1}, compare);
  wire::append_bytes(3, key, compare);
  std::string out;
  wire::append_bytes(1, compare, out);
  return out + txn_of({put_request(key, value)});
}

// Field 2 is a row in a RangeResponse, and "succeeded" in a TxnResponse.
std::uint64_t count_of_field_2(std::string_view response) {
  std::uint64_t count = 0;
  wire::Reader fields{response};
  while (const auto field = fields.next()) count += field->number == 2 ? 1 : 0;
  return count;
}

CallLoad load_of(const Options& options) {
  const bool is_list = options.kind == Kind::list || options.kind == Kind::list_keys;
  const std::uint64_t rows = is_list ? options.list_keys : 1;
  if (rows > options.keys) give_up("--keys is too small for one request");
  CallLoad load{.method = std::string{options.kind == Kind::put   ? kPutMethod
                                      : options.kind == Kind::txn ? kTxnMethod
                                                                  : kRangeMethod},
                .request = {},
                .token = options.token,
                .connections = options.connections,
                .streams = options.streams};
  load.request = [&options, rows, rng = Rng{random_seed()},
                  values = Values{options.value_bytes}](std::uint64_t number) mutable {
    const std::uint64_t key = rng.below(options.keys - rows + 1);
    if (options.kind == Kind::put)
      return put_request(padded(key, kFillKeyBytes), values.at(number));
    if (options.kind != Kind::txn) return range_request(key, options);
    return compare_and_put(padded(key, kFillKeyBytes), values.at(number));
  };
  if (options.kind != Kind::put) {
    load.check = [rows](std::string_view response) { return count_of_field_2(response) == rows; };
  }
  return load;
}

// Starts calls at a fixed rate, and collects the time from when each was due.
class Pace {
 public:
  explicit Pace(const Options& options)
      : rate_{options.rate},
        warm_up_{static_cast<std::uint64_t>(options.rate * options.seconds * kWarmUp)},
        count_{warm_up_ + static_cast<std::uint64_t>(options.rate * options.seconds)} {
    if (count_ == warm_up_) give_up("--rate and --seconds leave no request to measure");
    if (!options.is_endless) return;
    count_ = UINT64_MAX;
    catch_termination();
  }

  void arrived(std::uint64_t number) {
    ++arrived_;
    if (number >= warm_up_) latencies_.push_back(seconds_since(due(number)));
  }

  void run(Loop& loop, Calls& calls) {
    loop.run_for(std::chrono::milliseconds{50});  // let the connections open
    StallWatch stalls;
    begin_ = Steady::now();
    for (std::uint64_t next = 0; next < count_;) {
      loop.run_until([] { return false; }, due(next));
      while (next < count_ && due(next) <= Steady::now()) calls.set_limit(++next);
      if (is_terminated() && next > warm_up_) count_ = next;
    }
    loop.run_until([&] { return arrived_ == count_ && calls.is_idle(); });
    std::sort(latencies_.begin(), latencies_.end());
    std::printf("p50=%.6f p99=%.6f max=%.6f stall=%.6f\n", quantile(latencies_, 0.5),
                quantile(latencies_, 0.99), latencies_.back(), stalls.take_longest());
  }

 private:
  [[nodiscard]] Steady::time_point due(std::uint64_t number) const {
    return begin_ + duration_of(static_cast<double>(number) / rate_);
  }

  double rate_;
  std::uint64_t warm_up_;
  std::uint64_t count_;
  std::uint64_t arrived_ = 0;
  Steady::time_point begin_;
  std::vector<double> latencies_;
};

void measure_rate(const std::string& endpoint, const Options& options) {
  Loop loop;
  Calls calls{loop, endpoint, load_of(options)};
  calls.go();
  loop.run_for(duration_of(options.seconds * kWarmUp));
  const std::uint64_t before = calls.done();
  const auto begin = Steady::now();
  loop.run_for(duration_of(options.seconds));
  loop.run_until([&] { return calls.done() > before; });
  const double rate = static_cast<double>(calls.done() - before) / seconds_since(begin);
  calls.stop();
  loop.run_until([&] { return calls.is_idle(); });
  std::printf("per_second=%.1f all=%llu\n", rate, static_cast<unsigned long long>(calls.done()));
}

void measure_latency(const std::string& endpoint, const Options& options) {
  Loop loop;
  Pace pace{options};
  CallLoad load = load_of(options);
  load.on_done = [&](std::uint64_t number) { pace.arrived(number); };
  Calls calls{loop, endpoint, std::move(load)};
  pace.run(loop, calls);
}

// The number that lag() wrote into the value.
std::uint64_t number_of(std::string_view event) {
  wire::Reader fields{event};
  while (const auto field = fields.next()) {
    if (field->number != 2) continue;
    wire::Reader kv{field->bytes};
    while (const auto part = kv.next()) {
      if (part->number == 5) return std::stoull(std::string{part->bytes});
    }
  }
  give_up("an event without a value");
}

void lag(const std::string& endpoint, const Options& options) {
  Loop loop;
  Pace pace{options};
  Watches watches{loop, endpoint, 1, 1};
  watches.create(std::string(1, '\0'), std::string(1, '\0'));
  loop.run_until([&] { return watches.created() == 1; });
  watches.on_event([&](std::string_view event) { pace.arrived(number_of(event)); });
  Rng rng{random_seed()};
  const auto request = [&](std::uint64_t number) {
    return put_request(padded(rng.below(options.keys), kFillKeyBytes),
                       padded(number, options.value_bytes));
  };
  Calls puts{
      loop, endpoint, {std::string{kPutMethod}, request, {}, options.connections, options.streams}};
  pace.run(loop, puts);
}

void kv(const std::string& endpoint, const Options& options) {
  (options.rate > 0 ? measure_latency : measure_rate)(endpoint, options);
}

}  // namespace

void add_kv(CLI::App& app, Run& run) {
  const auto options = std::make_shared<Options>();
  const auto add = [&](const char* name, const char* what, auto job) {
    auto* command = app.add_subcommand(name, what);
    command->add_option("--keys", options->keys)->capture_default_str();
    command->add_option("--value-bytes", options->value_bytes)->capture_default_str();
    command->add_option("--seconds", options->seconds)->capture_default_str();
    command->add_option("--rate", options->rate, "requests a second");
    command->add_option("--connections", options->connections)->capture_default_str();
    command->add_option("--streams", options->streams, "of each connection")->capture_default_str();
    command->callback(
        [&run, options, job] { run.job = [&run, options, job] { job(run.endpoint, *options); }; });
    return command;
  };
  const std::map<std::string, Kind> kinds{
      {"put", Kind::put},   {"txn", Kind::txn},
      {"get", Kind::get},   {"serializable-get", Kind::serializable_get},
      {"list", Kind::list}, {"list-keys", Kind::list_keys}};
  auto* command = add("kv", "write or read random keys for some seconds", kv);
  command->add_option("kind", options->kind)->required()->transform(CLI::CheckedTransformer(kinds));
  command->add_option("--list-keys", options->list_keys)->capture_default_str();
  command->add_flag("--until-terminated", options->is_endless, "with --rate: go on until SIGTERM");
  command->add_option("--token", options->token);
  add("lag", "put at a rate and time the events", lag);
}

}  // namespace quorate::bench
