// All metrics by name, and the text of /metrics.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "server/metrics/family.h"

namespace quorate::metrics {

struct Reading;  // see text.h

// Filled at start-up, before the first scrape; from then on scrape() may be called on any thread.
// The added cells must live as long as the registry. Each name may be added only once.
class Registry {
 public:
  Registry();
  ~Registry();
  Registry(const Registry&) = delete;
  Registry& operator=(const Registry&) = delete;

  // One cell may have several names.
  void add(std::string_view name, std::string_view help, const Counter& counter);
  void add(std::string_view name, std::string_view help, const Gauge& gauge);
  void add(std::string_view name, std::string_view help, const Histogram& histogram);
  void add(std::string_view name, std::string_view help, const Family<Counter>& counters);
  void add(std::string_view name, std::string_view help, const Family<Gauge>& gauges);
  void add(std::string_view name, std::string_view help, const Family<Histogram>& histograms);

  // Families that are made anew for each scrape, with names of their own.
  using Collector = std::function<std::vector<Reading>()>;
  void add(Collector collector);

  // The text of all families that have a cell, by name. Counts the scrape, as Go's handler does.
  [[nodiscard]] std::string scrape();
  // All families by name, including those that have no cell yet.
  [[nodiscard]] std::vector<Reading> collect() const;

 private:
  struct Entry {
    std::string help;
    std::function<void(Reading&)> fill;
  };
  void add(std::string_view name, std::string_view help, std::function<void(Reading&)> fill);

  std::map<std::string, Entry, std::less<>> entries_;
  std::vector<Collector> collectors_;
  Gauge scrapes_in_flight_;
  Family<Counter> scrapes_;
};

}  // namespace quorate::metrics
