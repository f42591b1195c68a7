#include "server/wiring/auditing.h"

#include <chrono>
#include <stdexcept>
#include <utility>

namespace quorate {

Auditing::Auditing(Runtime& runtime)
    : runtime_{runtime}, lost_lines_{runtime.metrics.server.audit_lines_lost} {
  const config::Config& config = runtime.config;
  if (config.log.audit_output.empty()) return;
  auto opened = audit::AuditLog::open(
      {config.log.audit_output, config.member.name, config.log.audits_reads}, runtime.clock);
  if (!opened) {
    throw std::runtime_error{
        "cannot write the audit log: " + opened.error().message +
        ". Set --audit-log to a file in a directory that this user can write to"};
  }
  log_ = *std::move(opened);
  own_changes_.emplace(*log_);
}

void Auditing::count_lost_lines() {
  const std::uint64_t lost = log_ == nullptr ? 0 : log_->lost_lines();
  if (lost == lost_lines_.value()) return;
  lost_lines_.add(lost - lost_lines_.value());
  const Clock::Steady now = runtime_.clock.now();
  lost_at_ = now;
  if (warned_at_ && now - *warned_at_ < std::chrono::minutes{1}) return;
  warned_at_ = now;
  runtime_.log.warn("the audit log is dropping lines; check that its disk is not full or slow",
                    {{"audit-log", runtime_.config.log.audit_output}, {"lost-so-far", lost}});
}

std::uint64_t Auditing::lines_lost_lately() {
  constexpr std::chrono::minutes kLately{30};  // as in the alert QuorateAuditLinesLost
  count_lost_lines();
  return lost_at_ && runtime_.clock.now() - *lost_at_ < kLately ? lost_lines_.value() : 0;
}

void Auditing::start(Index last) const {
  if (log_ != nullptr) log_->start(last);
}

void Auditing::stop(Index last) const {
  if (log_ != nullptr) log_->stop(last);
}

}  // namespace quorate
