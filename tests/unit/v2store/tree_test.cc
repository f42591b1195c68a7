#include "server/v2store/tree.h"

#include <string>
#include <vector>

#include <doctest/doctest.h>

#include "server/v2store/tree_walk.h"

using namespace quorate;
using namespace quorate::v2store;

namespace {

NodeState file(int seconds = 0) {
  return {.value = SharedBytes{"v"}, .expires = Clock::Wall{std::chrono::seconds{seconds}}};
}
NodeState directory() {
  return {.is_directory = true};
}
Directory& root(const Tree& tree) {
  return *as_directory(tree.root());
}

std::vector<std::string> walked(const Node& top) {
  std::vector<std::string> steps;
  walk(
      top,
      [&](const Node& node) {
        steps.push_back("+" + path_of(node));
        return node.name() == "skip" ? Step::past : Step::down;
      },
      [&](const Node& node) { steps.push_back("-" + path_of(node)); });
  return steps;
}

}  // namespace

TEST_CASE("a tree says how far a path leads") {
  Tree tree;
  Directory& a = *as_directory(tree.add(root(tree), "a", directory()));
  Node& b = tree.add(a, "b", file());
  CHECK(tree.find("/") == &tree.root());
  CHECK(tree.find("/a/b") == &b);
  CHECK(path_of(b) == "/a/b");
  const auto missing = tree.locate("/a/c/d");
  CHECK(missing.node == &a);
  CHECK(missing.missing == "c");
  CHECK(missing.length == 4);
  const auto below_file = tree.locate("/a/b/c");
  CHECK(below_file.node == &b);
  CHECK(below_file.length == 4);
}

TEST_CASE("a walk enters parents first and leaves them last") {
  Tree tree;
  Directory& a = *as_directory(tree.add(root(tree), "a", directory()));
  tree.add(a, "2", file());
  tree.add(*as_directory(tree.add(a, "skip", directory())), "x", file());
  tree.add(a, "10", directory());
  tree.add(root(tree), "b", file());
  CHECK(walked(a) ==
        std::vector<std::string>{"+/a", "+/a/10", "-/a/10", "+/a/2", "-/a/2", "+/a/skip", "-/a"});
  CHECK(walked(*tree.find("/b")) == std::vector<std::string>{"+/b", "-/b"});
}

TEST_CASE("an expiring node is indexed by its time until the node is removed") {
  Tree tree;
  Directory& a = *as_directory(tree.add(root(tree), "a", directory()));
  Node& late = tree.add(a, "late", file(9));
  Node& soon = tree.add(a, "soon", file(3));
  tree.add(root(tree), "z", file(3));
  CHECK(tree.expiring().first() == &soon);  // in the same moment as /z, whose path comes later
  tree.change(soon, file(10));
  CHECK(path_of(*tree.expiring().first()) == "/z");
  tree.change(late, file(0));
  CHECK(tree.expiring().size() == 2);
  tree.remove(a);
  CHECK(tree.expiring().size() == 1);
  CHECK(tree.size() == 1);
}

TEST_CASE("a tree of a million levels costs no stack") {
  Tree tree;
  Directory* deepest = &root(tree);
  for (int n = 0; n < 1'000'000; ++n) deepest = as_directory(tree.add(*deepest, "a", directory()));
  std::size_t left = 0;
  walk(
      tree.root(), [](const Node&) { return Step::down; }, [&](const Node&) { ++left; });
  CHECK(left == 1'000'001);
  CHECK(path_of(*deepest).size() == 2'000'000);
  tree.remove(*tree.find("/a"));
  CHECK(tree.size() == 0);
}

TEST_CASE("names are found whatever bytes they have, and wherever they differ") {
  Tree tree;
  std::vector<std::string> names;
  for (std::size_t shared = 0; shared < 12; ++shared) {
    for (const char last : {'\0', 'a', 'n', '\x7f', '\x80', '\xff'}) {
      names.push_back(std::string(shared, 'n') + last);
      tree.add(*as_directory(tree.root()), names.back(), {});
    }
  }
  for (const std::string& name : names) {
    const Node* node = tree.find("/" + name);
    REQUIRE(node != nullptr);
    CHECK(node->name() == name);
  }
}

TEST_CASE("a tree counts the bytes of its paths and values") {
  Tree tree;
  Directory& dir = *as_directory(tree.add(root(tree), "dir", directory()));
  Node& key = tree.add(dir, "key", file());
  CHECK(tree.bytes() == std::string{"/dir/dir/keyv"}.size());
  tree.change(key, {.value = SharedBytes{"longer"}});
  CHECK(tree.bytes() == std::string{"/dir/dir/keylonger"}.size());
  tree.add(*as_directory(tree.replace(key, directory())), "x", file());
  CHECK(tree.bytes() == std::string{"/dir/dir/key/dir/key/xv"}.size());
  Tree other;
  other.swap(tree);
  CHECK(tree.bytes() == 0);
  other.remove(dir);
  CHECK(other.bytes() == 0);
}
