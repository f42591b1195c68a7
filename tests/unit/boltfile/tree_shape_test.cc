#include "common/boltfile/tree_shape.h"

#include <algorithm>
#include <deque>
#include <string>
#include <vector>

#include <doctest/doctest.h>

#include "common/rng.h"
#include "tests/unit/common/test_seed.h"

using quorate::Rng;
using quorate::boltfile::ClosedPage;
using quorate::boltfile::TreeShape;

namespace {

constexpr std::uint32_t kSmallPage = 1024;

struct Size {
  std::size_t key;
  std::size_t value;
};

std::vector<ClosedPage> shape_of(const std::vector<Size>& pairs) {
  std::vector<ClosedPage> pages;
  const auto collect = [&](const ClosedPage& page) { pages.push_back(page); };
  TreeShape shape{kSmallPage};
  for (const Size& pair : pairs) shape.add(pair.key, pair.value, collect);
  shape.finish(collect);
  return pages;
}

// "leaf*3 leaf*2+1 branch*2": levels, elements and pages of overflow, in order.
std::string text(const std::vector<ClosedPage>& pages) {
  std::string all;
  for (const ClosedPage& page : pages) {
    if (!all.empty()) all += ' ';
    all += page.level == 0 ? "leaf" : "branch" + std::to_string(page.level);
    all += '*' + std::to_string(page.count);
    if (page.pages > 1) all += '+' + std::to_string(page.pages - 1);
  }
  return all;
}

std::vector<Size> same(std::size_t count, std::size_t key, std::size_t value) {
  return std::vector<Size>(count, Size{key, value});
}

// Follows the pages as a reader would, and fails on a shape that bbolt would not accept.
void check(const std::vector<Size>& pairs, const std::vector<ClosedPage>& pages) {
  std::vector<std::deque<std::size_t>> open(1);  // by level: key sizes that have no page yet
  for (const Size& pair : pairs) open[0].push_back(pair.key);
  std::size_t next_value = 0;
  for (const ClosedPage& page : pages) {
    REQUIRE(page.level < open.size());
    REQUIRE(page.count <= open[page.level].size());
    std::size_t bytes = 16;
    const std::size_t first = open[page.level].empty() ? 0 : open[page.level].front();
    for (std::uint32_t i = 0; i < page.count; ++i) {
      bytes += 16 + open[page.level].front();
      if (page.level == 0) bytes += pairs[next_value++].value;
      open[page.level].pop_front();
    }
    REQUIRE(page.pages == (bytes + kSmallPage - 1) / kSmallPage);
    // Only a branch of two or three keys may need more than a page.
    if (page.level > 0 && page.pages > 1) REQUIRE(page.count <= 3);
    if (page.level > 0) REQUIRE(page.count >= 2);
    if (open.size() == page.level + 1) open.emplace_back();
    open[page.level + 1].push_back(first);
  }
  // Every element is in a page, except the one that stands for the root. The root comes last.
  for (std::size_t level = 0; level + 1 < open.size(); ++level) REQUIRE(open[level].empty());
  REQUIRE(open.back().size() == 1);
  REQUIRE(pages.back().level + 2 == open.size());
}

}  // namespace

TEST_CASE("a tree without pairs is an empty leaf, and a small tree is one leaf") {
  CHECK(text(shape_of({})) == "leaf*0");
  CHECK(text(shape_of(same(1, 1, 0))) == "leaf*1");
  CHECK(text(shape_of(same(3, 10, 100))) == "leaf*3");
}

TEST_CASE("a page is filled to its last byte and not beyond") {
  // The page head has 16 bytes, and each of the 8 pairs has 126.
  CHECK(text(shape_of(same(8, 10, 100))) == "leaf*8");
  auto pairs = same(8, 10, 100);
  pairs.back().value = 101;
  CHECK(text(shape_of(pairs)) == "leaf*7 leaf*1 branch1*2");
}

TEST_CASE("large pairs share a leaf of several pages") {
  CHECK(text(shape_of({{10, 982}})) == "leaf*1");
  CHECK(text(shape_of({{10, 983}})) == "leaf*1+1");
  CHECK(text(shape_of({{5, 5}, {10, 5000}, {5, 5}})) == "leaf*3+4");
  CHECK(text(shape_of(same(8, 10, 1050))) == "leaf*4+4 leaf*4+4 branch1*2");
  // A leaf that wastes next to nothing takes no further pair, which bounds the writer's memory.
  CHECK(text(shape_of(same(2, 10, 128 * kSmallPage))) == "leaf*1+128 leaf*1+128 branch1*2");
}

// When keys ascend, bbolt fills a leaf up to a page, but with two pairs at least (node.splitIndex).
TEST_CASE("pairs of any one size take at most a hundredth more pages than in bbolt") {
  constexpr std::size_t kPairs = 1680;
  for (std::size_t value = 0; value < 20 * kSmallPage; value += 37) {
    const std::size_t element = 16 + 17 + value;
    const std::size_t in_leaf = std::max<std::size_t>(2, (kSmallPage - 16) / element);
    const std::size_t leaf_pages = (16 + in_leaf * element + kSmallPage - 1) / kSmallPage;
    const std::size_t bbolts = (kPairs + in_leaf - 1) / in_leaf * leaf_pages;
    std::size_t pages = 0;
    for (const ClosedPage& page : shape_of(same(kPairs, 17, value))) {
      if (page.level == 0) pages += page.pages;
    }
    INFO("values of ", value, " bytes");
    REQUIRE(pages <= bbolts + bbolts / 100);
  }
}

TEST_CASE("a branch follows its children as soon as it is full") {
  // Each pair fills a leaf, and 8 elements of 16 + 110 bytes fill a branch. The first branch
  // is closed only when the second has two children.
  CHECK(text(shape_of(same(8, 110, 882))) ==
        "leaf*1 leaf*1 leaf*1 leaf*1 leaf*1 leaf*1 leaf*1 leaf*1 branch1*8");
  const std::string full = text(shape_of(same(40, 110, 882)));
  CHECK(full.find("branch1*8") < full.rfind("leaf*1"));
  CHECK(full.substr(full.rfind(' ') + 1) == "branch2*5");
}

TEST_CASE("no branch is left with an only child: it takes one from its neighbour") {
  const std::string pages = text(shape_of(same(9, 110, 882)));
  CHECK(pages.substr(pages.find('b')) == "branch1*7 branch1*2 branch2*2");
  // Two keys fill a branch, but a third cannot be an only child: all three share one branch.
  CHECK(text(shape_of(same(3, 600, 392))) == "leaf*1 leaf*1 leaf*1 branch1*3+1");
  CHECK(text(shape_of(same(4, 600, 392))) ==
        "leaf*1 leaf*1 leaf*1 leaf*1 branch1*2+1 branch1*2+1 branch2*2+1");
}

TEST_CASE("whatever the sizes, every pair is in one page and every page in one branch") {
  for (const std::uint64_t seed : quorate::test_seeds(200)) {
    INFO("again: QUORATE_SEED=", seed, " boltfile_test -tc='whatever the sizes, every pair*'");
    Rng rng{seed};
    const std::size_t key_max = 1 + rng.below(rng.chance(1, 2) ? 40 : 1500);
    const std::size_t value_max = 1 + rng.below(rng.chance(1, 2) ? 100 : 3000);
    std::vector<Size> pairs;
    for (std::uint64_t n = rng.below(3000); n > 0; --n) {
      pairs.push_back({1 + rng.below(key_max), rng.below(value_max)});
    }
    check(pairs, shape_of(pairs));
  }
}
