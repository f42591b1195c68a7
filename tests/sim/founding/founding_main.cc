// Simulates the founding of clusters.
//
//   founding_sim_test [--seed FIRST] [--seeds COUNT] [--trace]
#include <cinttypes>
#include <cstdio>
#include <stdexcept>
#include <string>
#include <vector>

#include "tests/sim/founding/world.h"

namespace {

// Random runs hardly reach this: a machine falls silent after the promise, and may have given a
// rival one.
bool waits_for_silence_after_promise() {
  using namespace quorate;
  found::Founder founder{
      {.machine = {{}, "b", {Url::parse("http://b:2380").value()}}, .expected = 1}, Rng{1}};
  found::Survey survey;
  if (!founder.step(survey).must_save) return false;
  survey.has_heard_all = false;
  survey.silent.push_back({"http://a:2380", "silent"});
  return founder.step(survey).verdict == found::Verdict::wait;
}

}  // namespace

int main(int argc, char** argv) {
  namespace founding = quorate::sim::founding;
  const std::vector<std::string> words{argv + 1, argv + argc};
  std::uint64_t first = 1;
  std::uint64_t seeds = 5000;
  bool traces = false;
  for (std::size_t i = 0; i < words.size(); ++i) {
    if (words[i] == "--trace") {
      traces = true;
    } else if (i + 1 < words.size() && (words[i] == "--seed" || words[i] == "--seeds")) {
      std::uint64_t& number = words[i] == "--seed" ? first : seeds;
      number = std::stoull(words[++i]);
    } else {
      std::printf("usage: %s [--seed FIRST] [--seeds COUNT] [--trace]\n", argv[0]);
      return 2;
    }
  }
  if (!waits_for_silence_after_promise()) {
    std::printf("a case failed: a machine starts although a possible rival is silent\n");
    return 1;
  }
  std::printf("seeds %" PRIu64 " to %" PRIu64 "\n", first, first + seeds - 1);
  founding::Counts counts;
  for (std::uint64_t seed = first; seed < first + seeds; ++seed) {
    try {
      founding::World{seed, traces, counts}.run();
    } catch (const std::runtime_error& error) {
      std::printf("seed %" PRIu64 " failed: %s\nreplay: %s --seed %" PRIu64 " --seeds 1 --trace\n",
                  seed, error.what(), argv[0], seed);
      return 1;
    }
  }
  std::printf("%" PRIu64 " clusters founded, %" PRIu64 " joins, %" PRIu64
              " promises called off; %" PRIu64 " runs ended in need of an operator\n",
              counts.founded, counts.joined, counts.called_off, counts.without_quorum);
  return 0;
}
