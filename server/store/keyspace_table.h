// The keyspace of version 2 in the table's file; schema.h says what its tables hold.
#pragma once

#include <cstdint>
#include <string>

#include "common/result.h"
#include "server/keyspace/keyspace.h"
#include "server/store/sqlite.h"

namespace quorate::store {

// The pages of the file that nodes and events take, beyond those of the empty tables.
struct KeyspacePages {
  std::int64_t nodes = 0;
  std::int64_t events = 0;
};
// Reads both tables whole.
[[nodiscard]] KeyspacePages count_keyspace_pages(Database& database);

// Home: the store's thread. Failures throw SqliteError.
class KeyspaceTable {
 public:
  explicit KeyspaceTable(Database& database);

  // A batch needs both calls, in one transaction.
  void write_nodes(const std::vector<keyspace::NodeChange>& changes);
  void write_events(const keyspace::Changes& changes);

 private:
  void put(const keyspace::NodeChange& change);
  void remove(const std::string& key);
  void add(const keyspace::Event& event);

  Statement put_node_;
  Statement remove_node_;
  Statement remove_below_;
  Statement add_event_;
  Statement forget_events_;
  Statement save_state_;
};

// Out of four columns that begin at `first`: value, created and modified index, end.
[[nodiscard]] keyspace::NodeState node_state(const Statement& row, int first);

// Replaces everything in `keyspace` by what the file holds. An error says that its rows are
// damaged. Tables that nothing was written to give an empty keyspace.
[[nodiscard]] Status load_keyspace(Database& database, keyspace::Keyspace& keyspace);

}  // namespace quorate::store
