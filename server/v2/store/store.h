// The version 2 keyspace: a tree of files and directories, the last events, and who waits for more.
// The same commands in the same order give the same tree, events and failures on every member. It
// knows no clock: time comes in with commands and questions.
//
//   log entry -> request_in, decode_command -> apply -> answer; Changes for the store; watches told
#pragma once

#include <cstddef>
#include <iosfwd>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "common/function_ref.h"
#include "common/result.h"
#include "server/v2/store/changes.h"
#include "server/v2/store/command.h"
#include "server/v2/store/event.h"
#include "server/v2/store/failure.h"
#include "server/v2/store/history.h"
#include "server/v2/store/statistics.h"
#include "server/v2/store/tree.h"
#include "server/v2/store/watch.h"
#include "server/v2/store/watchers.h"

namespace quorate::v2store {

// What a command gave: an event if it wrote, a node if it read, neither if it removed what had
// ended.
struct Applied {
  EventPtr event{};
  const Node* node = nullptr;  // valid until the next change
};

// Thread: main.
class Store {
 public:
  Store();  // empty, with the namespaces of cluster and keys

  // Ports of watches are called before it returns; they must not change the keyspace.
  Response<Applied> apply(const Command& command);

  // As this member knows it; it counts in the statistics. append_get_event() writes the answer.
  Response<const Node*> get(std::string_view key);
  // The same for a clean path, without the reason of a failure: then null.
  const Node* look_up(std::string_view path);
  Response<std::unique_ptr<Watch>> watch(const WatchRequest& request, WatchPort& port);

  // For the leader: the time to propose in an `expire` command, if something has ended by `now`.
  // It lies before `now` when more than `nodes_max` nodes have: the rest is for the next command.
  [[nodiscard]] std::optional<Clock::Wall> expiry_due(Clock::Wall now,
                                                      std::size_t nodes_max = 10'000) const;
  // When there will be something to propose.
  [[nodiscard]] std::optional<Clock::Wall> next_expiry() const;

  [[nodiscard]] EventIndex index() const { return history_.next().prev(); }
  [[nodiscard]] std::size_t size() const { return tree_.size(); }
  [[nodiscard]] const Tree& tree() const { return tree_; }
  [[nodiscard]] const History& history() const { return history_; }
  [[nodiscard]] const Watchers& watchers() const { return watchers_; }
  [[nodiscard]] const Statistics& statistics() const { return statistics_; }
  // The body of /v2/stats/store.
  [[nodiscard]] std::string statistics_json() const;

  // What has changed since the last call.
  [[nodiscard]] Changes take_changes();
  [[nodiscard]] bool has_changes() const {
    return !changes_.nodes.empty() || untaken_ < history_.next();
  }
  [[nodiscard]] std::size_t changed_bytes() const { return changes_.bytes; }
  [[nodiscard]] std::size_t changed_nodes() const { return changes_.nodes.size(); }

  // ---- Start-up, from what was stored: clear(), every node with parents before children (the
  // order of their paths will do), the events from the oldest on, then the rest. An error means
  // that the rows are damaged. Those who watch already are told what is new to them.

  void clear();
  Status restore_node(std::string_view key, NodeState state);
  Status restore_event(EventPtr event);
  Status restore_end(EventIndex index, const Statistics& statistics);
  // The same in one step, from a keyspace that another thread has restored. `loaded` gets the old
  // nodes, and is of no further use.
  void restore(Store& loaded);

  void dump(std::ostream& out) const;

 private:
  using Written = Response<EventPtr>;
  Written write(const Command& command);
  Written set(const Command& command, std::string key);
  Written create(const Command& command, std::string key);
  Written update(const Command& command, std::string key);
  Written compare_and_swap(const Command& command, std::string key);
  Written remove(const Command& command, std::string key);
  Written compare_and_delete(const Command& command, std::string key);
  void expire(Clock::Wall time);

  Response<Node*> find(std::string_view key) const;
  Written put_new(const Command& command, std::string key, Action action);
  Written put_over(const Command& command, std::string key, Node& node, Action action);
  EventPtr remove_node(Node& node, std::string key, Action action, Clock::Wall time);
  void note(std::string key, std::optional<NodeState> state);
  EventPtr finish(Event event);
  [[nodiscard]] Failure fail(FailureCode code, std::string_view cause) const;

  Tree tree_;
  History history_;
  Watchers watchers_{history_};
  Statistics statistics_;
  Changes changes_;
  EventIndex untaken_;  // the first event that take_changes() has not returned
  EventIndex untold_;   // the first event that nobody who watches was told of before clear()
};

}  // namespace quorate::v2store
