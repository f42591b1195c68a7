// Commands that were proposed here and whose callers wait.
#pragma once

#include <cstdint>
#include <optional>

#include <boost/container/deque.hpp>

#include "common/callback.h"
#include "server/replica/apply/command.h"
#include "server/replica/apply/outcome.h"

namespace quorate::replica {

// Called once with the command as proposed and what came of it.
using CommandDone = Callback<void(const Command&, Result<Applied>)>;

// Thread: main.
class PendingCommands {
 public:
  struct Entry {
    Command command;
    CommandDone done;
  };

  // The caller is answered at `deadline_tick` at the latest. Request ids and deadlines are added in
  // ascending order.
  void add(Command command, CommandDone done, std::uint64_t deadline_tick);
  // Takes out the command that this request id was given to; nothing if nobody waits here.
  [[nodiscard]] std::optional<Entry> take(RequestId id);
  // The same for the command that has exactly these bytes of a log entry.
  [[nodiscard]] std::optional<Entry> take(const SharedBytes& data);
  // Answers those whose time has come. Commands that have left this member may still be applied.
  void expire(std::uint64_t tick, const Error& error);
  void fail_all(const Error& error);
  [[nodiscard]] std::size_t size() const { return size_; }

 private:
  struct Waiting {
    RequestId id;
    std::uint64_t deadline_tick;
    std::optional<Entry> entry;  // nothing once it was taken
  };
  [[nodiscard]] Waiting* find(RequestId id);  // null: nobody waits
  std::optional<Entry> take(Waiting& waiting);

  // The first was not taken. The standard's deque takes memory for each single one of this size.
  static constexpr std::size_t kBlock = 64;
  using Options = boost::container::deque_options_t<boost::container::block_size<kBlock>>;
  boost::container::deque<Waiting, void, Options> waiting_;
  std::size_t size_ = 0;
};

}  // namespace quorate::replica
