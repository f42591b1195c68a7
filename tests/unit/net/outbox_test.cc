#include "server/net/outbox.h"

#include <doctest/doctest.h>

#include "common/rng.h"

using quorate::Rng;
using quorate::net::Outbox;

TEST_CASE("bytes come out in order, however many are taken at a time") {
  Rng rng{1};
  Outbox box;
  std::string expected;
  std::string found;
  for (int i = 0; i < 20'000; ++i) {
    const std::size_t size = rng.below(4) == 0 ? rng.below(40'000) : rng.below(100);
    std::string text(size, static_cast<char>('a' + i % 26));
    expected += text;
    rng.below(2) == 0 ? box.add(text) : box.add_owned(std::move(text));
    while (box.size() > 100'000 || (!box.is_empty() && rng.below(3) == 0)) {
      const auto next = box.front();
      const std::size_t taken = 1 + rng.below(next.size());
      found += next.substr(0, taken);
      box.pop(taken);
    }
    REQUIRE(box.size() == expected.size() - found.size());
  }
  while (!box.is_empty()) {
    found += box.front();
    box.pop(box.front().size());
  }
  CHECK(box.front().empty());
  CHECK(found == expected);
}

TEST_CASE("a long text is not copied") {
  Outbox box;
  std::string text(1'000'000, 'x');
  const char* place = text.data();
  box.add("head");
  box.add_owned(std::move(text));
  box.pop(4);
  CHECK(box.front().data() == place);
}

TEST_CASE("clearing drops all queued bytes") {
  Outbox box;
  box.add("a");
  box.add_owned(std::string(100'000, 'b'));
  box.clear();
  CHECK(box.is_empty());
  box.add("c");
  CHECK(box.front() == "c");
}

TEST_CASE("a long text takes its memory until its last byte has left") {
  Outbox box;
  box.add_owned(std::string(100'000, 'a'));
  box.add("end");
  box.pop(99'999);
  CHECK(box.size() == 4);
  CHECK(box.held_bytes() == 100'003);
  box.pop(1);
  CHECK(box.held_bytes() == 3);
}
