#include "server/replica/corrupt/kv_hasher.h"

#include <algorithm>
#include <utility>

#include "server/mvcc/key_changes.h"
#include "server/replica/base/errors.h"
#include "server/replica/core/reads.h"

namespace quorate::replica {
namespace {

// Keys and changes. They take about a millisecond.
constexpr std::size_t kSummedPerSlice = 20'000;

}  // namespace

// One hash or sum. It waits until this member has reached its revision.
class KvHasher::Job final : public HistoryConsumer {
 public:
  Job(KvHasher& owner, HashKind kind, Revision at, Revision compacted, KvHashed done)
      : owner_{owner},
        store_{owner.core_.state.store()},
        kind_{kind},
        at_{at},
        compacted_{compacted},
        done_{std::move(done)},
        pin_{owner.core_.reads.pins().take()},
        deadline_{owner.core_.ticks.deadline()} {}
  ~Job() override {
    if (read_) read_->cancel();
  }
  Job(const Job&) = delete;
  Job& operator=(const Job&) = delete;

  // May destroy this job.
  void begin_if_due() {
    if (has_begun_) return;
    if (pin_.is_void()) return on_failed(state_replaced());
    if (store_.revision() < at_) {
      if (owner_.core_.ticks.now() >= deadline_) on_failed(etcd_error::kFutureRevision());
      return;
    }
    has_begun_ = true;
    if (kind_ == HashKind::etcd) return read();
    compacted_ == store_.compacted() && !owner_.is_compacting() ? sum() : collect_obsolete({});
  }

 private:
  // ---- HashKind::etcd

  void read() {
    hash_.emplace(mvcc::HistoryHash::of_compaction(store_, at_, compacted_));
    read_ = owner_.core_.reads.make_history_read({}, *this);
    read_->start(*hash_);
  }
  Wants on_rows(std::span<const mvcc::RowPtr> rows) override {
    for (const auto& row : rows) {
      if (hash_->add(*row)) continue;
      on_end();
      return Wants::nothing;
    }
    return Wants::more;
  }
  void on_end() override {
    KvHasher& owner = owner_;
    const KvHash hash = result(hash_->value());
    owner.verify(hash, finish());
  }

  // ---- HashKind::sum

  // A row that the compaction drops is still in the index, or else the running compaction has it.
  void collect_obsolete(const std::string& from) {
    if (pin_.is_void()) return on_failed(state_replaced());
    std::optional<std::string> next;
    const std::size_t enough = obsolete_.size() + kSummedPerSlice;
    std::size_t keys = 0;
    store_.index().visit_changes(
        mvcc::KeyRange::from(from), [&](std::string_view key, const mvcc::KeyChanges& changes) {
          if (++keys + obsolete_.size() > enough) {
            next = key;
            return mvcc::KeyIndex::Visit::stop;
          }
          changes.for_obsolete(compacted_, [&](const auto& each) { obsolete_.add(each.row()); });
          return mvcc::KeyIndex::Visit::go_on;
        });
    if (next) return owner_.tasks_.later([this, key = *std::move(next)] { collect_obsolete(key); });
    obsolete_.add(owner_.flusher_.compaction().dropped());
    sum();
  }
  void sum() {
    owner_.when_written_([this] {
      if (pin_.is_void()) return on_failed(state_replaced());
      owner_.backend_.sum_rows(at_, std::move(obsolete_), [this](Result<std::uint32_t> value) {
        if (!value) return on_failed(value.error());
        const KvHash hash = result(*value);
        finish()(hash);
      });
    });
  }

  // ---- The end

  void on_failed(const Error& error) override { finish()(error); }
  [[nodiscard]] KvHash result(std::uint32_t value) const {
    return {at_, compacted_, store_.revision(), value};
  }
  // Destroys this job.
  [[nodiscard]] KvHashed finish() {
    KvHashed done = std::move(done_);
    auto& jobs = owner_.jobs_;
    jobs.erase(std::ranges::find_if(jobs, [this](const Job& each) { return &each == this; }));
    return done;
  }

  KvHasher& owner_;
  const mvcc::Store& store_;
  HashKind kind_;
  Revision at_;
  Revision compacted_;
  KvHashed done_;
  ReadPin pin_;
  std::uint64_t deadline_;
  bool has_begun_ = false;
  std::optional<mvcc::HistoryHash> hash_;
  std::shared_ptr<HistoryRead> read_;
  mvcc::RowSet obsolete_;
};

KvHasher::KvHasher(const Core& core, const Ports& ports, CompactionHashes& compactions,
                   BackendFlusher& flusher, std::function<void(Callback<void()>)> when_written)
    : core_{core},
      backend_{ports.backend},
      tasks_{ports.tasks},
      compactions_{compactions},
      flusher_{flusher},
      when_written_{std::move(when_written)} {}

KvHasher::~KvHasher() = default;

void KvHasher::find(const HashQuery& query, KvHashed done) {
  if (query.compacted && query.at > Revision{}) {
    const Revision begun =
        flusher_.compaction().running().value_or(core_.state.store().compacted());
    if (*query.compacted < begun || query.at < *query.compacted) {
      return done(etcd_error::kCompacted());
    }
    return begin(query.kind, query.at, *query.compacted, std::move(done));
  }
  if (query.kind == HashKind::sum) {
    return begin_at_own_compaction(query.kind, query.at, std::move(done));
  }
  compactions_.find(query.at, [this, at = query.at, done = std::move(done)](
                                  const std::optional<CompactionHash>& kept) mutable {
    kept ? find_kept(*kept, std::move(done))
         : begin_at_own_compaction(HashKind::etcd, at, std::move(done));
  });
}

void KvHasher::find_kept(const CompactionHash& kept, KvHashed done) {
  verify({kept.at, kept.before, core_.state.store().revision(), kept.value}, std::move(done));
}

void KvHasher::end_turn() {
  for (auto job = jobs_.begin(); job != jobs_.end();) (job++)->begin_if_due();
}

void KvHasher::begin_at_own_compaction(HashKind kind, Revision at, KvHashed done) {
  const mvcc::Store& store = core_.state.store();
  const Result<Revision> found = store.read_revision(at);
  if (!found) return done(found.error());
  begin(kind, *found, store.compacted(), std::move(done));
}

void KvHasher::begin(HashKind kind, Revision at, Revision compacted, KvHashed done) {
  jobs_.emplace_back(*this, kind, at, compacted, std::move(done)).begin_if_due();
}

void KvHasher::verify(const KvHash& hash, KvHashed done) {
  backend_.verify(
      [verified = hash, done = std::move(done)](const Result<MemberId>& origin) mutable {
        if (!origin) return done(origin.error());
        verified.origin = *origin;
        done(verified);
      });
}

}  // namespace quorate::replica
