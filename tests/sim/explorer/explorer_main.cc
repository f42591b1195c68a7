// A model checker of raft::Node. It takes every run that deviates at most so many times from the
// fair schedule of schedule.h, and checks each step against history.h. Every run must come to an
// end, and that takes a commit.
//
//   explorer_test [--start NAME] [--deviations N] [--milestones] [--only KIND,KIND...]
//   explorer_test --start NAME --replay TRACE
//
// --start       voters, learner, founding, plain or restored; without it, each in turn
// --deviations  the most in one run (2)
// --milestones  deviates only at rest, and after a change of a role, a term or a commit index
// --only        takes only these kinds of deviations, such as isolate,read
// --replay      prints each step of one run. A trace is a list of deviations, each with the number
//               of default steps before it: 31+isolate:1,12+read:1
//
// The search allows one more deviation in each pass, so a failure's trace has as few as possible.
//
// A term must have one leader, logs must match, commits must last, and reads must be linearizable.
// No exchange of messages may loop without a pause. A deviation is one of these:
//
// - A message is lost, delayed or duplicated. A member is isolated, or its disk or state machine
//   stalls. Such a fault ends by step 5 of schedule.h, or earlier by the deviation `heal`.
// - A member restarts, loses power or stays down. It times out early, may not campaign in one tick,
//   or is falsely told that its leader has exited.
// - A client proposes, reads or transfers the leadership. A member is added, promoted or removed,
//   which may be the leader.
// - A member compacts its log, so that a follower needs a snapshot or entries from the disk.
//
// The starts are `voters` (three of them), `learner` (two voters and a learner), `founding` (a new
// cluster), `plain` (three voters without pre-votes or the quick failover), and `restored` (three
// voters whose first election jumps to a term from their clocks). Two deviations take seconds.
// Three, at milestones, take a minute or two for each start.
//
// These things lie outside the bounds, and are left to the simulations and to real servers:
//
// - More than four members, two membership changes or two reads; new learners and demotions; two
//   isolated members, or four late messages, at once.
// - Other timing. The election timeout is four ticks, all clocks tick together, and each member has
//   one random timeout for each term. An append has one or two entries, and two appends are in
//   flight.
// - Peers that run etcd or an earlier release, disks that lose synced data, and all code above
//   Raft, with the start guard.
//
// `tests/sim/faults.py --only explorer` plants bugs that the explorer must find.
#include <algorithm>
#include <iostream>
#include <sstream>
#include <string>
#include <vector>

#include <boost/unordered/unordered_flat_set.hpp>

#include "common/ensure.h"
#include "tests/sim/explorer/hash.h"
#include "tests/sim/explorer/schedule.h"
#include "tests/sim/failure.h"

namespace quorate::sim::explorer {
namespace {

struct Options {
  std::string program;
  std::string start;
  unsigned deviations = 2;
  bool is_at_milestones = false;
  std::vector<std::string> only;
  std::optional<std::string> replay;
};

std::vector<std::string> split(const std::string& list) {
  std::vector<std::string> words;
  std::istringstream in{list};
  for (std::string word; std::getline(in, word, ',');) words.push_back(word);
  return words;
}

// Follows the default schedule, and fails if that does not end.
class Run {
 public:
  Run(Schedule& schedule, const World& from, Focus from_focus)
      : world{from}, focus{from_focus}, schedule_{schedule} {}

  [[nodiscard]] bool advance() {
    ++steps;
    if (is_at_rest()) {
      claim(++rests_ < kRestsMax, "every run ends with a commit");
      last_rest_ = steps;
    }
    claim(steps - last_rest_ < kStepsBetweenRestsMax,
          "no exchange of messages loops without a pause");
    return schedule_.advance(world, focus);
  }
  [[nodiscard]] bool is_at_rest() const { return schedule_.is_at_rest(world); }

  World world;
  Focus focus;
  unsigned steps = 0;

 private:
  static constexpr unsigned kRestsMax = 150;
  static constexpr unsigned kStepsBetweenRestsMax = 300;

  Schedule& schedule_;
  unsigned rests_ = 0;
  unsigned last_rest_ = 0;
};

class Search {
 public:
  explicit Search(const Options& options) : options_{options}, schedule_{options.start} {}

  void run() {
    for (unsigned budget = 0; budget <= options_.deviations; ++budget) {
      levels_.resize(budget + 1);
      explore(schedule_.first(), {schedule_.first().running, 0, true}, budget);
    }
    std::cout << options_.start << ": " << runs_ << " runs with at most " << options_.deviations
              << " deviations, " << steps_ << " steps, " << schedule_.machine_count()
              << " states of members" << std::endl;
  }

  // The deviations of the run under way.
  [[nodiscard]] std::string trace() const {
    std::string text;
    for (const auto& [steps, deviation] : trail_) {
      text +=
          (text.empty() ? "" : ",") + std::to_string(steps) + '+' + schedule_.to_text(deviation);
    }
    return text;
  }

 private:
  struct Fork {
    World world;
    Focus focus;
    unsigned steps;
  };
  // The buffers of explore() for one budget.
  struct Level {
    std::vector<std::uint64_t> keys;
    std::vector<Fork> forks;
    std::vector<Deviation> deviations;
  };

