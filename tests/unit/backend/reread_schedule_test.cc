#include "server/backend/reread_schedule.h"

#include <doctest/doctest.h>

namespace quorate::backend {
namespace {

constexpr int kDayTicks = 86'400;

int ticks_until_reread(RereadSchedule& schedule) {
  int ticks = 1;
  while (ticks < kDayTicks && !schedule.tick()) ++ticks;
  return ticks;
}

TEST_CASE("the pause before a reread doubles up to an hour, and a success ends the rereads") {
  RereadSchedule schedule;
  for (const int pause : {1, 2, 4, 8, 16, 32, 64, 128, 256, 512, 1024, 2048, 3600, 3600}) {
    schedule.note_failure();
    schedule.note_failure();  // of a requested verification
    CHECK(ticks_until_reread(schedule) == pause);
  }
  schedule.note_failure();
  schedule.note_success();
  CHECK(ticks_until_reread(schedule) == kDayTicks);
  schedule.note_failure();
  CHECK(ticks_until_reread(schedule) == 1);
}

}  // namespace
}  // namespace quorate::backend
