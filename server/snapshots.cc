#include "server/snapshots.h"

#include <atomic>
#include <utility>

#include "common/sys/worker_thread.h"
#include "server/backend/snapshot/snapshot_source.h"
#include "server/datadir/snapshot/snapshot_receiver.h"
#include "server/replica/apply/conf_state_json.h"

namespace quorate {

class Snapshots::Outgoing final : public peer::OutgoingSnapshot {
 public:
  Outgoing(Snapshots& owner, replica::SnapshotFormat form)
      : owner_{owner},
        copy_{std::make_unique<backend::SnapshotSource>(owner.layout_.backend.string(), form,
                                                        owner.executor_)} {
    owner_.outgoing_.insert(this);
  }
  ~Outgoing() override {
    copy_->cancel();
    owner_.disposer_.dispose(std::move(copy_));
    owner_.outgoing_.erase(this);
  }

  void stop() { copy_->stop(); }

  // `begun` owns this object.
  void begin(Callback<void(Status)> begun) {
    copy_->begin([this, begun = std::move(begun)](const Status& status) mutable {
      begun(status ? read_place() : status);
    });
  }

  const raft::SnapshotMeta& place() const override { return place_; }
  std::string document() const override { return copy_->document(); }
  std::uint64_t bytes() const override { return copy_->bytes(); }
  void next(Callback<void(Result<std::string>)> done) override { copy_->next(std::move(done)); }

 private:
  Status read_place() {
    auto conf = replica::parse_conf_state(copy_->place().conf_state);
    if (!conf) return conf.error();
    place_ = {copy_->place().applied, copy_->place().term, *std::move(conf)};
    return {};
  }

  Snapshots& owner_;
  std::unique_ptr<backend::SnapshotSource> copy_;
  raft::SnapshotMeta place_;
};

class Snapshots::Incoming final : public peer::IncomingSnapshot {
 public:
  Incoming(Snapshots& owner, const raft::SnapshotMeta& place, replica::SnapshotFormat form,
           std::string document)
      : owner_{owner},
        job_{std::make_unique<Job>(owner.layout_, place, form, std::move(document))} {
    if (owner.replica_ == nullptr) return;
    // Remove snapshots that were received earlier but not installed, because the log had caught up.
    job_->thread.post([layout = owner.layout_, applied = owner.replica_->applied()] {
      // Keep the snapshot at the applied index: a founding member may be about to install it.
      if (applied != Index{}) datadir::remove_received(layout, applied.prev());
    });
  }
  ~Incoming() override {
    job_->is_cancelled = true;
    owner_.disposer_.dispose(std::move(job_));
  }

  void write(std::string chunk, Callback<void(Status)> done) override {
    work([&to = job_->receiver, chunk = std::move(chunk)] { return to.append(chunk); },
         std::move(done));
  }
  void finish(Callback<void(Status)> done) override {
    work([&to = job_->receiver] { return to.finish(); }, std::move(done));
  }

 private:
  struct Job {
    Job(const datadir::Layout& layout, const raft::SnapshotMeta& place,
        replica::SnapshotFormat form, std::string document)
        : receiver{layout, place, form, std::move(document), is_cancelled} {}

    std::atomic<bool> is_cancelled = false;
    datadir::SnapshotReceiver receiver;
    // Declared last, so that it stops before the fields that it uses are destroyed.
    WorkerThread thread{"snapshot-in"};
  };

  template <class Work>
  void work(Work work, Callback<void(Status)> done) {
    job_->thread.post(
        [&executor = owner_.executor_, work = std::move(work), done = std::move(done)]() mutable {
          executor.post([status = work(), done = std::move(done)]() mutable { done(status); });
        });
  }

  Snapshots& owner_;
  std::unique_ptr<Job> job_;
};

void Snapshots::stop() {
  for (Outgoing* const each : outgoing_) each->stop();
  disposer_.stop();
  replica_ = nullptr;
}

void Snapshots::open(replica::SnapshotFormat form, Opened done) {
  if (replica_ == nullptr) return done(Error{Code::unavailable, "this member is not ready"});
  // Raft requires that the snapshot holds every entry applied so far, so wait for the backend.
  replica_->when_written(
      [this, form, done = std::move(done)]() mutable { begin(form, std::move(done)); });
}

void Snapshots::begin(replica::SnapshotFormat form, Opened done) {
  auto snapshot = std::make_unique<Outgoing>(*this, form);
  Outgoing& begun = *snapshot;
  begun.begin(
      [snapshot = std::move(snapshot), done = std::move(done)](const Status& status) mutable {
        if (!status) return done(status.error());
        done(std::unique_ptr<peer::OutgoingSnapshot>{std::move(snapshot)});
      });
}

std::unique_ptr<peer::IncomingSnapshot> Snapshots::receive(const raft::SnapshotMeta& place,
                                                           replica::SnapshotFormat form,
                                                           std::string document) {
  return std::make_unique<Incoming>(*this, place, form, std::move(document));
}

}  // namespace quorate
