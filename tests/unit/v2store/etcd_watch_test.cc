// Opens random watches on a running etcd 3.4 and on our v2 store, while both get the same writes.
#include <algorithm>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include <doctest/doctest.h>

#include "common/rng.h"
#include "tests/unit/common/test_seed.h"
#include "tests/unit/v2store/etcd_pair.h"
#include "tests/unit/v2store/random_requests.h"

using namespace quorate;
using namespace quorate::v2store;

namespace {

// The same watch, opened on both sides.
class TwoWatches final : public WatchPort {
 public:
  TwoWatches(EtcdPair& pair, const WatchRequest& request)
      : request_{request}, theirs_{pair.connect()} {
    std::string target = ClientRequest{.key = request.key}.target() +
                         "?wait=true&recursive=" + (request.is_recursive ? "true" : "false") +
                         "&stream=" + (request.is_stream ? "true" : "false");
    if (request.since != EventIndex{}) {
      target += "&waitIndex=" + std::to_string(request.since.value());
    }
    theirs_.open_stream(target);
    WatchRequest with_namespace = request;
    with_namespace.key.insert(0, kKeys);
    ours_ = std::move(pair.ours().watch(with_namespace, *this).value());
    ours_->resume();
    is_from_the_past_ = !told_.empty();
  }

  bool on_event(const EventPtr& event) override {
    told_.push_back(without_ttl(text_of(*event)));
    return true;
  }
  void on_lost() override { FAIL("nobody reads slowly here"); }

  void compare() {
    CAPTURE(request_.key);
    CAPTURE(request_.is_recursive);
    CAPTURE(request_.is_stream);
    CAPTURE(request_.since.value());
    REQUIRE(!told_.empty());
    // etcd sends no more than the first event that it finds in its history.
    if (is_from_the_past_) told_.resize(1);
    std::string last;
    for (const std::string& ours : told_) {
      std::string theirs = without_ttl(theirs_.next_line());
      // etcd sends some events twice.
      if (theirs == last) theirs = without_ttl(theirs_.next_line());
      REQUIRE(theirs == ours);
      last = theirs;
    }
  }

 private:
  WatchRequest request_;
  test::HttpClient theirs_;
  std::unique_ptr<Watch> ours_;
  std::vector<std::string> told_;
  bool is_from_the_past_ = false;
};

class RandomWatches {
 public:
  explicit RandomWatches(std::uint64_t seed) : rng_{seed}, requests_{rng_.fork(), pair_.ours()} {}

  void run(int steps) {
    change(50);
    for (int step = 0; step < steps; ++step) {
      open();
      change(5);
    }
    finish();
    for (const auto& watch : watches_) watch->compare();
  }

 private:
  void change(int count) {
    for (; count > 0; --count) ask(requests_.next());
  }
  void ask(const ClientRequest& request) {
    const auto responses = pair_.ask(request);
    REQUIRE(responses.theirs == responses.ours);
  }
  void open() {
    WatchRequest request{
        .key = requests_.key(), .is_recursive = rng_.chance(1, 2), .is_stream = rng_.chance(2, 3)};
    // Nothing ever happens to the root itself.
    if (request.key.empty()) request.is_recursive = true;
    if (rng_.chance(1, 2)) {
      const auto now = static_cast<std::int64_t>(pair_.ours().index().value());
      request.since = EventIndex{
          static_cast<std::uint64_t>(rng_.between(std::max<std::int64_t>(now - 20, 1), now + 5))};
    }
    keys_.insert(request.key);
    watches_.push_back(std::make_unique<TwoWatches>(pair_, request));
  }
  // Changes every watched key, so that each watch ends with an event.
  void finish() {
    for (const char* top : {"/a", "/b", "/_h", "/a-b", "/a b", "/\xc3\xbc<&"}) {
      ask({.method = "DELETE", .key = top, .parameters = {{"recursive", "true"}}});
    }
    // Reverse order creates children before their parents.
    for (auto key = keys_.rbegin(); key != keys_.rend(); ++key) {
      if (key->empty()) continue;
      ask({.method = "PUT", .key = *key, .parameters = {{"prevExist", "false"}}});
      ask({.method = "PUT", .key = *key, .parameters = {{"prevExist", "true"}}});
    }
    ask({.method = "PUT", .key = "/end", .parameters = {}});
  }

  Rng rng_;
  EtcdPair pair_;
  RandomRequests requests_;
  std::set<std::string> keys_;
  std::vector<std::unique_ptr<TwoWatches>> watches_;
};

}  // namespace

TEST_CASE("watchers get the same events from etcd and from us") {
  if (!has_etcd()) return;
  for (const std::uint64_t seed : test_seeds(1)) {
    INFO("again: QUORATE_SEED=", seed, " v2store_etcd_test -tc='watchers get the same*'");
    RandomWatches{seed}.run(80);
  }
}

TEST_CASE("expiring nodes are reported in the same order by etcd and by us") {
  if (!has_etcd()) return;
  EtcdPair pair;
  const auto put = [&](const std::string& key, const std::string& ttl, const std::string& dir) {
    const auto responses = pair.ask(
        {.method = "PUT", .key = key, .parameters = {{"value", ""}, {"ttl", ttl}, {"dir", dir}}});
    REQUIRE(responses.theirs == responses.ours);
  };
  put("/late", "6", "false");
  put("/d", "5", "true");
  put("/d/x", "4", "false");
  put("/d/y/z", "5000", "false");
  put("/first", "4", "false");
  std::vector<std::unique_ptr<TwoWatches>> watches;
  for (const char* key : {"", "/d", "/d/x", "/d/y/z"}) {
    watches.push_back(std::make_unique<TwoWatches>(
        pair, WatchRequest{.key = key, .is_recursive = true, .is_stream = true}));
  }
  // Expire at the time of the last node, when all other short TTLs have passed too.
  const Node* last = pair.ours().tree().find("/1/late");
  REQUIRE(last != nullptr);
  Request expire = request(Operation::expire, "");
  expire.time = last->expires;
  CHECK(pair.ours()(expire).empty());
  CHECK(pair.ours().index() == EventIndex{12});
  for (const auto& watch : watches) watch->compare();
}
