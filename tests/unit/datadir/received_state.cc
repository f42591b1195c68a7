#include "tests/unit/datadir/received_state.h"

#include "common/text/hex.h"
#include "server/backend/backend_writer.h"
#include "server/backend/snapshot/sqlite_snapshot.h"
#include "server/membership/member_json.h"
#include "server/replica/apply/conf_state_json.h"
#include "tests/unit/datadir/sample_snapshot.h"

namespace quorate::datadir::testing {

std::string sqlite_snapshot(const raft::SnapshotMeta& place, int more_keys) {
  const TempDir dir;
  SampleSnapshot sample;
  for (int i = 0; i < more_keys; ++i) {
    const Revision at{sample.rows.back()->revision().main.next()};
    sample.rows.push_back(put({at, 0}, at.value(), 1, "z/" + std::to_string(i), "value"));
  }
  backend::Options options;
  options.path = dir.file("table.db");
  backend::BackendWriter backend{options};
  replica::BackendBatch batch;
  batch.applied = place.index;
  batch.term = place.term;
  std::vector<mvcc::RowPtr> rows;  // the sample's rows, with row numbers
  for (const auto& row : sample.rows) {
    mvcc::Row::Fields fields = row->fields();
    fields.number = RowNumber{static_cast<std::int64_t>(rows.size()) + 1};
    rows.push_back(mvcc::RowPtr::make(fields, row->key(), row->value()));
    batch.rows.push_back(rows.back().get());
  }
  batch.changes.push_back({replica::Bucket::meta, "confState", replica::to_json(place.conf)});
  for (const MemberId id : place.conf.voters) {
    membership::Member member;
    member.id = id;
    batch.changes.push_back({replica::Bucket::members, to_hex(id), to_json(member)});
  }
  (void)backend.write({std::move(batch)});

  backend::SqliteSnapshot sent{options.path};
  std::string image;
  for (auto chunk = sent.next(); !chunk.empty(); chunk = sent.next()) image += chunk;
  return image;
}

FirstCluster first_cluster() {
  const auto cluster = membership::parse_initial_cluster("a=http://localhost:2380");
  return {*cluster, "a", "token"};
}

void Directory::append(DataDir& data, raft::Persist batch) {
  bool is_durable = false;
  data.wal->append(std::move(batch), [&](const wal::WriteStats&) { is_durable = true; });
  loop.run_until([&] { return is_durable; });
}

void Directory::begin_behind_state(DataDir& data) {
  raft::Persist batch;
  batch.snapshot = kPlace;
  batch.hard_state = raft::HardState{Term{3}, {}, Index{50}};
  batch.entries = {{Term{3}, Index{51}, raft::EntryType::normal, {}}};
  append(data, std::move(batch));
}

Status Directory::receive(std::string_view image, replica::SnapshotFormat form,
                          const std::string& document) {
  SnapshotReceiver receiver{place, kPlace, form, document, is_cancelled};
  for (std::size_t at = 0; at < image.size(); at += 10'000) {
    if (const Status added = receiver.append(image.substr(at, 10'000)); !added) return added;
  }
  return receiver.finish();
}

std::vector<std::string> keys_of(const DataDir& data) {
  std::vector<std::string> keys;
  data.state.rows([&](const mvcc::Row& row) { keys.emplace_back(row.key()); });
  std::ranges::sort(keys);  // only the rows of one key come in order
  return keys;
}

}  // namespace quorate::datadir::testing
