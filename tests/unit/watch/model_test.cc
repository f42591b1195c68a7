// A random store, random watches, clients that stall: each watch must see the history of its range
// from its start on, in order, whole revisions, exactly once.
#include <algorithm>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include <doctest/doctest.h>

#include "tests/unit/common/test_seed.h"
#include "tests/unit/watch/desk.h"

using namespace quorate;
using namespace quorate::watch;

namespace {

// Checks each response of one watch against the store.
class WatchModel {
 public:
  WatchModel(CreateRequest request, Revision begin) : request_{std::move(request)}, next_{begin} {}

  // Returns a description of the fault, or an empty string.
  std::string take(const Response& response, const FakeHistory& store) {
    if (is_ended_) return "a response after the end";
    if (response.header().revision() > store.revision().value()) return "a header of the future";
    if (response.canceled()) return take_end(response, store);
    if (response.events().empty()) return take_progress(response, store);
    // Fragments continue the revision where it was cut.
    for (const auto& event : response.events()) {
      if (std::string wrong = take_event(event, store); !wrong.empty()) return wrong;
    }
    if (response.header().revision() < next_.value()) return "events newer than their header";
    if (response.fragment()) {
      if (!request_.wants_fragments) return "a fragment that was not asked for";
      is_cut_ = true;
      return {};
    }
    is_cut_ = false;
    if (next_row(store, next_) != nullptr) return "a revision in part";
    next_ = next_.next();
    rows_of_next_ = 0;
    return {};
  }

  // Names what the watch has not received yet; empty if it has everything.
  [[nodiscard]] std::string missing(const FakeHistory& store) const {
    if (is_ended_) return {};
    if (is_cut_) return "a last fragment";
    const mvcc::Row* row = next_row(store, store.revision());
    return row == nullptr ? "" : "revision " + std::to_string(row->mod_revision().value());
  }
  [[nodiscard]] bool is_ended() const { return is_ended_; }
  [[nodiscard]] std::size_t events() const { return events_; }

  bool is_created = false;

 private:
  bool wants(const mvcc::Row& row) const {
    if (row.is_tombstone() ? request_.skips_deletes : request_.skips_puts) return false;
    return mvcc::KeyRange::of(request_.key, request_.range_end).contains(row.key());
  }

  // The next row that the watch wants, up to a revision.
  [[nodiscard]] const mvcc::Row* next_row(const FakeHistory& store, Revision to) const {
    const auto& rows = store.all_rows();
    auto at = std::lower_bound(rows.begin(), rows.end(), next_,
                               [](const auto& row, Revision r) { return row->mod_revision() < r; });
    std::size_t skip = rows_of_next_;
    for (; at != rows.end() && (*at)->mod_revision() <= to; ++at) {
      if (!wants(**at)) continue;
      if (skip == 0 || (*at)->mod_revision() != next_) return at->get();
      --skip;
    }
    return nullptr;
  }

  std::string take_event(const mvccpb::Event& event, const FakeHistory& store) {
    const mvcc::Row* row = next_row(store, store.revision());
    if (row == nullptr) return "an event that never was";
    const auto& kv = event.kv();
    if (kv.mod_revision() != row->mod_revision().value() || kv.key() != row->key()) {
      return "revision " + std::to_string(kv.mod_revision()) + " of " + kv.key() +
             " in place of revision " + std::to_string(row->mod_revision().value()) + " of " +
             std::string{row->key()};
    }
    const bool is_right = (event.type() == mvccpb::Event::DELETE) == row->is_tombstone() &&
                          kv.value() == row->value() && kv.version() == row->version() &&
                          kv.create_revision() == row->create_revision().value();
    if (!is_right) return "a wrong event";
    if (row->mod_revision() != next_) rows_of_next_ = 0;
    next_ = row->mod_revision();
    ++rows_of_next_;
    ++events_;
    return check_previous(event, *row, store);
  }

  std::string check_previous(const mvccpb::Event& event, const mvcc::Row& row,
                             const FakeHistory& store) const {
    const mvcc::Row* previous = store.row_at(row.key(), row.mod_revision().prev());
    if (!event.has_prev_kv()) {
      const bool is_excused = previous == nullptr || !request_.wants_previous ||
                              row.mod_revision().prev() < store.compacted();
      return is_excused ? "" : "no previous row";
    }
    if (!request_.wants_previous || previous == nullptr) return "a previous row too many";
    return event.prev_kv().mod_revision() == previous->mod_revision().value() &&
                   event.prev_kv().value() == previous->value()
               ? ""
               : "a wrong previous row";
  }

  std::string take_progress(const Response& response, const FakeHistory& store) const {
    const mvcc::Row* row = next_row(store, Revision{response.header().revision()});
    return row == nullptr ? "" : "progress past an event";
  }

