// Fills the small tables and the keyspace of a new table, in batches of a limited size.
#pragma once

#include <cstddef>
#include <filesystem>

#include "common/id.h"
#include "server/replica/ports.h"
#include "server/store/table_writer.h"

namespace quorate::data {

// Home: one thread. Failures throw SqliteError.
class TableFiller {
 public:
  // The table will say that it is at this entry of the log.
  TableFiller(const std::filesystem::path& table, Index applied, Term term);

  void add(replica::AreaChange change);

  // Before the first node or event, and whenever the index moves on.
  void begin_keyspace(keyspace::EventIndex index, keyspace::EventIndex history_begin,
                      const keyspace::Statistics& statistics);
  void add(keyspace::NodeChange node);
  void add(keyspace::EventPtr event);

  // Once, at the end. The table is durable then.
  void finish();

 private:
  void grew_by(std::size_t bytes);
  void write();

  store::TableWriter table_;
  replica::TableBatch batch_;
  std::size_t bytes_ = 0;  // of memory that the batch takes
};

}  // namespace quorate::data
