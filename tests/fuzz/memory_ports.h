// The disk and the connections of a member that exists in memory only.
#pragma once

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "server/backend_port/maintenance_port.h"
#include "server/net/session.h"
#include "server/replica/base/ports.h"
#include "tests/fuzz/lone_member.h"
#include "tests/sim/manual_executor.h"

namespace quorate::fuzz {

// Accepts every write at once and stores nothing.
class Ports : public replica::LogPort,
              public replica::BackendPort,
              public replica::PeerPort,
              public replica::TaskPort,
              public replica::MaintenancePort {
 public:
  explicit Ports(sim::ManualExecutor& loop) : loop_{loop} {}

  void append(raft::Persist, Callback<void()> durable) override { loop_.post(std::move(durable)); }
  void release(Index) override {}
  // A write never completes, so all rows stay in memory and none is read from the backend.
  void write(replica::BackendBatch, Callback<void(const replica::BackendWritten&)>) override {}
  void drop(mvcc::RowSet, Callback<void(const replica::BackendWritten&)>) override {}
  void read(std::vector<RowNumber>, RowsRead done) override {
    done(Error{Code::internal, "there is no file"});
  }
  void locate(Revision, Callback<void(Result<RowNumber>)> done) override {
    done(Error{Code::internal, "there is no file"});
  }
  void scan(const replica::HistoryPart&, RowsRead done) override {
    done(Error{Code::internal, "there is no file"});
  }
  void send(std::vector<raft::Message>) override {}
  void later(Callback<void()> work) override { loop_.post(std::move(work)); }
  std::unique_ptr<replica::SnapshotStream> open_snapshot() override { return {}; }
  void defragment(HasTime /*has_time*/, Callback<void(Status)> done) override { done(Status{}); }

 private:
  sim::ManualExecutor& loop_;
};

class Transport final : public net::Transport {
 public:
  explicit Transport(Reading reading) : reading_{reading} {}
  void start(net::TransportUser&) override {}
  void set_user(net::TransportUser&) override {}
  std::size_t write(std::string_view bytes) override {
    if (reading_ == Reading::off) return 0;
    sent.append(bytes);
    return bytes.size();
  }
  void pause_reading() override { is_paused = true; }
  void resume_reading() override { is_paused = false; }
  void shutdown(net::ClientInput) override {}

  std::string sent;
  bool is_paused = false;

 private:
  Reading reading_;
};

class Owner final : public net::SessionOwner {
 public:
  void will_flush(net::Session& /*session*/) override { is_dirty = true; }
  void finished(net::Session& /*session*/) override { is_over = true; }
  bool is_dirty = false;
  bool is_over = false;
};

}  // namespace quorate::fuzz
