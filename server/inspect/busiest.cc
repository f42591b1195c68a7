#include "server/inspect/busiest.h"

#include <algorithm>
#include <iterator>
#include <utility>

namespace quorate::inspect {

void Busiest::advance(Clock::Steady now) {
  if (now - current_.begun >= kPeriod) previous_ = std::exchange(current_, {now, {}});
}

void Busiest::add(std::string_view name, Use use, Clock::Steady now) {
  advance(now);
  name = name.substr(0, kNameBytesMax);
  auto& names = current_.names;
  auto found = names.find(name);
  if (found == names.end() && names.size() == kNamesMax) {
    // Each step takes back an earlier request, so a request costs one step on average.
    for (auto each = names.begin(); each != names.end();) {
      each = --each->second.weight == 0 ? names.erase(each) : std::next(each);
    }
    return;
  }
  if (found == names.end()) found = names.emplace(name, Counts{}).first;
  ++found->second.weight;
  ++(use == Use::read ? found->second.reads : found->second.writes);
}

std::vector<Busiest::Rate> Busiest::rates(std::size_t limit, Clock::Steady now) {
  advance(now);
  const double seconds = std::chrono::duration<double>(now - previous_.begun).count();
  if (seconds <= 0) return {};
  auto both = previous_.names;
  for (const auto& [name, counts] : current_.names) {
    both[name].reads += counts.reads;
    both[name].writes += counts.writes;
  }
  std::vector<Rate> all;
  all.reserve(both.size());
  for (const auto& [name, counts] : both) {
    all.push_back({name, static_cast<double>(counts.reads) / seconds,
                   static_cast<double>(counts.writes) / seconds});
  }
  std::ranges::stable_sort(all, std::greater{}, [](const Rate& rate) {
    return rate.reads_per_second + rate.writes_per_second;
  });
  all.resize(std::min(all.size(), limit));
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
