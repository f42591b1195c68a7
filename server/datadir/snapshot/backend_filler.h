// Fills the small tables and the keyspace of a new table, in batches of a limited size.
#pragma once

#include <cstddef>
#include <filesystem>

#include "common/id.h"
#include "server/backend/backend_writer.h"
#include "server/replica/ports.h"

namespace quorate::datadir {

// Thread: one thread. Failures throw SqliteError.
class BackendFiller {
 public:
  // The table will say that it is at this entry of the log.
  BackendFiller(const std::filesystem::path& backend, Index applied, Term term);

  void add(replica::BucketChange change);

  // Before the first node or event, and whenever the index moves on.
  void begin_v2_store(v2store::EventIndex index, v2store::EventIndex history_begin,
                      const v2store::Statistics& statistics);
  void add(v2store::NodeChange node);
  void add(v2store::EventPtr event);

  // Once, at the end. The table is durable then.
  void finish();

 private:
  void grew_by(std::size_t bytes);
  void write();

  backend::BackendWriter backend_;
  replica::BackendBatch batch_;
  std::size_t bytes_ = 0;  // of memory that the batch takes
};

}  // namespace quorate::datadir
