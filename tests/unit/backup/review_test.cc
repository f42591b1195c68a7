#include "server/backup/bucket/review.h"

#include <doctest/doctest.h>

#include "server/backup/bucket/report.h"

namespace quorate::backup {
namespace {

using namespace std::chrono_literals;

Stored snapshot_at(std::uint64_t index, Clock::Wall time, std::uint32_t recipients) {
  return {.end = {Index{index}, Revision{2}, time},
          .recipients = recipients,
          .is_encrypted = true,
          .bytes = 1,
          .age = 1s};
}

// A member with snapshots alone, which has started at index 20 and has listed the bucket.
UploadState after_listing(const Stored& expected, const std::vector<Stored>& listed) {
  const Clock::Steady now{100h};
  UploadState state{.policy = {}, .seen = {.now = now, .wall = Clock::Wall{50h}}};
  state.policy.recipients = expected.recipients;
  state.timeline.add(now, Index{20});
  state.progress.add(expected);
  state.verified_at = now;
  const Review found = review(state.progress, {}, {listed, {}});
  state.bucket.check = Check{state.progress, now, now, now, found};
  state.bucket.phase = found.is_complete ? Phase::consistent : Phase::incomplete;
  return state;
}

TEST_CASE("a snapshot for former recipients does not replace a lost one of the same state") {
  const Stored former = snapshot_at(10, Clock::Wall{48h}, 1);
  const Stored present = snapshot_at(10, Clock::Wall{49h}, 3);
  const UploadState intact = after_listing(present, {former, present});
  CHECK(restorable(intact, intact.seen).has_value());
  const UploadState lost = after_listing(present, {former});
  CHECK(lost.lacks_objects());
  CHECK_FALSE(restorable(lost, lost.seen).has_value());
}

TEST_CASE("a restarted member dates only the newest snapshot, and only without changes") {
  const Stored first = snapshot_at(10, Clock::Wall{25h}, 1);
  const Stored second = snapshot_at(15, Clock::Wall{49h}, 1);
  UploadState state = after_listing(first, {first});
  CHECK(restorable(state, state.seen).value().age == 25h);
  state.progress.add(second);  // a peer has uploaded it since
  CHECK_FALSE(restorable(state, state.seen).has_value());

  state = after_listing(second, {first, second});
  CHECK(restorable(state, state.seen).value().age == 1h);
  state.policy.is_continuous = true;
  CHECK_FALSE(restorable(state, state.seen).has_value());
}

TEST_CASE("changes of an unknown writer may need any key that the snapshots show") {
  const Stored former = snapshot_at(10, Clock::Wall{48h}, 1);
  const Stored present = snapshot_at(15, Clock::Wall{49h}, 3);
  Stored changes = snapshot_at(20, Clock::Wall{50h}, 0);
  changes.after = Index{15};
  changes.writer = StartId{9};
  CHECK(with_recipients(review({}, {}, {{former, present}, {changes}}), {}).needs_other_key(3));
  CHECK_FALSE(with_recipients(review({}, {}, {{present}, {changes}}), {}).needs_other_key(3));
}

TEST_CASE("the status of the uploads names a gap and lost objects") {
  const Stored snapshot = snapshot_at(10, Clock::Wall{49h}, 1);
  UploadState state = after_listing(snapshot, {snapshot});
  state.progress.is_encrypted = false;
  CHECK(error_of(state) == "");
  state.progress.add({.end = {Index{20}, {}, {}}, .after = Index{15}});
  CHECK(error_of(state).starts_with("the archive has a gap"));
  state.bucket.phase = Phase::lost;
  CHECK(error_of(state).starts_with("uploaded objects are missing"));
}

TEST_CASE("a long timeline never makes a state look newer and keeps recent ones exact") {
  Timeline timeline;
  const auto time = [](std::uint64_t n) { return Clock::Steady{std::chrono::seconds{n}}; };
  for (std::uint64_t n = 1; n <= 5000; ++n) timeline.add(time(n), Index{n});
  for (std::uint64_t n = 1; n <= 5000; ++n) {
    const Clock::Steady found = timeline.last_time_at(Index{n}).value();
    REQUIRE((n > 4000 ? found == time(n) : found <= time(n)));
  }
}

TEST_CASE("a peer that restarts often does not push out the member's own start") {
  std::vector<KnownStart> starts;
  for (std::uint64_t n = 1; n <= 200; ++n)
    meet(starts, {.start = StartId{n}, .during = StartId{1}});
  CHECK(starts.size() < 200);
  CHECK(starts.front().start == StartId{1});
  CHECK(starts.back().start == StartId{200});
}

TEST_CASE("a note that is truncated or has a malformed history is refused") {
  const std::string intact = encode_note({.progress = {.history = "aaaaaaaaaaaa"}});
  CHECK(parse_note(intact).has_value());
  CHECK_FALSE(parse_note(intact.substr(0, intact.size() - 1)).has_value());
  CHECK_FALSE(parse_note(encode_note({.progress = {.history = "../other"}})).has_value());
}

}  // namespace
}  // namespace quorate::backup