  // Follows the schedule to its end, or to a state that was explored with this budget. The states
  // count as explored only then, so that a cycle cannot hide.
  void follow(const World& world, Focus focus, unsigned budget, Level& level) {
    level.keys.clear();
    level.forks.clear();
    Run run{schedule_, world, focus};
    do {
      const bool may_fork = budget > 0 && run.focus.members != 0 &&
                            (run.focus.is_milestone || !options_.is_at_milestones);
      if (!may_fork && !run.is_at_rest()) continue;
      std::uint64_t key = run.world.fingerprint();
      if (may_fork) key = mixed(key, budget << 16 | run.focus.members << 8 | run.focus.messages);
      if (explored_.contains(key)) break;
      level.keys.push_back(key);
      if (may_fork) level.forks.push_back({run.world, run.focus, run.steps});
    } while (run.advance());
    explored_.insert(level.keys.begin(), level.keys.end());
    ++runs_;
    steps_ += run.steps;
  }

  void explore(const World& world, Focus focus, unsigned budget) {
    Level& level = levels_[budget];
    follow(world, focus, budget, level);
    for (const Fork& fork : level.forks) {
      schedule_.list_deviations(fork.world, fork.focus, level.deviations);
      for (const Deviation& deviation : level.deviations) {
        if (!is_wanted(deviation)) continue;
        trail_.emplace_back(fork.steps, deviation);
        Fork next = fork;
        schedule_.deviate(next.world, next.focus, deviation);
        explore(next.world, next.focus, budget - 1);
        trail_.pop_back();
      }
    }
  }

  [[nodiscard]] bool is_wanted(const Deviation& deviation) const {
    return options_.only.empty() ||
           std::ranges::count(options_.only, schedule_.name_of(deviation)) > 0;
  }

  const Options& options_;
  Schedule schedule_;
  boost::unordered_flat_set<std::uint64_t> explored_;
  std::vector<Level> levels_;
  std::vector<std::pair<unsigned, Deviation>> trail_;
  std::uint64_t runs_ = 0;
  std::uint64_t steps_ = 0;
};

// Returns false if the run fails. Throws std::invalid_argument if the trace does not fit.
bool replay(const std::string& start, const std::string& trace) {
  Schedule schedule{start, &std::cout};
  std::optional<Run> run;
  run.emplace(schedule, schedule.first(), Focus{schedule.first().running, 0, true});
  try {
    for (const std::string& word : split(trace)) {
      for (auto steps = std::stoul(word); steps > 0 && run->advance();) --steps;
      std::vector<Deviation> possible;
      schedule.list_deviations(run->world, run->focus, possible);
      const auto found = std::ranges::find_if(possible, [&](const Deviation& deviation) {
        return word.ends_with('+' + schedule.to_text(deviation));
      });
      if (found == possible.end()) throw std::invalid_argument{word + " is not possible there"};
      schedule.deviate(run->world, run->focus, *found);
      run.emplace(schedule, World{run->world}, Focus{run->focus});
    }
    while (run->advance()) {
    }
    return true;
  } catch (const Failure& failure) {
    schedule.dump(run->world, std::cout);
    std::cout << start << " failed: " << failure.what() << '\n';
    return false;
  }
}

bool search(const Options& options) {
  Search search{options};
  // For the hook of ENSURE, which takes no arguments.
  static std::pair<const Options*, const Search*> current;
  current = {&options, &search};
  const DumpHook print_command = [] {
    std::cout << "replay: " << current.first->program << " --start " << current.first->start
              << " --replay '" << current.second->trace() << "'" << std::endl;
  };
  set_ensure_dump_hook(print_command);
  bool has_passed = true;
  try {
    search.run();
  } catch (const Failure& failure) {
    if (replay(options.start, search.trace())) {
      std::cout << options.start << " failed: " << failure.what()
                << "\nThe replay passes, so fingerprint.cc misses a part of the state.\n";
    }
    print_command();
    has_passed = false;
  }
  set_ensure_dump_hook(nullptr);
  return has_passed;
}

Options parse(const std::vector<std::string>& words) {
  Options options;
  options.program = words.front();
  for (std::size_t i = 1; i < words.size(); ++i) {
    const std::string& flag = words[i];
    if (flag == "--milestones") {
      options.is_at_milestones = true;
    } else if (++i == words.size()) {
      throw std::invalid_argument{flag + " needs a value"};
    } else if (flag == "--start" && std::ranges::count(kStarts, words[i]) > 0) {
      options.start = words[i];
    } else if (flag == "--deviations") {
      options.deviations = static_cast<unsigned>(std::stoul(words[i]));
    } else if (flag == "--only") {
      options.only = split(words[i]);
    } else if (flag == "--replay") {
      options.replay = words[i];
    } else {
      throw std::invalid_argument{"unknown: " + flag + ' ' + words[i]};
    }
  }
  if (options.replay && options.start.empty())
    throw std::invalid_argument{"--replay needs --start"};
  return options;
}

bool run(Options options) {
  if (options.replay) return replay(options.start, *options.replay);
  if (!options.start.empty()) return search(options);
  return std::ranges::all_of(kStarts, [&](std::string_view start) {
    options.start = start;
    return search(options);
  });
}

}  // namespace
}  // namespace quorate::sim::explorer

int main(int argc, char** argv) {
  namespace explorer = quorate::sim::explorer;
  try {
    return explorer::run(explorer::parse({argv, argv + argc})) ? 0 : 1;
  } catch (const std::invalid_argument& error) {
    std::cerr << error.what() << "; see the first lines of tests/sim/explorer/explorer_main.cc\n";
    return 2;
  }
}
