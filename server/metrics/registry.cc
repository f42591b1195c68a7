#include "server/metrics/registry.h"

#include <algorithm>
#include <limits>

#include "common/ensure.h"
#include "server/metrics/text.h"

namespace quorate::metrics {
namespace {

Series value_of(const Counter& counter) {
  return {.value = static_cast<double>(counter.value())};
}

Series value_of(const Gauge& gauge) {
  return {.value = gauge.value()};
}

// Count and buckets are made of the same reads, so they always agree.
Series value_of(const Histogram& histogram) {
  Series series;
  const Buckets& buckets = histogram.buckets();
  std::uint64_t count = 0;
  for (std::size_t i = 0; i <= buckets.count; ++i) {
    count += histogram.count_in(i);
    const double bound =
        i < buckets.count ? buckets.bounds[i] : std::numeric_limits<double>::infinity();
    series.steps.emplace_back(bound, static_cast<double>(count));
  }
  series.count = static_cast<double>(count);
  series.value = histogram.sum();
  return series;
}

template <class Kind>
constexpr MetricType type_of() {
  if (std::is_same_v<Kind, Counter>) return MetricType::counter;
  return std::is_same_v<Kind, Gauge> ? MetricType::gauge : MetricType::histogram;
}

template <class Kind>
auto filler(const Kind& cell) {
  return [&cell](Reading& family) {
    family.type = type_of<Kind>();
    family.series.push_back(value_of(cell));
  };
}

template <class Kind>
auto filler(const Family<Kind>& cells) {
  return [&cells](Reading& family) {
    family.type = type_of<Kind>();
    family.label_names = cells.labels();
    cells.for_each([&](const std::vector<std::string>& values, const Kind& cell) {
      Series series = value_of(cell);
      for (std::size_t i = 0; i < values.size(); ++i) {
        series.labels.emplace_back(cells.labels()[i], values[i]);
      }
      family.series.push_back(std::move(series));
    });
  };
}

}  // namespace

Registry::Registry()
    : scrapes_in_flight_{*this, "promhttp_metric_handler_requests_in_flight",
                         "Scrapes in progress, including this one."},
      scrapes_{*this,
               "promhttp_metric_handler_requests_total",
               "Earlier scrapes, by HTTP status.",
               {"code"}} {
  for (const char* code : {"200", "500", "503"}) scrapes_.with({code});
}

Registry::~Registry() = default;

void Registry::add(std::string_view name, std::string_view help,
                   std::function<void(Reading&)> fill) {
  const bool is_new = entries_.emplace(name, Entry{std::string{help}, std::move(fill)}).second;
  ENSURE(is_new);
}

void Registry::add(std::string_view name, std::string_view help, const Counter& counter) {
  add(name, help, filler(counter));
}
void Registry::add(std::string_view name, std::string_view help, const Gauge& gauge) {
  add(name, help, filler(gauge));
}
void Registry::add(std::string_view name, std::string_view help, const Histogram& histogram) {
  add(name, help, filler(histogram));
}
void Registry::add(std::string_view name, std::string_view help, const Family<Counter>& counters) {
  add(name, help, filler(counters));
}
void Registry::add(std::string_view name, std::string_view help, const Family<Gauge>& gauges) {
  add(name, help, filler(gauges));
}
void Registry::add(std::string_view name, std::string_view help,
                   const Family<Histogram>& histograms) {
  add(name, help, filler(histograms));
}

void Registry::add(Collector collector) {
  collectors_.push_back(std::move(collector));
}

std::vector<Reading> Registry::collect() const {
  std::vector<Reading> families;
  for (const auto& [name, entry] : entries_) {
    Reading family;
    family.name = name;
    family.help = entry.help;
    entry.fill(family);
    families.push_back(std::move(family));
  }
  for (const Collector& collector : collectors_) {
    auto more = collector();
    std::move(more.begin(), more.end(), std::back_inserter(families));
  }
  std::sort(families.begin(), families.end(),
            [](const Reading& a, const Reading& b) { return a.name < b.name; });
  return families;
}

std::string Registry::scrape() {
  scrapes_in_flight_.add(1);
  std::vector<Reading> families = collect();
  std::erase_if(families, [](const Reading& family) { return family.series.empty(); });
  std::string page = exposition(std::move(families));
  scrapes_in_flight_.add(-1);
  scrapes_.with({"200"}).add();
  return page;
}

}  // namespace quorate::metrics
