// fill: puts keys as fast as the server responds. range, count: read all keys in one call.
#include <algorithm>
#include <chrono>
#include <cstdio>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include <CLI/CLI.hpp>

#include "common/grpc/channel.h"
#include "common/grpc/stub.h"
#include "common/grpc/unary.h"
#include "common/rng.h"
#include "proto/rpc.pb.h"
#include "tests/bench/load/calls.h"
#include "tests/bench/load/loads.h"
#include "tests/bench/load/requests.h"

namespace quorate::bench {
namespace {

struct Options {
  std::string endpoint;
  std::uint64_t keys = 1'000'000;
  std::uint64_t overwrites = 0;
  std::uint64_t ops = 1;
  std::size_t value_bytes = 64;
  std::size_t connections = 10;
  std::size_t streams = 100;
  bool random_order = false;
  // Not 0: only overwrites. It draws the keys at random, and counts the requests that fail.
  std::uint64_t seed = 0;
  double rate = 0;  // puts a second; 0: unlimited
  std::string token;
};

grpc::ChannelOptions channel_options(const Options& options) {
  grpc::ChannelOptions out;
  out.endpoints = {options.endpoint};
  return out;
}

void fill_keys(const Options& options) {
  if (options.ops == 0 || options.ops > options.keys) give_up("--ops must be 1 to --keys");
  const Values values{options.value_bytes};
  const std::uint64_t count = (options.seed == 0 ? options.keys : 0) + options.overwrites;
  Rng rng{options.seed};
  const auto request = [&](std::uint64_t number) {
    std::vector<std::string> puts;
    std::set<std::uint64_t> drawn;
    const std::uint64_t first = number * options.ops;
    for (std::uint64_t i = first; i < std::min(first + options.ops, count); ++i) {
      std::uint64_t key = options.random_order ? scattered(i, options.keys) : i % options.keys;
      // A transaction must not put a key twice.
      while (options.seed != 0 && !drawn.insert(key = rng.below(options.keys)).second) {
      }
      puts.push_back(put_request(padded(key, kFillKeyBytes), values.at(i)));
    }
    return options.ops == 1 ? puts.front() : txn_of(puts);
  };
  Loop loop;
  Calls calls{loop,
              options.endpoint,
              {.method = std::string{options.ops == 1 ? kPutMethod : kTxnMethod},
               .request = request,
               .token = options.token,
               .connections = options.connections,
               .streams = options.streams,
               .may_fail = options.seed != 0}};
  const std::uint64_t requests = (count + options.ops - 1) / options.ops;
  const auto begin = Steady::now();
  for (std::uint64_t due = 0; options.rate > 0 && due < requests;) {
    due = static_cast<std::uint64_t>(seconds_since(begin) * options.rate) / options.ops;
    calls.set_limit(std::min(due, requests));
    loop.run_for(std::chrono::milliseconds{5});
  }
  calls.set_limit(requests);
  loop.run_until([&] { return calls.done() == requests; });
  std::printf(
      "per_second=%.0f all=%llu failed=%llu\n", static_cast<double>(count) / seconds_since(begin),
      static_cast<unsigned long long>(count), static_cast<unsigned long long>(calls.failed()));
}

// Reads every key in one range. The response is not parsed, so that parsing is not measured.
void range_all(const Options& options, bool is_count_only) {
  EventLoop loop;
  grpc::Channel channel{loop, channel_options(options), Rng{1}};
  etcdserverpb::RangeRequest request;
  request.set_key(std::string(1, '\0'));
  request.set_range_end(std::string(1, '\0'));
  request.set_count_only(true);
  // The first call connects; it is not measured.
  auto counted =
      grpc::call_unary<etcdserverpb::RangeResponse>(channel, "/etcdserverpb.KV/Range", request, {});
  request.set_count_only(is_count_only);
  const auto start = std::chrono::steady_clock::now();
  const auto bytes = grpc::call_unary(channel, "/etcdserverpb.KV/Range",
                                      std::string_view{request.SerializeAsString()}, {});
  const std::chrono::duration<double> took = std::chrono::steady_clock::now() - start;
  if (!counted || !bytes) give_up("range: " + (bytes ? counted.error() : bytes.error()).message);
  std::printf("rows=%lld bytes=%zu seconds=%.6f\n", static_cast<long long>(counted->count()),
              bytes->size(), took.count());
}

}  // namespace

void add_fill(CLI::App& app, Run& run) {
  const auto options = std::make_shared<Options>();
  auto* fill = app.add_subcommand("fill", "put keys");
  fill->add_option("--keys", options->keys)->capture_default_str();
  fill->add_option("--overwrites", options->overwrites, "puts of those keys afterwards");
  fill->add_option("--ops", options->ops, "puts of a request")->capture_default_str();
  fill->add_option("--value-bytes", options->value_bytes)->capture_default_str();
  fill->add_option("--connections", options->connections)->capture_default_str();
  fill->add_option("--streams", options->streams, "of each connection")->capture_default_str();
  fill->add_flag("--random-order", options->random_order);
  fill->add_option("--seed", options->seed, "only overwrite, and draw the keys at random");
  fill->add_option("--rate", options->rate, "puts a second");
  fill->add_option("--token", options->token);
  const auto add = [&run, options](CLI::App* command, auto job) {
    command->callback([&run, options, job] {
      run.job = [&run, options, job] {
        options->endpoint = run.endpoint;
        job(*options);
      };
    });
  };
  add(fill, fill_keys);
  add(app.add_subcommand("range", "read every key in one range"),
      [](const Options& asked) { range_all(asked, false); });
  add(app.add_subcommand("count", "count every key"),
      [](const Options& asked) { range_all(asked, true); });
}

}  // namespace quorate::bench
