// Checks a v2 store, and a second one that applies the same entries, against the model. Uses random
// commands, watches, slow clients and restarts.
#include "tests/unit/v2store/model.h"

#include <algorithm>
#include <memory>
#include <string>
#include <vector>

#include <doctest/doctest.h>

#include "common/rng.h"
#include "server/v2store/document/document.h"
#include "tests/unit/common/test_seed.h"
#include "tests/unit/v2store/requests.h"
#include "tests/unit/v2store/row_store.h"

using namespace quorate;
using namespace quorate::v2store;

namespace {

std::string document_of(const Store& store) {
  std::string out;
  save_document(store, [&](std::string_view chunk) { out += chunk; });
  return out;
}

Model::Node model_node(const NodeState& state) {
  return {std::string{state.value.view()}, state.is_directory, state.created.value(),
          state.modified.value(), state.expires};
}

std::string described(const Response<Applied>& response, const std::string& key,
                      std::uint64_t index) {
  if (!response) {
    const Failure& failure = response.error();
    CHECK(failure.index.value() == index);
    return std::to_string(static_cast<int>(failure.code)) + ' ' + failure.cause;
  }
  if (response->node != nullptr) {
    return described("get", key, index, {}, model_node(*response->node));
  }
  if (response->event == nullptr) return "";
  const Event& event = *response->event;
  const Model::Node before = event.previous ? model_node(*event.previous) : Model::Node{};
  return described(std::string{name_of(event.action)}, event.key, event.index().value(), before,
                   model_node(event.node));
}

// A client that is sometimes slow, with the events that it got and those that it should get.
struct Client final : WatchPort {
  WatchRequest request{};
  std::vector<std::uint64_t> told{};
  std::vector<std::uint64_t> expected{};
  std::size_t space = SIZE_MAX;
  bool is_lost = false;
  std::unique_ptr<Watch> watch{};

  bool on_event(const EventPtr& event) override {
    told.push_back(event->index().value());
    return --space > 0;
  }
  void on_lost() override { is_lost = true; }

  [[nodiscard]] bool is_done() const { return !request.is_stream && !expected.empty(); }
  void read_all() {
    space = SIZE_MAX;
    watch->resume();
    if (is_lost) expected.resize(told.size());
    REQUIRE(told == expected);
  }
};

class Duel {
 public:
  explicit Duel(std::uint64_t seed) : rng_{seed} {}

  void run(int steps) {
    for (int step = 0; step < steps; ++step) {
      apply(random_command());
      if (rng_.chance(1, 10)) open();
      if (rng_.chance(1, 10) && !clients_.empty()) any_client().read_all();
      if (rng_.chance(1, 20) && !clients_.empty()) any_client().space = 1 + rng_.below(3);
      if (rng_.chance(1, 50)) store_.write(kv_store_->take_changes());
      if (rng_.chance(1, 400)) restart();
      if (step % 100 == 0) compare();
    }
    for (const auto& client : clients_) client->read_all();
    compare();
  }

 private:
  std::string random_key() {
    static const std::vector<std::string> kParts{"a", "b", "_h", "a-b", "ab"};
    std::string key = "/1";
    for (std::uint64_t depth = rng_.below(5); depth > 0; --depth) {
      key += '/' + kParts[rng_.below(kParts.size())];
    }
    return key;
  }
  Command random_command() {
    now_ += std::chrono::milliseconds{rng_.below(500)};
    Command command;
    command.operation = static_cast<Operation>(rng_.below(9));
    command.time = now_;
    command.key = random_key();
    command.is_directory = rng_.chance(1, 6);
    command.is_recursive = rng_.chance(1, 6);
    command.is_refresh = rng_.chance(1, 8);
    if (!command.is_refresh) command.value = SharedBytes{std::string(rng_.below(3), 'v')};
    if (rng_.chance(1, 4)) command.expires = now_ + std::chrono::seconds{rng_.below(20)};
    const bool compares = command.operation == Operation::compare_and_swap ||
                          command.operation == Operation::compare_and_delete;
    if (compares) compare_with_present(command);
    return command;
  }
  void compare_with_present(Command& command) {
    const auto found = model_.nodes().find(command.key);
    const bool fits = found != model_.nodes().end() && rng_.chance(3, 4);
    if (fits && rng_.chance(1, 2)) command.previous_value = found->second.value;
    if (!command.previous_value.empty()) return;
    // Never 0, which would ask for no comparison.
    const std::uint64_t index = fits ? found->second.modified : rng_.below(model_.index() + 1);
    command.previous_index = EventIndex{std::max<std::uint64_t>(index, 1)};
  }

