// Where log lines go: standard error or output, files, the system's journal.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/clock.h"
#include "common/log/log.h"
#include "common/log/log_line.h"
#include "common/log/rotating_file.h"
#include "common/result.h"

namespace quorate {

struct LogSinkOptions {
  LogFormat format = LogFormat::json;
  LogTime time = LogTime::microseconds;
  // "default" and "stderr" (the same), "stdout", "systemd/journal", or paths of files to append
  // to. Each is used once, however often it is named; "/dev/null" among them discards everything.
  std::vector<std::string> outputs{"default"};
  std::optional<RotationLimits> rotation;  // of files
  bool is_sampled = true;                  // see log_sampler.h
};

// Writes lines to their outputs. No output holds up the caller, nor another output: each has a
// queue and a thread (log_queue.h). Thread: any thread.
class OutputSink final : public LogSink {
 public:
  // Requires: `clock` outlives the sink. Until open() says where, lines go nowhere.
  explicit OutputSink(const Clock& clock);
  ~OutputSink() override;

  // Switches to the outputs in `options`. An open output that is named again stays open.
  // Requires: no other thread uses the sink yet. Fails, and changes nothing, if an output cannot be
  // opened.
  Status open(const LogSinkOptions& options);

  void write(LogLevel level, const LogMessage& message, LogFields fields) override;

  // Writes plain text to standard error, behind the lines that are queued for it.
  void tell(std::string text) const;

  // Opens the files anew, because another program may have renamed them. Does not wait.
  void reopen() const;

  // Waits until every line is written, two seconds at most. For the moment before the process
  // ends. Safe in a signal handler.
  void finish() const noexcept;

 private:
  struct State;
  std::unique_ptr<State> state_;
};

// Makes an OutputSink and opens it.
Result<std::shared_ptr<LogSink>> make_log_sink(const LogSinkOptions& options, const Clock& clock);

// "debug" to "fatal" in any case, "" is info. The error lists the levels.
Result<LogLevel> parse_log_level(std::string_view text);

}  // namespace quorate
