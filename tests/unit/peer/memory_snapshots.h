// A snapshot store in memory: one snapshot to send, and the last one received.
#pragma once

#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "common/executor.h"
#include "server/peer/snapshots.h"

namespace quorate::test {

class MemorySnapshots final : public peer::SnapshotStore {
 public:
  explicit MemorySnapshots(Executor& loop) : loop_{loop} {}

  // The snapshot to send. Without `place` there is none.
  std::optional<raft::SnapshotMeta> place;
  std::string document;
  std::string image;
  std::optional<replica::SnapshotFormat> form;  // the format that open() was asked for
  // The received snapshot. With `is_held`, writes wait until release().
  raft::SnapshotMeta received_place;
  replica::SnapshotFormat received_form = replica::SnapshotFormat::etcd;
  std::string received_document;
  std::string received;
  bool is_held = false;
  bool is_finish_held = false;  // finish() waits until release()
  bool is_full = false;         // writes fail
  std::size_t unwritten = 0;
  std::size_t dropped = 0;  // snapshots that were dropped before they were complete

  void open(replica::SnapshotFormat asked, Opened done) override {
    form = asked;
    if (!place) return done(Error{Code::unavailable, "there is no snapshot"});
    done(std::unique_ptr<peer::OutgoingSnapshot>{std::make_unique<Outgoing>(*this)});
  }
  std::unique_ptr<peer::IncomingSnapshot> receive(const raft::SnapshotMeta& from,
                                                  replica::SnapshotFormat as,
                                                  std::string with) override {
    received_form = as;
    received_place = from;
    received_document = std::move(with);
    received.clear();
    return std::make_unique<Incoming>(*this);
  }
  void release() {
    is_held = is_finish_held = false;
    for (auto& write : std::exchange(held_, {})) write();
  }

 private:
  class Outgoing final : public peer::OutgoingSnapshot {
   public:
    explicit Outgoing(MemorySnapshots& store) : store_{store} {}
    const raft::SnapshotMeta& meta() const override { return *store_.place; }
    std::string document() const override { return store_.document; }
    std::uint64_t bytes() const override { return store_.image.size(); }
    void next(Callback<void(Result<std::string>)> done) override {
      const std::string chunk = store_.image.substr(given_, 100'000);
      given_ += chunk.size();
      done(chunk);
    }

   private:
    MemorySnapshots& store_;
    std::size_t given_ = 0;
  };

  class Incoming final : public peer::IncomingSnapshot {
   public:
    explicit Incoming(MemorySnapshots& store) : store_{store} {}
    ~Incoming() override {
      if (!is_complete_) ++store_.dropped;
    }
    void write(std::string chunk, Callback<void(Status)> done) override {
      store_.unwritten += chunk.size();
      Callback<void()> work = [&store = store_, chunk = std::move(chunk),
                               done = std::move(done)]() mutable {
        store.unwritten -= chunk.size();
        if (store.is_full) return done(Error{Code::resource_exhausted, "no space left on device"});
        store.received += chunk;
        done({});
      };
      if (store_.is_held) return store_.held_.push_back(std::move(work));
      store_.loop_.post(std::move(work));
    }
    void finish(Callback<void(Status)> done) override {
      is_complete_ = true;
      Callback<void()> work = [done = std::move(done)]() mutable { done({}); };
      if (store_.is_finish_held) return store_.held_.push_back(std::move(work));
      store_.loop_.post(std::move(work));
    }

   private:
    MemorySnapshots& store_;
    bool is_complete_ = false;
  };

  Executor& loop_;
  std::deque<Callback<void()>> held_;
};

}  // namespace quorate::test
