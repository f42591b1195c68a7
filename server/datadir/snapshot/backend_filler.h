// Fills the buckets and the v2 store of a new backend, in batches of a limited size.
#pragma once

#include <cstddef>
#include <filesystem>

#include "common/id.h"
#include "server/backend/backend_writer.h"
#include "server/replica/base/ports.h"

namespace quorate::datadir {

// Thread: one thread. Failures throw SqliteError.
class BackendFiller {
 public:
  // `applied` and `term` become the backend's last applied entry.
  BackendFiller(const std::filesystem::path& backend, Index applied, Term term);

  void add(replica::BucketChange change);

  // Call before the first node. The v2 store gets no event history.
  void set_v2_index(v2store::EventIndex index);
  void add(v2store::NodeChange node);
  // Instead of the two calls above: a whole v2 store, with its events.
  void add(const v2store::Store& keys);

  // Call once, at the end. Ensures: the backend is durable.
  void finish();

 private:
  void grew_by(std::size_t bytes);
  void write();

  backend::BackendWriter backend_;
  replica::BackendBatch batch_;
  std::size_t bytes_ = 0;  // the memory that the batch uses
};

}  // namespace quorate::datadir
