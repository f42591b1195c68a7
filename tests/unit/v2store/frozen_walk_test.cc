#include "server/v2store/frozen_walk.h"

#include <string>

#include <doctest/doctest.h>

#include "common/rng.h"
#include "server/v2store/event_json.h"
#include "server/v2store/namespaces.h"
#include "server/v2store/store.h"
#include "tests/unit/common/test_seed.h"

using namespace quorate;
using namespace quorate::v2store;

namespace {

// Few names, so that the changes meet each other. Many of them fail, which does no harm.
void change_at_random(Store& store, Rng& rng) {
  Command command;
  command.key = "/1/top";
  for (auto depth = rng.chance(1, 300) ? 0 : rng.between(1, 3); depth > 0; --depth) {
    command.key += std::string{"/"} + "_abcdefg"[rng.below(8)];
  }
  const auto choice = rng.below(10);
  command.operation = choice < 5   ? Operation::set
                      : choice < 7 ? Operation::update
                                   : Operation::remove;
  command.is_directory = rng.chance(1, 3);
  command.is_recursive = rng.chance(1, 10);
  if (!command.is_directory) command.value = SharedBytes{std::to_string(rng.below(1000))};
  (void)store.apply(command);
}

}  // namespace

TEST_CASE("a listing in slices shows the directory as it was, however the tree changes meanwhile") {
  for (const std::uint64_t seed : test_seeds(300)) {
    INFO("replay with QUORATE_SEED=", seed);
    Rng rng{seed};
    Store store;
    for (int i = 0; i < 150; ++i) change_at_random(store, rng);
    const Node* const top = store.tree().find(rng.chance(1, 2) ? "/1/top" : "/1");
    if (top == nullptr || !top->is_directory) continue;
    const Listing listing = rng.chance(1, 4) ? Listing::children : Listing::everything_below;
    std::string at_once;
    append_get_event(*top, listing, {}, kKeys, at_once);
    const std::size_t bytes = text_bytes(*top, listing);

    ListingSize size{store.tree(), *as_directory(*top), listing};
    LongListing text{store.tree(), *as_directory(*top), listing, {}, kKeys, 0};
    while (!text.advance(rng.between(1, 3)) || !size.advance(2)) {
      for (auto count = rng.below(4); count > 0; --count) change_at_random(store, rng);
      if (rng.chance(1, 500)) store.clear();
    }
    CHECK(text.take_text() == at_once);
    CHECK(size.bytes() == bytes);
  }
}
