#include "server/replica/read/read_index.h"

#include <algorithm>
#include <array>
#include <iterator>
#include <utility>

#include "common/byte_order.h"

namespace quorate::replica {
namespace {

// Rounds overlap if even the fastest one takes this long.
constexpr std::chrono::nanoseconds kSlowRound = std::chrono::milliseconds{1};
// One round may then be under way for each such part of it: at most 4,000 rounds a second.
constexpr std::chrono::nanoseconds kTimePerRound = std::chrono::microseconds{250};
// A slower network gets no more rounds than this one.
constexpr std::chrono::nanoseconds kSlowestRound = std::chrono::milliseconds{250};
// The time of the fastest round grows by this fraction in each tick with readers.
constexpr int kDriftTicks = 64;
constexpr int kAveragedRounds = 8;

// Eight bytes, big-endian: what etcd's members put into a read index message.
SharedBytes context_of(RequestId id) {
  std::array<char, 8> bytes;
  put_big_endian<std::uint64_t>(id.value(), bytes.data());
  return SharedBytes{std::string_view{bytes.data(), bytes.size()}};
}

void fail(std::vector<ReadWaiter> readers, const Error& error) {
  for (auto& reader : readers) reader(error);
}

}  // namespace

std::size_t ReadIndexQueue::rounds_max() const {
  if (!fastest_ || *fastest_ < kSlowRound) return 1;
  if (usual_ > 2 * *fastest_) return 1;  // the members are busy
  return static_cast<std::size_t>(std::min(*fastest_, kSlowestRound) / kTimePerRound);
}

void ReadIndexQueue::note_round_time(std::chrono::nanoseconds took) {
  usual_ = fastest_ ? usual_ + (took - usual_) / kAveragedRounds : took;
  fastest_ = std::min(fastest_.value_or(took), took);
}

void ReadIndexQueue::begin_round() {
  if (waiting_.empty() || rounds_.size() >= rounds_max()) return;
  rounds_.push_back({.questions = {}, .readers = std::exchange(waiting_, {}), .begin_tick = now_});
  must_ask_ = true;
}

std::optional<SharedBytes> ReadIndexQueue::next_question(RequestId fresh, Clock::Steady now) {
  begin_round();
  if (!std::exchange(must_ask_, false) || rounds_.empty()) return {};
  rounds_.back().questions.push_back({context_of(fresh), now});
  return rounds_.back().questions.back().context;
}

void ReadIndexQueue::confirmed(const SharedBytes& context, Index index, Clock::Steady now) {
  for (auto round = rounds_.begin(); round != rounds_.end(); ++round) {
    const auto question = std::ranges::find(round->questions, context, &Question::context);
    if (question == round->questions.end()) continue;
    note_round_time(now - question->asked);
    const auto end = std::next(round);
    for (auto served = rounds_.begin(); served != end; ++served) {
      confirmed_.push_back(
          {index, std::move(served->readers), served->begin_tick + timeout_ticks_});
    }
    rounds_.erase(rounds_.begin(), end);
    return;
  }
}

void ReadIndexQueue::applied(Index index) {
  while (!confirmed_.empty() && confirmed_.front().index <= index) {
    auto readers = std::move(confirmed_.front().readers);
    confirmed_.pop_front();
    for (auto& reader : readers) reader(Status{});
  }
}

void ReadIndexQueue::tick(const Error& timeout) {
  begin_round();  // readers must time out even while there is no leader to ask
  ++now_;
  // This member may be unable to apply for a long time.
  while (!confirmed_.empty() && confirmed_.front().deadline_tick <= now_) {
    auto readers = std::move(confirmed_.front().readers);
    confirmed_.pop_front();
    fail(std::move(readers), timeout);
  }
  while (!rounds_.empty() && rounds_.front().begin_tick + timeout_ticks_ <= now_) {
    auto readers = std::move(rounds_.front().readers);
    rounds_.erase(rounds_.begin());
    ++timeouts_;
    fail(std::move(readers), timeout);
  }
  if (rounds_.empty()) return;
  // The network may have become slower. The next quick round takes this back.
  if (fastest_ && *fastest_ < kSlowestRound) *fastest_ += *fastest_ / kDriftTicks;
  const std::uint64_t age_ticks = now_ - rounds_.front().begin_tick;
  if (age_ticks > 0 && age_ticks % retry_ticks_ == 0) {
    must_ask_ = true;
    ++retries_;
  }
}

void ReadIndexQueue::leader_changed() {
  must_ask_ = true;
  fastest_.reset();
}

void ReadIndexQueue::stop(const Error& error) {
  auto confirmed = std::exchange(confirmed_, {});
  auto rounds = std::exchange(rounds_, {});
  auto waiting = std::exchange(waiting_, {});
  for (auto& each : confirmed) fail(std::move(each.readers), error);
  for (auto& each : rounds) fail(std::move(each.readers), error);
  fail(std::move(waiting), error);
}

}  // namespace quorate::replica
