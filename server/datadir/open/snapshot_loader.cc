#include "server/datadir/open/snapshot_loader.h"

#include <exception>
#include <utility>

#include "common/ensure.h"
#include "server/datadir/backend_facts.h"
#include "server/datadir/open/data_dir.h"
#include "server/datadir/snapshot/snapshot_receiver.h"
#include "server/replica/apply/prepared_rows.h"

namespace quorate::datadir {

void SnapshotLoader::load(const raft::SnapshotMeta& snapshot,
                          Callback<void(Result<replica::Restored>)> loaded) {
  auto index = [this, loaded = std::move(loaded)](backend::Loaded buckets) mutable {
    ENSURE(!thread_.has_value());
    thread_.emplace("index");
    thread_->post([this, buckets = std::move(buckets), loaded = std::move(loaded)]() mutable {
      executor_.post(
          [this, state = read(std::move(buckets)), loaded = std::move(loaded)]() mutable {
            thread_.reset();
            loaded(std::move(state));
          });
    });
  };
  backend_.take_over(received_backend(layout_, snapshot.index, snapshot.term).string(),
                     std::move(index));
}

// Runs on `thread_`.
Result<replica::Restored> SnapshotLoader::read(backend::Loaded buckets) const try {
  remove_received(layout_, buckets.applied);
  note_cluster(layout_.backend, cluster_);  // a snapshot in etcd's format does not name it
  replica::Restored state = restored_of(std::move(buckets), backend_);
  replica::prepare(state);
  return state;
} catch (const std::exception& error) {
  return Error{Code::data_loss, error.what()};
}

}  // namespace quorate::datadir
