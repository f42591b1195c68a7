// Commands that were proposed here and whose callers wait.
#pragma once

#include <cstdint>
#include <optional>

#include <boost/container/deque.hpp>

#include "common/callback.h"
#include "server/replica/apply/command.h"
#include "server/replica/apply/outcome.h"

namespace quorate::replica {

// Called once, with the command as proposed and its result.
using CommandDone = Callback<void(const Command&, Result<Applied>)>;

// Thread: main.
class PendingCommands {
 public:
  struct Entry {
    Command command;
    CommandDone done;
  };

  // `done` is called at `deadline_tick` at the latest. Requires: request ids and deadlines ascend.
  void add(Command command, CommandDone done, std::uint64_t deadline_tick);
  // Removes and returns the command with this request id; nothing if it is not pending.
  [[nodiscard]] std::optional<Entry> take(RequestId id);
  // The same for the command whose data equals these bytes of a log entry.
  [[nodiscard]] std::optional<Entry> take(const SharedBytes& data);
  // Fails the commands whose deadline has passed. Those that Raft has got may still be applied.
  // Returns their number. `expiring` sees each command before its callback runs.
  std::size_t expire(std::uint64_t tick, const Error& error,
                     Callback<void(const Command&)> expiring = {});
  void fail_all(const Error& error);
  [[nodiscard]] bool contains(RequestId id) { return find(id) != nullptr; }
  [[nodiscard]] std::size_t size() const { return size_; }
  [[nodiscard]] std::size_t bytes() const { return bytes_; }  // of the commands' data

 private:
  struct Waiting {
    RequestId id;
    std::uint64_t deadline_tick;
    std::optional<Entry> entry;  // nothing once it was taken
  };
  [[nodiscard]] Waiting* find(RequestId id);  // null: nobody waits
  std::optional<Entry> take(Waiting& waiting);

  // The first element always has its entry. Boost's deque is used because std::deque would allocate
  // once for each element of this size.
  static constexpr std::size_t kBlock = 64;
  using Options = boost::container::deque_options_t<boost::container::block_size<kBlock>>;
  boost::container::deque<Waiting, void, Options> waiting_;
  std::size_t size_ = 0;
  std::size_t bytes_ = 0;
};

}  // namespace quorate::replica
