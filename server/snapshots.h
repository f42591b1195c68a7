// The whole state between members: an image of the table on its way to another one, and what a
// leader sends on its way to the disk.
#pragma once

#include <memory>
#include <set>
#include <string>

#include "common/executor.h"
#include "common/log/log.h"
#include "server/backend/snapshot/disposer.h"
#include "server/datadir/layout.h"
#include "server/peer/snapshots.h"
#include "server/replica/replica.h"

namespace quorate {

// Thread: main. The files are threads' of their own, one for each snapshot.
class Snapshots final : public peer::SnapshotStore {
 public:
  // `home` outlives it.
  Snapshots(datadir::Layout layout, Executor& executor)
      : layout_{std::move(layout)}, executor_{executor} {}
  ~Snapshots() override { stop(); }

  // Until then there is nothing to send.
  void serve(replica::Replica& replica) { replica_ = &replica; }
  // Ends what is under way. Nobody looks at the table afterwards.
  void stop();

  void open(replica::SnapshotFormat form, Opened done) override;
  std::unique_ptr<peer::IncomingSnapshot> receive(const raft::SnapshotMeta& place,
                                                  replica::SnapshotFormat form,
                                                  std::string document) override;

 private:
  class Outgoing;
  class Incoming;

  void begin(replica::SnapshotFormat form, Opened done);

  datadir::Layout layout_;
  Executor& executor_;
  replica::Replica* replica_ = nullptr;
  std::set<Outgoing*> outgoing_;  // all there are
  backend::Disposer disposer_;
};

}  // namespace quorate
