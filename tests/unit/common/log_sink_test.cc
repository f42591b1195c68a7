#include "common/log/log_sink.h"

#include <fstream>
#include <sstream>
#include <thread>

#include <doctest/doctest.h>

#include "tests/unit/common/fake_clock.h"
#include "tests/unit/common/temp_dir.h"

using namespace quorate;
using namespace std::chrono_literals;

namespace {

std::string contents(const std::string& file) {
  std::ifstream in{file};
  std::ostringstream out;
  out << in.rdbuf();
  return out.str();
}

std::vector<std::string> lines(const std::string& file) {
  std::ifstream in{file};
  std::vector<std::string> all;
  for (std::string line; std::getline(in, line);) all.push_back(line);
  return all;
}

Log log_to(const std::vector<std::string>& outputs, const Clock& clock, bool is_sampled = true) {
  LogSinkOptions options;
  options.outputs = outputs;
  options.is_sampled = is_sampled;
  return Log{make_log_sink(options, clock).value(), LogLevel::info};
}

}  // namespace

TEST_CASE("a line is appended once to every named file") {
  const TempDir dir;
  const FakeClock clock{Clock::Wall{1767366245s}};
  const std::string a = dir.file("a.log");
  const std::string b = dir.file("b.log");
  std::ofstream{a} << "before\n";
  log_to({a, b, a}, clock).warn("disk is slow", {{"took", 2s}});

  const auto in_a = lines(a);
  REQUIRE(in_a.size() == 2);
  CHECK(in_a[0] == "before");
  CHECK(in_a[1].starts_with(
      R"({"level":"warn","ts":"2026-01-02T15:04:05.000000Z","caller":"common/)"));
  CHECK(in_a[1].ends_with(R"("msg":"disk is slow","took":"2s"})"));
  CHECK(contents(b) == in_a[1] + "\n");
}

TEST_CASE("a line is written even if no other line follows it") {
  const TempDir dir;
  const FakeClock clock;
  OutputSink sink{clock};
  LogSinkOptions options;
  options.outputs = {dir.file("log")};
  REQUIRE(sink.open(options).has_value());
  sink.write(LogLevel::debug, "now", {});
  sink.finish();
  CHECK(lines(options.outputs[0]).size() == 1);
}

TEST_CASE("a new list of outputs keeps the common ones open, and opens and closes the others") {
  const TempDir dir;
  const FakeClock clock;
  const std::string a = dir.file("a");
  const std::string b = dir.file("b");
  {
    OutputSink sink{clock};
    LogSinkOptions options;
    const auto say_to = [&](const std::vector<std::string>& outputs, const std::string& text) {
      options.outputs = outputs;
      REQUIRE(sink.open(options).has_value());
      sink.write(LogLevel::info, text, {});
    };
    say_to({a}, "1");
    say_to({a, b}, "2");
    say_to({b}, "3");
    options.outputs = {dir.file("missing/log")};
    CHECK_FALSE(sink.open(options).has_value());
    sink.write(LogLevel::info, "4", {});
  }
  CHECK(lines(a).size() == 2);
  CHECK(lines(b).size() == 3);
}

TEST_CASE("/dev/null among the outputs discards everything") {
  const TempDir dir;
  const FakeClock clock;
  const std::string file = dir.file("log");
  log_to({file, "/dev/null"}, clock).warn("lost");
  CHECK_FALSE(std::filesystem::exists(file));
}

TEST_CASE("an output that cannot be opened is an error that names it") {
  const TempDir dir;
  const FakeClock clock;
  LogSinkOptions options;
  options.outputs = {dir.file("missing/log")};
  CHECK(make_log_sink(options, clock).error().message == "open sink \"" + options.outputs[0] +
                                                             "\": open " + options.outputs[0] +
                                                             ": no such file or directory");
}

TEST_CASE("a frequent message is sampled, unless sampling is off") {
  const TempDir dir;
  FakeClock clock;
  const auto said = [&](const std::string& file, bool is_sampled) {
    {
      const Log log = log_to({file}, clock, is_sampled);
      for (int i = 0; i < 1000; ++i) log.warn("again");
    }  // the destructor writes the queued lines
    return lines(file).size();
  };
  CHECK(said(dir.file("sampled"), true) == 109);
  CHECK(said(dir.file("all"), false) == 1000);
}

TEST_CASE("lines of several threads stay whole") {
  const TempDir dir;
  const FakeClock clock;
  const std::string file = dir.file("log");
  {
    const Log log = log_to({file}, clock, false);
    const std::string text(300, 'x');
    std::vector<std::thread> threads;
    for (int t = 0; t < 4; ++t) {
      threads.emplace_back([log, &text] {
        for (int i = 0; i < 250; ++i) log.info(text);
      });
    }
    for (auto& thread : threads) thread.join();
  }
  const auto all = lines(file);
  CHECK(all.size() == 1000);
  for (const auto& line : all) CHECK(line.ends_with("x\"}"));
}

TEST_CASE("the console form is chosen by an option") {
  const TempDir dir;
  const FakeClock clock;
  LogSinkOptions options;
  options.outputs = {dir.file("log")};
  options.format = LogFormat::console;
  options.time = LogTime::seconds;
  Log{make_log_sink(options, clock).value(), LogLevel::info}.warn("m", {{"a", 1}});
  const std::string line = contents(options.outputs[0]);
  CHECK(line.starts_with("1970-01-01T00:00:00Z\twarn\tcommon/log_sink_test.cc:"));
  CHECK(line.ends_with("\tm\t{\"a\": 1}\n"));
}

TEST_CASE("levels are read in any case") {
  CHECK(parse_log_level("debug").value() == LogLevel::debug);
  CHECK(parse_log_level("WARN").value() == LogLevel::warn);
  CHECK(parse_log_level("").value() == LogLevel::info);
  CHECK(parse_log_level("dpanic").value() == LogLevel::panic);
  CHECK(parse_log_level("loud").error().message.starts_with("write debug, info, warn"));
}
