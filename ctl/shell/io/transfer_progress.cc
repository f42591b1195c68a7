#include "ctl/shell/io/transfer_progress.h"

#include <algorithm>
#include <ostream>
#include <unistd.h>

#include <fmt/format.h>

#include "ctl/shell/io/terminal.h"
#include "ctl/shell/text/text.h"

namespace quorate::ctl {
namespace {

constexpr std::chrono::seconds kPlainInterval{10};
constexpr std::uint64_t kMinute = 60;
constexpr std::uint64_t kHour = 60 * kMinute;

std::string time_text(std::uint64_t seconds) {
  if (seconds < 2 * kMinute) return fmt::format("{} s", seconds);
  if (seconds < 2 * kHour) return fmt::format("{} min", seconds / kMinute);
  return fmt::format("{} h", seconds / kHour);
}

}  // namespace

std::string transfer_text(Unit unit, std::uint64_t done, std::uint64_t whole,
                          std::chrono::nanoseconds elapsed) {
  const auto amount = [&](std::uint64_t count) {
    return unit == Unit::bytes ? size_text(count) : std::to_string(count);
  };
  const std::string sizes =
      amount(done) + " of " + amount(whole) + (unit == Unit::keys ? " keys" : "");
  const double seconds = std::chrono::duration<double>(elapsed).count();
  const double rate = seconds > 0 ? static_cast<double>(done) / seconds : 0;
  if (rate < 1) return sizes;
  const auto rest = static_cast<double>(whole - std::min(done, whole));
  return fmt::format("{}, {}/s, {} left", sizes, amount(static_cast<std::uint64_t>(rate)),
                     time_text(static_cast<std::uint64_t>(rest / rate + 0.5)));
}

TransferProgress::TransferProgress(std::string what, Unit unit, std::ostream& err)
    : what_{std::move(what)},
      unit_{unit},
      err_{err},
      is_plain_{!is_terminal(STDERR_FILENO)},
      next_plain_{start_ + kPlainInterval},
      line_{err} {}

void TransferProgress::show(std::uint64_t done, std::uint64_t whole) {
  const auto now = Clock::now();
  if (line_.is_due()) {
    line_.show(progress_bar(done, whole) + ' ' + transfer_text(unit_, done, whole, now - start_));
  } else if (is_plain_ && now >= next_plain_) {
    err_ << what_ << ": " << transfer_text(unit_, done, whole, now - start_) << '\n' << std::flush;
    next_plain_ = now + kPlainInterval;
  }
}

}  // namespace quorate::ctl
