#include "server/inspect/busiest.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "common/request_weight.h"

namespace quorate::inspect {

Load& Load::operator+=(const Load& other) {
  reads += other.reads;
  writes += other.writes;
  read_bytes += other.read_bytes;
  written_bytes += other.written_bytes;
  return *this;
}

std::uint64_t Load::weight() const {
  return (reads + writes) * kBytesPerRequest + read_bytes + written_bytes;
}

void Busiest::advance(Clock::Steady now) {
  if (now - current_.begun >= kPeriod) previous_ = std::exchange(current_, {now, {}});
}

void Busiest::add(std::string_view name, const Load& load, Clock::Steady now) {
  advance(now);
  name = name.substr(0, kNameBytesMax);
  auto& names = current_.names;
  auto found = names.find(name);
  std::uint64_t weight = load.weight();
  if (found == names.end() && names.size() == kNamesMax) {
    // The newcomer and each name lose the same weight. A step takes back the weight of an earlier
    // request or drops a name, so a request costs about one step on average.
    std::uint64_t lost = weight;
    for (const auto& [other, counts] : names) lost = std::min(lost, counts.weight);
    lost = std::max<std::uint64_t>(lost, kBytesPerRequest);
    for (auto each = names.begin(); each != names.end();) {
      each->second.weight -= std::min(lost, each->second.weight);
      each = each->second.weight == 0 ? names.erase(each) : std::next(each);
    }
    if (weight <= lost) return;
    weight -= lost;
  }
  if (found == names.end()) found = names.emplace(name, Counts{}).first;
  found->second.weight += weight;
  found->second.load += load;
}

std::vector<Busiest::Rate> Busiest::rates(std::size_t limit, Clock::Steady now) {
  advance(now);
  const double seconds = std::chrono::duration<double>(now - previous_.begun).count();
  if (seconds <= 0) return {};
  auto both = previous_.names;
  for (const auto& [name, counts] : current_.names) both[name].load += counts.load;
  std::vector<std::pair<std::string, Counts>> ranked{both.begin(), both.end()};
  std::ranges::stable_sort(ranked, std::greater{},
                           [](const auto& each) { return each.second.load.weight(); });
  ranked.resize(std::min(ranked.size(), limit));
  const auto rate = [seconds](std::uint64_t count) { return static_cast<double>(count) / seconds; };
  std::vector<Rate> all;
  all.reserve(ranked.size());
  for (const auto& [name, counts] : ranked) {
    const Load& load = counts.load;
    all.push_back({name, rate(load.reads), rate(load.writes), rate(load.read_bytes),
                   rate(load.written_bytes)});
  }
  return all;
}

std::string_view counted_prefix(std::string_view key) {
  key = key.substr(0, Busiest::kNameBytesMax);
  const std::size_t first = key.find('/', 1);
  if (first == std::string_view::npos) return key;
  const std::size_t second = key.find('/', first + 1);
  return key.substr(0, (second == std::string_view::npos ? first : second) + 1);
}

}  // namespace quorate::inspect
