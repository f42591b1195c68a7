#include "common/log/log_sink.h"

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <map>
#include <poll.h>
#include <set>
#include <unistd.h>

#include <fmt/format.h>

#include "common/fs/descriptor.h"
#include "common/log/journal_sink.h"
#include "common/log/log_file.h"
#include "common/log/log_queue.h"
#include "common/log/log_sampler.h"
#include "common/text/go_text.h"

namespace quorate {
namespace {

Result<std::unique_ptr<LogOutput>> open_output(const std::string& name,
                                               const LogSinkOptions& options, const Clock& clock) {
  if (name == "stderr") return make_standard_output(STDERR_FILENO);
  if (name == "stdout") return make_standard_output(STDOUT_FILENO);
  if (name == "systemd/journal") return make_journal_sink(kJournalSocket);
  if (options.rotation) return make_rotating_file(name, *options.rotation, clock);
  auto file = open_log_file(name, 0666);
  if (file) return file;
  return Error{Code::invalid_argument,
               fmt::format("open sink {}: {}", go_quoted(name), file.error().message)};
}

// The format of lines. Atomic, because the queues' threads format their notes with it.
struct Form {
  std::atomic<LogFormat> format{LogFormat::json};
  std::atomic<LogTime> time{LogTime::microseconds};

  [[nodiscard]] std::string line(const Clock& clock, LogLevel level, const LogMessage& message,
                                 LogFields fields) const {
    return log_line(format, time, clock.wall(), level, message, fields) + '\n';
  }
};

}  // namespace

struct OutputSink::State {
  explicit State(const Clock& c) : clock{c} {}

  const Clock& clock;
  const std::shared_ptr<Form> form = std::make_shared<Form>();  // shared with the queues' threads
  bool is_sampled = true;
  LogSampler sampler;
  std::map<std::string, std::shared_ptr<LogQueue>> queues;  // by name; shared while open() runs
  std::vector<std::shared_ptr<LogQueue>> left;              // replaced by open(), but still writing

  [[nodiscard]] LogQueue::Note note() const {
    return [&time = clock, own_form = form](std::uint64_t dropped) {
      return own_form->line(time, LogLevel::warn,
                            "log lines were dropped: the log output was blocked",
                            {{"dropped", dropped}});
    };
  }

  [[nodiscard]] bool is_written() const noexcept {
    for (const auto& [name, queue] : queues) {
      if (!queue->is_empty()) return false;
    }
    return std::all_of(left.begin(), left.end(),
                       [](const auto& queue) { return queue->is_empty(); });
  }
};

OutputSink::OutputSink(const Clock& clock) : state_{std::make_unique<State>(clock)} {}

OutputSink::~OutputSink() = default;

Status OutputSink::open(const LogSinkOptions& options) {
  std::set<std::string> names;
  for (const std::string& name : options.outputs) names.insert(name == "default" ? "stderr" : name);
  if (names.contains("/dev/null")) names.clear();
  std::map<std::string, std::shared_ptr<LogQueue>> queues;
  for (const std::string& name : names) {
    if (const auto found = state_->queues.find(name); found != state_->queues.end()) {
      queues.insert(*found);
      continue;
    }
    auto output = open_output(name, options, state_->clock);
    if (!output) return output.error();
    queues.emplace(name, std::make_shared<LogQueue>(std::move(*output), state_->note()));
  }
  for (const auto& [name, queue] : state_->queues) {
    if (!queues.contains(name) && !queue->is_empty()) state_->left.push_back(queue);
  }
  state_->queues = std::move(queues);
  state_->form->format = options.format;
  state_->form->time = options.time;
  state_->is_sampled = options.is_sampled;
  return {};
}

void OutputSink::write(LogLevel level, const LogMessage& message, LogFields fields) {
  if (state_->queues.empty()) return;
  if (state_->is_sampled && !state_->sampler.admits(level, message.text, state_->clock.now())) {
    return;
  }
  const std::string line = state_->form->line(state_->clock, level, message, fields);
  for (const auto& [name, queue] : state_->queues) queue->push(level, line);
}

void OutputSink::tell(std::string text) const {
  const auto queue = state_->queues.find("stderr");
  if (queue != state_->queues.end()) return queue->second->push(LogLevel::info, std::move(text));
  (void)write_all(STDERR_FILENO, text);
}

void OutputSink::reopen() const {
  for (const auto& [name, queue] : state_->queues) queue->reopen();
}

void OutputSink::finish() const noexcept {
  constexpr int kMillisecondsMax = 2000;
  const int error = errno;  // restored below, for the code that a signal interrupted
  for (int i = 0; i < kMillisecondsMax && !state_->is_written(); ++i) ::poll(nullptr, 0, 1);
  errno = error;
}

Result<std::shared_ptr<LogSink>> make_log_sink(const LogSinkOptions& options, const Clock& clock) {
  auto sink = std::make_shared<OutputSink>(clock);
  if (const Status opened = sink->open(options); !opened) return opened.error();
  return std::shared_ptr<LogSink>{std::move(sink)};
}

Result<LogLevel> parse_log_level(std::string_view text) {
  if (text.empty()) return LogLevel::info;
  std::string lower{text};
  std::transform(lower.begin(), lower.end(), lower.begin(),
                 [](char c) { return static_cast<char>(c >= 'A' && c <= 'Z' ? c | 0x20 : c); });
  if (lower == "dpanic") return LogLevel::panic;
  for (const LogLevel level : {LogLevel::debug, LogLevel::info, LogLevel::warn, LogLevel::error,
                               LogLevel::panic, LogLevel::fatal}) {
    if (lower == log_level_name(level)) return level;
  }
  return Error{Code::invalid_argument, "write debug, info, warn, error, panic or fatal"};
}

}  // namespace quorate
