#include <map>
#include <utility>

#include "server/replica/apply/conf_state_json.h"
#include "server/replica/apply/prepared_rows.h"
#include "tests/sim/failure.h"
#include "tests/sim/storage/storage.h"

namespace quorate::sim {
namespace {

class MemoryStorage final : public Storage {
 public:
  void open(Index log_start, Term /*its_term*/) override {
    if (log_start > image_.applied) take_received(log_start);
    received_.clear();
  }
  void close() override {}
  void checkpoint() override { durable_ = image_; }
  void cut_power() override { image_ = durable_; }

  const Image& image() const override { return image_; }
  replica::Restored state() override { return image_.state(); }

  void write(replica::BackendBatch batch) override { image_.write(std::move(batch)); }
  void drop(const std::vector<RowNumber>& rows) override { image_.drop(rows); }
  std::vector<mvcc::RowPtr> read(const std::vector<RowNumber>& rows) override {
    return image_.read(rows);
  }
  std::vector<mvcc::RowPtr> scan(const replica::HistoryPart& part) override {
    return image_.part_of(part);
  }
  RowNumber locate(Revision main) override { return image_.first_row_of(main); }

  SnapshotPtr make_snapshot(replica::SnapshotFormat form) override {
    const auto conf =
        replica::parse_conf_state(image_.buckets.at({replica::Bucket::meta, "confState"}));
    Image image = form == replica::SnapshotFormat::etcd ? image_.renumbered() : image_;
    return std::make_shared<const Snapshot>(
        Snapshot{{image_.applied, image_.term, *conf}, form, std::move(image), {}, {}});
  }
  void receive(SnapshotPtr snapshot) override { received_[snapshot->meta.index] = snapshot; }
  replica::Restored install(const raft::SnapshotMeta& snapshot) override {
    take_received(snapshot.index);
    replica::Restored restored = state();
    replica::prepare(restored);
    return restored;
  }

 private:
  void take_received(Index index) {
    claim(received_.contains(index), "a log begins where a snapshot is");
    durable_ = image_ = received_.at(index)->image;
    received_.erase(received_.begin(), received_.upper_bound(index));
  }

  Image image_;
  Image durable_;
  std::map<Index, SnapshotPtr> received_;
};

}  // namespace

std::unique_ptr<Storage> make_memory_storage() {
  return std::make_unique<MemoryStorage>();
}

}  // namespace quorate::sim
