// Runs simulated clusters. The same seed always gives the same run.
//
//   sim_test [--raft | --sqlite | --join | --space] [--seed N] [--seeds N] [--members N]
//            [--steps N] [--skip N] [--trace] [--to-failure]
//
// --raft        bare raft nodes instead of whole members
// --sqlite      members have the server's own backend, and transfer its files: slower
// --join        machines enter by --join, lose their disks, and claim each other's names
// --space       members compact by size, and lack quota, memory or disk space
// --seed        the first seed (QUORATE_SEED, or 1)
// --seeds       how many, one after the other (300)
// --skip        begin so many seeds after the first, to split a series
// --members     how many begin; otherwise each seed decides
// --steps       things that happen before the faults end (30000)
// --trace       print the end of the trace of every run
// --to-failure  end after the first run that fails
#include <charconv>
#include <iostream>
#include <map>
#include <memory>
#include <stdexcept>
#include <string>
#include <string_view>

#include "common/ensure.h"
#include "tests/sim/cluster_simulation.h"
#include "tests/sim/joining/join_simulation.h"
#include "tests/sim/raft/raft_simulation.h"
#include "tests/unit/common/test_seed.h"

namespace {

using quorate::sim::ClusterSimulation;
using quorate::sim::RaftSimulation;
using quorate::sim::RunOptions;
using quorate::sim::RunResult;
using quorate::sim::Simulation;

struct Flags {
  bool is_raft = false;
  bool is_join = false;
  RunOptions first;
  std::uint64_t seeds = 300;
  bool prints_trace = false;
  bool ends_with_failure = false;
};

std::uint64_t number_from(std::string_view text) {
  std::uint64_t number = 0;
  const auto [end, error] = std::from_chars(text.begin(), text.end(), number);
  if (error != std::errc{} || end != text.end()) {
    throw std::runtime_error{"not a number: " + std::string{text}};
  }
  return number;
}

Flags flags_from(int argc, char** argv) {
  Flags flags;
  flags.first.seed = quorate::first_seed();
  std::uint64_t skipped = 0;
  const std::map<std::string_view, bool*> switches{
      {"--raft", &flags.is_raft},       {"--sqlite", &flags.first.uses_sqlite},
      {"--join", &flags.is_join},       {"--space", &flags.first.lacks_space},
      {"--trace", &flags.prints_trace}, {"--to-failure", &flags.ends_with_failure}};
  for (int i = 1; i < argc; ++i) {
    const std::string_view name = argv[i];
    if (const auto found = switches.find(name); found != switches.end()) {
      *found->second = true;
      continue;
    }
    if (i + 1 == argc) throw std::runtime_error{"no value for " + std::string{name}};
    const std::uint64_t value = number_from(argv[++i]);
    if (name == "--seed") {
      flags.first.seed = value;
    } else if (name == "--seeds") {
      flags.seeds = value;
    } else if (name == "--skip") {
      skipped = value;
    } else if (name == "--members") {
      flags.first.members = value;
    } else if (name == "--steps") {
      flags.first.steps = value;
    } else {
      throw std::runtime_error{"unknown flag " + std::string{name}};
    }
  }
  flags.first.seed += skipped;
  return flags;
}

// The current run, printed if a broken invariant ends the process. There is one at a time.
struct UnderWay {
  const Simulation* simulation = nullptr;
  Flags flags;
  RunOptions options;
} under_way;

void print_replay() {
  const RunOptions& options = under_way.options;
  std::cout << "replay: sim_test " << (under_way.flags.is_raft ? "--raft " : "") << "--seed "
            << options.seed << " --seeds 1 --steps " << options.steps;
  if (options.uses_sqlite) std::cout << " --sqlite";
  if (options.lacks_space) std::cout << " --space";
  if (under_way.flags.is_join) std::cout << " --join";
  if (options.members != 0) std::cout << " --members " << options.members;
  std::cout << std::endl;
}

void print_under_way() {
  if (under_way.simulation == nullptr) return;
  under_way.simulation->print(std::cout);
  print_replay();
}

std::unique_ptr<Simulation> make_simulation(const Flags& flags, const RunOptions& options) {
  if (flags.is_raft) return std::make_unique<RaftSimulation>(options);
  if (flags.is_join) return std::make_unique<quorate::sim::JoinSimulation>(options);
  return std::make_unique<ClusterSimulation>(options);
}

bool run(const Flags& flags, const RunOptions& options, RunResult& total) {
  const auto simulation = make_simulation(flags, options);
  under_way = {simulation.get(), flags, options};
  const RunResult result = simulation->run();
  if (result.failure || flags.prints_trace) simulation->print(std::cout);
  if (result.failure) {
    std::cout << "seed " << options.seed << " failed: " << *result.failure << '\n';
    print_replay();
  }
  under_way.simulation = nullptr;
  total.trace_hash = total.trace_hash * 31 + result.trace_hash;
  for (const auto& [what, count] : result.counts) total.counts[what] += count;
  return !result.failure;
}

}  // namespace

int main(int argc, char** argv) try {
  const Flags flags = flags_from(argc, argv);
  std::cout << "seed " << flags.first.seed << " and on, " << flags.seeds << " runs" << std::endl;
  quorate::set_ensure_dump_hook(print_under_way);
  RunResult total;
  std::uint64_t failed = 0;
  RunOptions options = flags.first;
  for (std::uint64_t i = 0; i < flags.seeds; ++i, ++options.seed) {
    if (run(flags, options, total)) continue;
    ++failed;
    if (flags.ends_with_failure) break;
  }
  for (const auto& [what, count] : total.counts) std::cout << count << ' ' << what << ", ";
  std::cout << "trace " << std::hex << total.trace_hash << std::dec << '\n'
            << failed << " of " << flags.seeds << " runs failed" << std::endl;
  return failed == 0 ? 0 : 1;
} catch (const std::exception& error) {
  std::cerr << error.what() << '\n';
  return 2;
}
