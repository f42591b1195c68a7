// The text format Prometheus scrapes, version 0.0.4, to the byte as Go's client writes it.
// https://prometheus.io/docs/instrumenting/exposition_formats/
#pragma once

#include <string>
#include <utility>
#include <vector>

namespace quorate::metrics {

inline constexpr const char* kContentType = "text/plain; version=0.0.4; charset=utf-8";

enum class MetricType { counter, gauge, histogram, summary };

// What one cell holds at a scrape.
struct Series {
  using Labels = std::vector<std::pair<std::string, std::string>>;  // names and values

  Labels labels{};
  double value = 0;  // of a histogram or a summary: the sum
  double count = 0;  // of a histogram or a summary
  // A histogram's bounds with their cumulative counts, or a summary's quantiles with their values.
  std::vector<std::pair<double, double>> steps{};
};

// All cells of one name at a scrape.
struct Reading {
  std::string name;
  std::string help;
  MetricType type = MetricType::gauge;
  std::vector<Series> series{};
  std::vector<std::string> label_names{};  // of a Family, which may have no series yet
};

// Readings in the order given; within each, labels by name and series by label values.
[[nodiscard]] std::string exposition(std::vector<Reading> readings);

// "0.001", "2.147483648e+09", "+Inf": the shortest digits that read back as the same number, with
// an exponent below 1e-4 and from 1e6 on.
[[nodiscard]] std::string go_number(double value);

}  // namespace quorate::metrics
