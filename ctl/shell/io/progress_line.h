// A line at the bottom of a terminal that shows progress. Without a terminal, nothing is printed.
#pragma once

#include <chrono>
#include <cstdint>
#include <iosfwd>
#include <string>

namespace quorate::ctl {

class ProgressLine {
 public:
  // Prints on `err` if that wants notes (hint.h). `err` must outlive this object.
  explicit ProgressLine(std::ostream& err);
  ~ProgressLine() { clear(); }
  ProgressLine(const ProgressLine&) = delete;
  ProgressLine& operator=(const ProgressLine&) = delete;

  // True if show() would redraw the line now. The rate of redraws is limited.
  [[nodiscard]] bool is_due() const;
  void show(const std::string& text);
  void clear();

 private:
  std::ostream& err_;
  const bool is_seen_;
  bool has_text_ = false;
  std::chrono::steady_clock::time_point next_{};
};

// "[=====     ] 50%": how much of `whole` is done.
[[nodiscard]] std::string progress_bar(std::uint64_t done, std::uint64_t whole);

}  // namespace quorate::ctl
