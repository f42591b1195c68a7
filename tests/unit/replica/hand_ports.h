// The replica's ports, in memory. Nothing happens until the test says so, one step at a time.
#pragma once

#include <deque>
#include <limits>
#include <utility>
#include <vector>

#include "server/replica/base/ports.h"
#include "tests/unit/raft/durable_log.h"
#include "tests/unit/replica/backend_contents.h"

namespace quorate::replica::testing {

class HandLog final : public LogPort {
 public:
  void append(raft::Persist batch, Callback<void()> durable) override {
    waiting.push_back({std::move(batch), std::move(durable)});
  }
  void release(Index index) override { released = std::max(released, index); }
  [[nodiscard]] std::uint64_t free_bytes() const override { return free; }
  [[nodiscard]] bool has_space_to_keep() const override { return has_space; }
  void keep_after(std::optional<Index> index) override { kept_after = index; }

  void sync_one();  // the oldest write becomes durable
  void crash() { waiting.clear(); }

  struct Write {
    raft::Persist batch;
    Callback<void()> durable;
  };
  std::deque<Write> waiting;
  raft::testing::DurableLog disk;
  Index released;
  std::uint64_t free = std::numeric_limits<std::uint64_t>::max();
  bool has_space = false;
  std::optional<Index> kept_after;
};

class HandBackend final : public BackendPort, public SnapshotPort, public BackendContents {
 public:
  void write(BackendBatch batch, Callback<void(const BackendWritten&)> written) override {
    writes.push_back({std::move(batch), std::move(written)});
  }
  void drop(mvcc::RowSet numbers, Callback<void(const BackendWritten&)> done) override {
    writes.push_back({{}, std::move(done), numbers.take_first(numbers.size())});
  }
  [[nodiscard]] bool is_blocked() const override { return lacks_space; }
  void read(std::vector<RowNumber> numbers, RowsRead done) override {
    reads.push_back({std::move(numbers), std::move(done)});
  }
  void read_resident(std::span<const RowNumber> numbers, std::span<mvcc::RowPtr> found,
                     std::size_t /*bytes_max*/) override {
    for (std::size_t i = 0; i < numbers.size(); ++i) {
      if (found[i] || numbers[i] > last_resident) continue;
      found[i] = BackendContents::read({numbers[i]}).front();
    }
  }
  // These three complete at once.
  void sum_rows(Revision at, mvcc::RowSet without, RowsSummed done) override {
    done(sum(at, without.take_first(without.size())));
  }
  void scan(const HistoryPart& part, RowsRead done) override;
  void locate(Revision main, Callback<void(Result<RowNumber>)> done) override;

  // Replaces the contents with `received` at once. The test calls `loaded`.
  void load(const raft::SnapshotMeta& /*snapshot*/,
            Callback<void(Result<Restored>)> done) override {
    static_cast<BackendContents&>(*this) = received;
    loaded = std::move(done);
  }
  void write_one();  // completes the oldest write
  void read_one();   // completes the oldest read
  void crash();

  struct Write {
    BackendBatch batch;
    Callback<void(const BackendWritten&)> written;
    std::vector<RowNumber> dropped = {};  // instead of a batch
  };
  struct Read {
    std::vector<RowNumber> numbers;
    RowsRead done;
  };
  std::deque<Write> writes;
  std::deque<Read> reads;
  RowNumber last_resident;  // later rows need a read
  BackendSize size;         // that each write reports
  bool lacks_space = false;
  BackendContents received;
  Callback<void(Result<Restored>)> loaded;
};

class HandPeers final : public PeerPort {
 public:
  void send(std::vector<raft::Message> messages) override {
    for (auto& each : messages) sent.push_back(std::move(each));
  }
  std::vector<raft::Message> sent;

  void ask_hash(MemberId member, const HashQuery& query, KvHashed done) override {
    hasher.push_back({member, query.at, std::move(done), query.kind, query.compacted});
  }
  struct HashAsked {
    MemberId member;
    Revision at;
    KvHashed done;
    HashKind kind;
    std::optional<Revision> compacted;
  };
  std::vector<HashAsked> hasher;

  // The latest question to each member.
  void renew_lease(MemberId leader, LeaseId /*id*/, LeaseRenewed done) override {
    renewals[leader] = std::move(done);
  }
  void look_up_lease(MemberId leader, LeaseId /*id*/, LeaseFound done) override {
    look_ups[leader] = std::move(done);
  }
  std::map<MemberId, LeaseRenewed> renewals;
  std::map<MemberId, LeaseFound> look_ups;

  void probe(MemberId member, Probed done) override { probes[member].push_back(std::move(done)); }
  // Responds to all probes of this member.
  void respond(std::uint64_t member, const Result<std::optional<Position>>& position) {
    for (Probed& done : std::exchange(probes.at(MemberId{member}), {})) done(position);
  }
  std::map<MemberId, std::vector<Probed>> probes;
};

class HandTasks final : public TaskPort {
 public:
  void later(Callback<void()> work) override { waiting.push_back(std::move(work)); }
  void halt(const std::string& message) override { halted = message; }
  void run_one();

  std::string halted;
  std::deque<Callback<void()>> waiting;
};

}  // namespace quorate::replica::testing
