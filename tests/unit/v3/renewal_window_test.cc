#include "server/v3/services/renewal_window.h"

#include <vector>

#include <doctest/doctest.h>

namespace quorate::v3 {
namespace {

using WindowIds = std::vector<std::int64_t>;

// Lease n is keep-alive number n.
struct WindowFixture {
  explicit WindowFixture(std::size_t leases) {
    for (std::size_t id = 0; id < leases; ++id) window.add(LeaseId{static_cast<std::int64_t>(id)});
  }
  WindowIds begin() {
    WindowIds ids;
    while (const auto renewal = window.next_renewal()) ids.push_back(renewal->id.value());
    return ids;
  }
  void finish(std::uint64_t number) { window.finished(number, std::int64_t{60}, now); }
  WindowIds respond() {
    WindowIds ids;
    while (const auto response = window.next_response(now)) ids.push_back(response->id.value());
    return ids;
  }

  RenewalWindow window;
  Clock::Steady now;
};

}  // namespace

TEST_CASE("keep-alives of a stream overlap, and their responses keep the order") {
  WindowFixture f{RenewalWindow::kSize + 3};
  CHECK(f.begin().size() == RenewalWindow::kSize);
  f.finish(1);
  CHECK(f.respond().empty());
  CHECK(f.begin().empty());
  f.finish(0);
  CHECK(f.respond() == WindowIds{0, 1});
  CHECK(f.begin().size() == 2);
}

TEST_CASE("a lease is renewed again if its response has waited behind a slow one") {
  WindowFixture f{4};
  f.begin();
  f.finish(1);
  f.now += 2 * RenewalWindow::kHeldMax;
  f.finish(2);
  f.finish(0);
  CHECK(f.respond() == WindowIds{0});
  CHECK(f.begin() == WindowIds{1, 2});
  for (const std::uint64_t number : {3U, 2U, 1U}) f.finish(number);
  CHECK(f.respond() == WindowIds{1, 2, 3});
}

TEST_CASE("the error of a keep-alive comes after the earlier responses, and no later one begins") {
  WindowFixture f{2};
  f.begin();
  f.window.finished(1, Error{Code::permission_denied, "no"}, f.now);
  f.window.add(LeaseId{2});
  CHECK(f.begin().empty());
  f.now += 2 * RenewalWindow::kHeldMax;
  f.finish(0);
  CHECK(f.window.next_response(f.now).value().ttl.has_value());
  CHECK(f.window.next_response(f.now).value().ttl.has_error());
}

}  // namespace quorate::v3
