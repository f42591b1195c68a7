// A model of the store's history, revision by revision, and of the events that a watch must get.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "proto/rpc.pb.h"

namespace quorate::test {

struct Change {
  bool is_deletion = false;
  std::string key;
  std::string value{};
};

// An event in the form that the test compares.
struct Told {
  std::int64_t revision = 0;
  std::string event;
  std::string previous{};         // the key's previous value; empty if the event had none
  bool may_lack_previous = true;  // compacted before it was sent
};

[[nodiscard]] Told told(const mvccpb::Event& event, std::int64_t compacted);

class History {
 public:
  enum class Order : bool { unknown, known };  // of the changes within the revision
  void record(std::int64_t revision, std::vector<Change> changes, Order order);

  // Every revision up to this one is recorded; the store begins with 1.
  [[nodiscard]] std::int64_t known_until() const { return known_until_; }

  // Compares `seen` with the events that this watch must get for the revisions in [begin, end).
  // Returns the first difference, or an empty string. Requires: end <= known_until() + 1.
  [[nodiscard]] std::string difference(const etcdserverpb::WatchCreateRequest& watch,
                                       std::int64_t begin, std::int64_t end,
                                       std::vector<Told> seen) const;
  [[nodiscard]] std::size_t count(const etcdserverpb::WatchCreateRequest& watch,
                                  std::int64_t begin) const;
  // All keys as they are at known_until().
  [[nodiscard]] const std::map<std::string, mvccpb::KeyValue>& state() const { return state_; }

 private:
  struct Waiting {
    std::vector<Change> changes;
    Order order;
  };
  struct Entry {
    std::vector<mvccpb::Event> events;
    Order order;
  };
  [[nodiscard]] mvccpb::Event apply(const Change& change, std::int64_t revision);

  std::map<std::int64_t, Waiting> waiting_;  // recorded revisions that follow a gap
  std::map<std::int64_t, Entry> entries_;
  std::map<std::string, mvccpb::KeyValue> state_;
  std::int64_t known_until_ = 1;
};

}  // namespace quorate::test
