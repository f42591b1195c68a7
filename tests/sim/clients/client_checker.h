// Checks the promises made to clients. An acknowledged write lasts, and every read that begins
// after it sees it. A dropped write never happens. No write happens twice.
#pragma once

#include <cstdint>
#include <map>
#include <unordered_map>
#include <unordered_set>

#include "common/id.h"

namespace quorate::sim {

// Numbers the requests of all clients, from 1.
using Number = Id<struct NumberTag>;

// A response to a client. Without one, the outcome of the request is unknown.
struct Reply {
  Number request;
  bool is_done = false;          // false: it was dropped and will never happen
  Index index{};                 // the write's index, or the applied index that the read saw
  std::uint64_t state_hash = 0;  // reads: of the state that was seen
};

class ClientChecker {
 public:
  enum class Kind : std::uint8_t { write, read };

  // A client sends a request. Everything acknowledged so far happened before that request.
  [[nodiscard]] Number asks(Kind kind);
  // A client gets a reply. Returns false for a repeated reply, which is ignored.
  bool hears(const Reply& reply);
  // A state machine has applied this write at this index.
  void happened(Number request, Index index);

  // True until the request gets its reply.
  [[nodiscard]] bool is_open(Number request) const { return open_.contains(request); }

 private:
  struct Open {
    Kind kind;
    Index seen;  // `seen_` when the request was sent
  };

  Number newest_;
  Index seen_;  // the highest index that any client was told of
  std::unordered_map<Number, Open> open_;
  std::unordered_map<Number, Index> happened_;
  std::unordered_set<Number> dropped_;
};

}  // namespace quorate::sim
