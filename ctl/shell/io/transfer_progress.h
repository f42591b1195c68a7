// Shows the progress of a long copy: as a bar on a terminal, otherwise as an occasional plain line.
#pragma once

#include <chrono>
#include <cstdint>
#include <iosfwd>
#include <string>

#include "ctl/shell/io/progress_line.h"

namespace quorate::ctl {

enum class Unit : bool { bytes, keys };

class TransferProgress {
 public:
  // `what` begins each plain line: "saving". All output goes to `err`, which must outlive this.
  TransferProgress(std::string what, Unit unit, std::ostream& err);

  // Call it as often as is convenient.
  void show(std::uint64_t done, std::uint64_t whole);
  void clear() { line_.clear(); }

 private:
  using Clock = std::chrono::steady_clock;

  const std::string what_;
  const Unit unit_;
  std::ostream& err_;
  const bool is_plain_;  // standard error is not a terminal
  const Clock::time_point start_ = Clock::now();
  Clock::time_point next_plain_;
  ProgressLine line_;
};

// "12 MB of 24 MB, 200 MB/s, 3 s left", or "12 of 24 keys, 6/s, 2 s left". The rate is the average
// since the start.
[[nodiscard]] std::string transfer_text(Unit unit, std::uint64_t done, std::uint64_t whole,
                                        std::chrono::nanoseconds elapsed);

}  // namespace quorate::ctl
