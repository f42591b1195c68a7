#include "ctl/offline/error_log.h"

#include <ostream>

#include "common/log/log_line.h"
#include "ctl/shell/io/hint.h"

namespace quorate::ctl::offline {
namespace {

class ErrorLog final : public LogSink {
 public:
  explicit ErrorLog(std::ostream& err) : err_{err} {}
  void write(LogLevel level, const LogMessage& message, LogFields fields) override {
    err_ << log_line(LogFormat::console, LogTime::seconds, SystemClock{}.wall(), level, message,
                     fields)
         << '\n';
  }

 private:
  std::ostream& err_;
};

}  // namespace

Log make_error_log(std::ostream& err, LogLevel least) {
  if (are_notes_muted(err) && least == LogLevel::info) least = LogLevel::warn;
  return {std::make_shared<ErrorLog>(err), least};
}

}  // namespace quorate::ctl::offline