  std::string take_end(const Response& response, const FakeHistory& store) {
    is_ended_ = true;
    if (response.compact_revision() == 0) return {};  // cancelled by the client
    if (response.compact_revision() > store.compacted().value()) return "ended too early";
    return next_ < Revision{response.compact_revision()} ? "" : "ended though it was not behind";
  }

  CreateRequest request_;
  Revision next_;                 // all earlier events were received
  std::size_t rows_of_next_ = 0;  // events of revision next_ received so far
  std::size_t events_ = 0;
  bool is_ended_ = false;
  bool is_cut_ = false;
};

struct ModelClient {
  explicit ModelClient(Desk& desk) : client{desk} {}
  Client client;
  std::map<std::int64_t, WatchModel> watches;
};

class Run {
 public:
  explicit Run(std::uint64_t seed) : rng_{seed}, desk_{config(rng_)} {}

  void go() {
    for (int i = 0; i < 1500; ++i) {
      step();
      if (rng_.chance(1, 3)) flush_once();
    }
    settle();
  }

  std::size_t events = 0;

 private:
  static Config config(Rng& rng) {
    Config config;
    config.ring_bytes_max = rng.below(2) * rng.below(20'000);
    config.stream_bytes_max = 200 + rng.below(2000);
    config.response_bytes_max = 1 << 20;
    config.fragment_bytes = 100 + rng.below(500);
    config.slice.rows_max = 1 + rng.below(40);
    config.slice.bytes_max = 100 + rng.below(5000);
    config.scans_max = 1 + rng.below(3);
    if (rng.chance(1, 2)) config.revision_rows_max = 1 + rng.below(4);
    if (rng.chance(1, 2)) config.matches_max = 1 + rng.below(30);
    config.unreserved_bytes_max = rng.below(200);
    config.progress_interval = std::chrono::seconds{10};
    return config;
  }

  std::string key() { return std::string(1, static_cast<char>('a' + rng_.below(8))); }

  void step() {
    switch (rng_.below(18)) {
      case 0:
        if (clients_.size() < 6) clients_.push_back(std::make_unique<ModelClient>(desk_));
        break;
      case 1:
        if (!clients_.empty() && rng_.chance(1, 6)) drop_client();
        break;
      case 2:
      case 3:
        create();
        break;
      case 4:
        cancel();
        break;
      case 5:
      case 6:
        toggle_stall();
        break;
      case 7:
        compact();
        break;
      case 8:
        desk_.store.is_slow = rng_.chance(1, 2);
        break;
      case 9:
        respond();
        break;
      case 10:
        ask_progress();
        break;
      case 11:
      case 12:
        change_memory();
        break;
      default:
        write();
    }
  }

  void write() {
    std::vector<Change> changes;
    for (auto n = rng_.between(1, rng_.chance(1, 4) ? 5 : 1); n > 0; --n) {
      Change change{key(), std::string(rng_.below(60), 'v')};
      if (rng_.chance(1, 4)) change.value.reset();
      const bool is_new = std::none_of(changes.begin(), changes.end(),
                                       [&](const Change& c) { return c.key == change.key; });
      if (is_new) changes.push_back(std::move(change));
    }
    const bool is_missed = rng_.chance(1, 60);  // the change arrives in a snapshot
    if (is_missed) {
      desk_.store.apply(changes);
      desk_.hub.on_restored(desk_.store.revision());
    } else {
      desk_.apply(changes);
    }
  }

  ModelClient* any_client() {
    return clients_.empty() ? nullptr : clients_[rng_.below(clients_.size())].get();
  }

  void create() {
    ModelClient* owner = any_client();
    if (owner == nullptr || owner->watches.size() > 12) return;
    CreateRequest request;
    request.key = key();
    if (rng_.chance(1, 2)) {
      request.range_end = rng_.chance(1, 4) ? std::string(1, '\0') : request.key + "z";
      request.range_end[0] = static_cast<char>(
          request.range_end[0] == '\0' ? 0 : request.range_end[0] + rng_.between(0, 3));
    }
    const std::int64_t newest = desk_.store.revision().value();
    if (rng_.chance(1, 2)) request.start = Revision{rng_.between(1, newest + 5)};
    request.id = ++last_id_;
    request.skips_puts = rng_.chance(1, 8);
    request.skips_deletes = rng_.chance(1, 8);
    request.wants_previous = rng_.chance(1, 2);
    request.wants_fragments = rng_.chance(1, 3);
    request.wants_progress = rng_.chance(1, 3);
    const Revision begin = request.start == Revision{} ? Revision{newest + 1} : request.start;
    owner->watches.emplace(request.id, WatchModel{request, begin});
    owner->client.create(request);
  }

  void cancel() {
    ModelClient* owner = any_client();
    if (owner == nullptr || owner->watches.empty()) return;
    auto at = owner->watches.begin();
    std::advance(at, static_cast<std::ptrdiff_t>(rng_.below(owner->watches.size())));
    cancelled_.insert(at->first);
    owner->client.stream->cancel(at->first);
  }

  void toggle_stall() {
    ModelClient* owner = any_client();
    if (owner == nullptr) return;
    if (owner->client.port.is_stalled) {
      owner->client.reads_again();
    } else {
      owner->client.port.is_stalled = true;
    }
  }

  static void grant_memory(Client& client) {
    if (std::exchange(client.port.awaited, 0) > 0) client.stream->on_reserved();
  }
  void change_memory() {
    ModelClient* owner = any_client();
    if (owner == nullptr) return;
    owner->client.port.memory = rng_.chance(1, 2) ? rng_.below(300) : SIZE_MAX;
    grant_memory(owner->client);
  }

  void drop_client() {
    const std::size_t at = rng_.below(clients_.size());
    clients_.erase(clients_.begin() + static_cast<std::ptrdiff_t>(at));
  }

  void compact() {
    const std::int64_t newest = desk_.store.revision().value();
    const std::int64_t oldest = std::max<std::int64_t>(desk_.store.compacted().value() + 1, 1);
    if (!rng_.chance(1, 5) || oldest > newest) return;
    desk_.store.begin_compaction(Revision{rng_.between(oldest, newest)});
    if (rng_.chance(1, 2)) desk_.store.drop_rows();
  }

  void respond() {
    for (auto n = rng_.below(3); n > 0 && desk_.store.waiting() > 0; --n) {
      desk_.store.respond_to_one(rng_.below(desk_.store.waiting()));
    }
  }

  void ask_progress() {
    if (rng_.chance(1, 2)) {
      desk_.clock.advance(std::chrono::seconds{4});
      desk_.hub.on_time();
    } else if (ModelClient* owner = any_client()) {
      owner->client.stream->ask_progress();
    }
  }

  void flush_once() {
    desk_.end_turn();
    for (const auto& owner : clients_) check(*owner);
  }

  void check(ModelClient& owner) {
    REQUIRE(!owner.client.port.failure);
    for (const Response& response : owner.client.port.take()) {
      CAPTURE(text_of(response));
      if (response.watch_id() == -1) {
        for (auto& [id, watch] : owner.watches) {
          // The progress response does not cover watches that were created after it.
          if (watch.is_created && !watch.is_ended()) {
            REQUIRE(watch.take(response, desk_.store) == "");
          }
        }
        continue;
      }
      if (response.created()) {
        REQUIRE(!response.canceled());
        owner.watches.at(response.watch_id()).is_created = true;
        continue;
      }
      const auto watch = owner.watches.find(response.watch_id());
      REQUIRE(watch != owner.watches.end());
      REQUIRE(watch->second.is_created);
      if (response.canceled() && response.compact_revision() == 0) {
        REQUIRE(cancelled_.contains(watch->first));
        events += watch->second.events();
        owner.watches.erase(watch);
        continue;
      }
      REQUIRE(watch->second.take(response, desk_.store) == "");
    }
  }

  // Lets all clients read and all store reads complete. After that, no event may be missing.
  void settle() {
    desk_.store.is_slow = false;
    for (const auto& owner : clients_) {
      if (owner->client.port.is_stalled) owner->client.reads_again();
      owner->client.port.memory = SIZE_MAX;
      grant_memory(owner->client);
    }
    do {
      while (desk_.store.waiting() > 0) desk_.store.respond_to_one();
      desk_.flush();
    } while (desk_.store.waiting() > 0);
    for (const auto& owner : clients_) {
      check(*owner);
      for (const auto& [id, watch] : owner->watches) {
        CAPTURE(id);
        REQUIRE(watch.missing(desk_.store) == "");
        events += watch.events();
      }
    }
    REQUIRE(desk_.hub.stats().slow_watchers == 0);
    clients_.clear();
    REQUIRE(desk_.hub.stats().watchers == 0);
    REQUIRE(desk_.hub.stats().watch_bytes == 0);
  }

  Rng rng_;
  Desk desk_;
  std::vector<std::unique_ptr<ModelClient>> clients_;
  std::set<std::int64_t> cancelled_;
  std::int64_t last_id_ = 0;
};

}  // namespace

TEST_CASE("in random runs, every watch sees its history in order and exactly once") {
  std::size_t events = 0;
  for (const auto seed : test_seeds(125)) {
    CAPTURE(seed);  // replay: QUORATE_SEED=<seed> watch_test
    Run run{seed};
    run.go();
    events += run.events;
  }
  if (std::getenv("QUORATE_SEED") == nullptr) CHECK(events > 30'000);
}
