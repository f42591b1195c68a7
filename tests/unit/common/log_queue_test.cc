#include "common/log/log_queue.h"

#include <condition_variable>
#include <mutex>
#include <vector>

#include <doctest/doctest.h>

using namespace quorate;

namespace {

// Records the lines that an output receives, and decides whether a write blocks or fails. The test
// shares it with the output, because the queue's thread may outlive the test's queue.
class Place {
 public:
  enum class State { open, blocked, full };

  void become(State state) {
    const std::lock_guard lock{mutex_};
    state_ = state;
    changed_.notify_all();
  }
  // Waits until the line with this number has been written.
  std::string line(std::size_t number) {
    std::unique_lock lock{mutex_};
    changed_.wait(lock, [&] { return lines_.size() > number; });
    return lines_[number];
  }
  void wait_until_asked() {
    std::unique_lock lock{mutex_};
    changed_.wait(lock, [&] { return asked_ > 0; });
  }

  bool write(std::string_view line) {
    std::unique_lock lock{mutex_};
    ++asked_;
    changed_.notify_all();
    changed_.wait(lock, [&] { return state_ != State::blocked; });
    if (state_ == State::full) return false;
    lines_.emplace_back(line);
    changed_.notify_all();
    return true;
  }

 private:
  std::mutex mutex_;  // guards the other members; the test's thread and the queue's use them
  std::condition_variable changed_;
  State state_ = State::open;
  int asked_ = 0;
  std::vector<std::string> lines_;
};

class Output final : public LogOutput {
 public:
  explicit Output(std::shared_ptr<Place> place) : place_{std::move(place)} {}
  bool write(LogLevel /*level*/, std::string_view line) override { return place_->write(line); }

 private:
  std::shared_ptr<Place> place_;
};

struct QueueFixture {
  std::shared_ptr<Place> place = std::make_shared<Place>();
  std::unique_ptr<LogQueue> queue = std::make_unique<LogQueue>(
      std::make_unique<Output>(place),
      [](std::uint64_t dropped) { return std::to_string(dropped) + " dropped\n"; });
};

const std::string kLarge(300'000, 'x');

}  // namespace

TEST_CASE("a blocked output holds up no caller; excess lines are dropped and counted") {
  QueueFixture f;
  f.place->become(Place::State::blocked);
  for (int i = 0; i < 10; ++i) f.queue->push(LogLevel::info, std::to_string(i) + kLarge);
  f.queue->push(LogLevel::fatal, "the end" + kLarge);
  CHECK_FALSE(f.queue->is_empty());

  f.place->become(Place::State::open);
  for (std::size_t i = 0; i < 3; ++i) CHECK(f.place->line(i) == std::to_string(i) + kLarge);
  CHECK(f.place->line(3) == "7 dropped\n");
  CHECK(f.place->line(4) == "the end" + kLarge);
}

TEST_CASE("the number of dropped lines is logged even if no line follows") {
  QueueFixture f;
  f.place->become(Place::State::blocked);
  for (int i = 0; i < 5; ++i) f.queue->push(LogLevel::info, kLarge);
  f.place->become(Place::State::open);
  CHECK(f.place->line(3) == "2 dropped\n");
}

TEST_CASE("lines that a full disk refused are counted, and reported once there is space") {
  QueueFixture f;
  f.place->become(Place::State::full);
  f.queue->push(LogLevel::info, "1\n");
  f.place->wait_until_asked();
  f.place->become(Place::State::open);
  CHECK(f.place->line(0) == "1 dropped\n");
  f.queue->push(LogLevel::info, "2\n");
  CHECK(f.place->line(1) == "2\n");
}

TEST_CASE("closing waits for the output, but not for ever") {
  QueueFixture f;
  f.queue->push(LogLevel::info, "1\n");
  f.queue.reset();
  CHECK(f.place->line(0) == "1\n");

  QueueFixture stuck;
  stuck.place->become(Place::State::blocked);
  stuck.queue->push(LogLevel::info, "1\n");
  stuck.queue.reset();
  stuck.place->become(Place::State::open);  // lets the thread end
}
