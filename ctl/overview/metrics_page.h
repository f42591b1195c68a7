// The samples on a page of /metrics, in Prometheus' text format. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace quorate::ctl::overview {

struct Metric {
  std::string labels;  // {a="b",c="d"}, or empty
  double value = 0;

  // Empty if there is no such label. Only for values without quotes in them.
  [[nodiscard]] std::string label(std::string_view name) const;
  // The value as a count, which is never negative.
  [[nodiscard]] std::int64_t count() const;
};

[[nodiscard]] std::vector<Metric> metrics_named(std::string_view page, std::string_view name);
// The count of the first sample with this name.
[[nodiscard]] std::optional<std::int64_t> gauge(std::string_view page, std::string_view name);

}  // namespace quorate::ctl::overview
