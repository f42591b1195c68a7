// Prints the HELP and TYPE lines of every metric family, and a line with the names of its labels.
// A scrape would omit the families that have no series yet.
#include <iostream>

#include "server/metrics/metrics.h"
#include "server/metrics/text.h"

int main() {
  using namespace quorate::metrics;
  const Metrics metrics{Detail::extensive};
  for (Reading& family : metrics.registry.collect()) {
    if (family.label_names.empty() && !family.series.empty()) {  // made by a collector
      for (const auto& label : family.series[0].labels) family.label_names.push_back(label.first);
    }
    family.series.clear();
    std::cout << exposition({family}) << "# LABELS";
    for (const std::string& name : family.label_names) std::cout << ' ' << name;
    std::cout << '\n';
  }
}
