#include "ctl/overview/top/top_text.h"

#include <algorithm>
#include <array>
#include <cmath>

#include <fmt/format.h>

namespace quorate::ctl::overview {
namespace {

using Lines = std::vector<std::string>;

constexpr std::size_t kTopNameColumns = 34;
constexpr std::size_t kTopClientColumns = 29;
constexpr std::size_t kTopBarColumns = 18;

std::string rate_text(double rate) {
  if (!(rate > 0)) return "0";
  return rate < 9.95 ? fmt::format("{:.1f}", rate) : count_text(std::llround(std::min(rate, 1e15)));
}

std::string byte_rate_text(double rate) {
  return rate >= 0.5 ? bytes_text(std::llround(std::min(rate, 1e15))) + "/s" : "0";
}

std::string name_cell(const std::string& name, std::size_t columns = kTopNameColumns) {
  return "  " + padded(cut(shown(name), columns), columns);
}

Lines methods_section(const Load& load, const Style& style) {
  if (load.methods.empty()) return {};
  Lines lines{style.paint(Ink::dim, fmt::format("{}{:>12}{:>10}{:>11}{:>11}", name_cell("METHOD"),
                                                "REQUESTS/S", "FAILED/S", "MEDIAN", "99%"))};
  for (const auto& [name, method] : ranked(load.methods)) {
    lines.push_back(
        fmt::format("{}{:>12}{}{:>11}{:>11}", name_cell(name), rate_text(method.requests),
                    style.paint(method.failures > 0 ? Ink::red : Ink::plain,
                                fmt::format("{:>10}", rate_text(method.failures))),
                    latency_text(method.latency(0.5)), latency_text(method.latency(0.99))));
  }
  return lines;
}

Lines prefixes_section(const std::map<std::string, KeyLoad>& names, const Style& style) {
  if (names.empty()) return {};
  Lines lines{style.paint(
      Ink::dim, fmt::format("{}{:>12}{:>10}", name_cell("PREFIX"), "READS/S", "WRITES/S"))};
  const auto list = ranked(names);
  const double most = list.front().second.reads + list.front().second.writes;
  for (const auto& [bytes, use] : list) {
    // A range over all keys begins at the key \0.
    const std::string name = bytes == std::string(1, '\0') ? "(all keys)" : style.key(bytes);
    std::string line = fmt::format("{}{:>12}{:>10}    {}", name_cell(name), rate_text(use.reads),
                                   rate_text(use.writes),
                                   style.bar(use.writes / most, use.reads / most, kTopBarColumns));
    line.erase(line.find_last_not_of(' ') + 1);
    lines.push_back(std::move(line));
  }
  return lines;
}

Lines clients_section(const std::map<std::string, KeyLoad>& clients, const Style& style) {
  if (clients.empty()) return {};
  const auto row = [](const std::string& name, const auto&... cells) {
    return fmt::format("{} {:>7} {:>8} {:>8} {:>8} {:>7} {:>5}", name_cell(name, kTopClientColumns),
                       cells...);
  };
  Lines lines{style.paint(
      Ink::dim, row("CLIENT", "READS/S", "WRITES/S", "READ", "WRITTEN", "WATCHES", "CONNS"))};
  for (const auto& [name, use] : ranked_by_share(clients)) {
    lines.push_back(row(name, rate_text(use.reads), rate_text(use.writes),
                        byte_rate_text(use.read_bytes), byte_rate_text(use.written_bytes),
                        count_text(static_cast<std::int64_t>(use.watches)),
                        count_text(static_cast<std::int64_t>(use.connections))));
  }
  return lines;
}

std::string summary_line(const Load& load, const std::string& clock, const Style& style) {
  if (load.endpoints.empty()) return clock + "  no metrics";
  const MethodLoad total = load.total();
  std::string figures = rate_text(total.requests) + " requests/s";
  if (total.failures > 0) figures += ", " + rate_text(total.failures) + " failed";
  if (const auto slow = total.latency(0.99)) figures += ", 99% in " + latency_text(slow);
  const std::string where = load.endpoints.size() == 1
                                ? shown(load.endpoints[0])
                                : counted(std::ssize(load.endpoints), "endpoint");
  const std::size_t used = std::min(clock.size() + figures.size() + 4, kColumns);
  return fmt::format("{}  {}  {}", clock, style.paint(Ink::bold, figures),
                     style.paint(Ink::dim, cut(where, kColumns - used)));
}

Lines remarks_of(const Load& load, const Style& style) {
  Lines lines;
  for (const auto& [endpoint, error] : load.failures) {
    lines.push_back(style.paint(Ink::red, cut("! " + shown(endpoint + ": " + error), kColumns)));
  }
  const auto remark = [&](const std::string& text) {
    lines.push_back(style.paint(Ink::dim, text));
  };
  const MethodLoad total = load.total();
  if (load.has_etcd) {
    remark("  etcd does not report the busiest prefixes and clients.");
    if (total.requests > 0 && total.latencies.empty()) {
      remark("  It reports latencies only with --metrics=extensive.");
    }
  } else if (load.clients.empty() && !load.endpoints.empty()) {
    remark("  With authentication, only root sees the busiest prefixes and clients.");
  }
  return lines;
}

}  // namespace

Lines top_lines(const Load& load, const std::string& clock, std::size_t lines_max,
                const Style& style) {
  std::array<Lines, 4> sections{methods_section(load, style),
                                prefixes_section(load.prefixes, style),
                                clients_section(load.clients, style), remarks_of(load, style)};
  const auto height = [&] {
    std::size_t sum = 1;
    for (const Lines& section : sections) sum += section.empty() ? 0 : section.size() + 1;
    return sum;
  };
  // The longest table gives up its last row, as long as it keeps its heading and one row.
  while (height() > lines_max) {
    Lines& longest = *std::ranges::max_element(sections.begin(), sections.end() - 1, {},
                                               [](const Lines& table) { return table.size(); });
    if (longest.size() <= 2) break;
    longest.pop_back();
  }
  Lines lines{summary_line(load, clock, style)};
  for (const Lines& section : sections) {
    if (!section.empty()) lines.emplace_back();
    lines.insert(lines.end(), section.begin(), section.end());
  }
  lines.resize(std::min(lines.size(), lines_max));
  return lines;
}

}  // namespace quorate::ctl::overview
