#include "ctl/overview/metrics_page.h"

#include <algorithm>
#include <cstdlib>

namespace quorate::ctl::overview {

std::string Metric::label(std::string_view name) const {
  for (const char before : {'{', ','}) {
    const std::string start = before + std::string{name} + "=\"";
    const auto at = labels.find(start);
    if (at == std::string::npos) continue;
    const auto first = at + start.size();
    return labels.substr(first, labels.find('"', first) - first);
  }
  return {};
}

std::int64_t Metric::count() const {
  return value > 0 ? static_cast<std::int64_t>(std::min(value, 9e18)) : 0;
}

std::vector<Metric> metrics_named(std::string_view page, std::string_view name) {
  std::vector<Metric> found;
  while (!page.empty()) {
    std::string_view line = page.substr(0, page.find('\n'));
    page.remove_prefix(std::min(page.size(), line.size() + 1));
    if (!line.starts_with(name)) continue;
    line.remove_prefix(name.size());
    const auto blank = line.rfind(' ');
    if (blank == std::string_view::npos || (blank > 0 && line[0] != '{')) continue;
    const std::string number{line.substr(blank + 1)};
    found.push_back({std::string{line.substr(0, blank)}, std::strtod(number.c_str(), nullptr)});
  }
  return found;
}

std::optional<std::int64_t> gauge(std::string_view page, std::string_view name) {
  const auto found = metrics_named(page, name);
  return found.empty() ? std::nullopt : std::optional{found.front().count()};
}

}  // namespace quorate::ctl::overview