  void apply(const Command& command) {
    const std::string data = encode_command(command);
    const Command decoded = decode_command(*request_in(data), {}).value();
    const std::uint64_t before = model_.index();
    const std::string expected = model_.apply(command);
    for (std::uint64_t index = before + 1; index <= model_.index(); ++index) expect(index);
    const std::string got = described(kv_store_->apply(decoded), command.key, model_.index());
    REQUIRE(got == expected);
    REQUIRE(described(other_.apply(decoded), command.key, model_.index()) == expected);
  }
  void expect(std::uint64_t index) {
    for (const auto& client : clients_) {
      if (client->is_done() || client->is_lost || index < client->request.since.value()) continue;
      if (model_.is_told(index, client->request)) client->expected.push_back(index);
    }
  }

  void open() {
    auto client = std::make_unique<Client>();
    client->request = {
        .key = random_key(), .is_recursive = rng_.chance(1, 2), .is_stream = rng_.chance(1, 2)};
    const std::uint64_t now = model_.index();
    if (rng_.chance(1, 2)) client->request.since = EventIndex{1 + rng_.below(now + 10)};
    const std::uint64_t since = client->request.since.value();
    auto watch = kv_store_->watch(client->request, *client);
    const std::uint64_t oldest = now < 1000 ? 1 : now - 999;
    REQUIRE(watch.has_value() == (since == 0 || since >= oldest));
    if (!watch) return;
    for (std::uint64_t index = since; since != 0 && index <= now && !client->is_done(); ++index) {
      if (model_.is_told_late(index, client->request)) client->expected.push_back(index);
    }
    client->watch = std::move(*watch);
    client->watch->resume();
    clients_.push_back(std::move(client));
  }
  Client& any_client() { return *clients_[rng_.below(clients_.size())]; }

  void restart() {
    for (const auto& client : clients_) client->read_all();
    clients_.clear();
    store_.write(kv_store_->take_changes());
    kv_store_ = std::make_unique<Store>();
    if (rng_.chance(1, 2)) {
      store_.restore(*kv_store_);
    } else {
      REQUIRE(load_document(document_of(other_), *kv_store_).has_value());
    }
  }
  void compare() {
    std::size_t count = 0;
    for (const auto& [key, node] : model_.nodes()) {
      const Node* ours = kv_store_->tree().find(key);
      REQUIRE(ours != nullptr);
      REQUIRE(model_node(*ours) == node);
      ++count;
    }
    REQUIRE(kv_store_->size() + 1 == count);
    REQUIRE(kv_store_->index().value() == model_.index());
    const bool are_same = document_of(*kv_store_) == document_of(other_);
    REQUIRE(are_same);
  }

  Rng rng_;
  Clock::Wall now_ = kNewYear;
  Model model_;
  std::unique_ptr<Store> kv_store_ = std::make_unique<Store>();
  Store other_;
  RowStore store_;
  std::vector<std::unique_ptr<Client>> clients_;
};

}  // namespace

TEST_CASE("a v2 store does what its model does, on every member, through watches and restarts") {
  for (const std::uint64_t seed : test_seeds(15)) {
    INFO("again: QUORATE_SEED=", seed, " v2store_test -tc='a v2 store does*'");
    Duel{seed}.run(3000);
  }
}
