// Clients of a simulated cluster. They put, delete, compare, read and compact at any member, and
// check each response against the model. With the order of the responses, this proves their history
// linearizable: each response has one place in the log, and that place is not before anything that
// a client knew when the request was sent.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <unordered_set>

#include "tests/sim/model.h"
#include "tests/sim/replica_member.h"
#include "tests/unit/replica/request_of.h"

namespace quorate::sim {

// The newest index and revision that any client was told of.
struct Known {
  Index index;
  std::int64_t revision = 1;

  void learn(Index at, std::int64_t newest) {
    index = std::max(index, at);
    revision = std::max(revision, newest);
  }
};

class Clients {
 public:
  using Count = std::function<void(const char*)>;

  Clients(Rng rng, const Model& model, Count count)
      : rng_{rng}, model_{model}, count_{std::move(count)} {}

  // Sends one random request to this member.
  void ask(ReplicaMember& member);
  void never_compact() { compacts_ = false; }
  // Sends a put that must succeed. is_served() is true once one has.
  void demand(ReplicaMember& member);
  [[nodiscard]] bool is_served() const { return is_served_; }

  // Proposes this request and checks the response. `done` is told whether the request succeeded.
  using Done = std::function<void(bool)>;
  template <class Message>
  void write(ReplicaMember& member, const Message& request, Done done = {}) {
    propose(member, replica::request_of(request), request.SerializeAsString(), std::move(done));
  }
  void put(ReplicaMember& member, const std::string& key, std::int64_t lease = 0, Done done = {});

  // Call when this request is committed.
  void happened(RequestId id) const;

 private:
  enum class Freshness : std::uint8_t { linearizable, serializable, historic };

  void propose(ReplicaMember& member, replica::Request request, const std::string& wire, Done done);
  void judge(const replica::Command& command, const Result<replica::Applied>& result,
             const Known& asked);
  void replace(ReplicaMember& member);
  void remove(ReplicaMember& member);
  void compact(ReplicaMember& member);
  void read(ReplicaMember& member, Freshness freshness);
  [[nodiscard]] std::string some_key();
  [[nodiscard]] std::string fresh_value() { return "v" + std::to_string(++values_); }

  Rng rng_;
  const Model& model_;
  Count count_;
  Known known_;
  std::uint64_t values_ = 0;  // no two are the same
  std::unordered_set<RequestId> dropped_;
  bool compacts_ = true;
  bool is_served_ = false;
};

}  // namespace quorate::sim
