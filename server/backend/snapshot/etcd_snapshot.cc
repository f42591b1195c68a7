#include "server/backend/snapshot/etcd_snapshot.h"

#include <algorithm>
#include <array>
#include <optional>

#include "common/byte_order.h"
#include "common/version.h"
#include "server/backend/read/row_scan.h"
#include "server/backend/snapshot/v2_source.h"
#include "server/backend/tables/manifest.h"
#include "server/backend/tables/schema.h"
#include "server/backend/tables/v2_tables.h"
#include "server/mvcc/stored_form.h"
#include "server/v2store/document/document.h"
#include "server/v2store/stored_node.h"

namespace quorate::backend {
namespace {

using boltfile::PairSource;

// etcd requires all of these buckets.
constexpr std::array kEtcdBuckets{"alarm", "auth",  "authRoles", "authUsers",       "cluster",
                                  "key",   "lease", "members",   "members_removed", "meta"};
constexpr std::string_view kRows = "key";

Error cancelled() {
  return {Code::cancelled, "the snapshot was aborted"};
}

// Reads some rows ahead, few enough to stay in the CPU's cache.
class RowSource final : public PairSource {
 public:
  RowSource(Database& database, const std::atomic<bool>& is_cancelled)
      : is_cancelled_{is_cancelled},
        size_scan_{database, RowScan::Reads::sizes},
        pair_scan_{database, RowScan::Reads::bytes} {}

  Result<std::optional<Size>> next_size() override {
    if (is_cancelled_) return cancelled();
    if (given_ == sizes_.size()) read_sizes();
    if (sizes_.empty()) return std::optional<Size>{};
    return std::optional{sizes_[given_++]};
  }

  Result<std::optional<Entry>> next() override {
    if (is_cancelled_) return cancelled();
    if (given_ == sizes_.size()) read_pairs();
    if (sizes_.empty()) return std::optional<Entry>{};
    const auto [key_bytes, value_bytes] = sizes_[given_++];
    const auto pair = std::string_view{pairs_}.substr(given_bytes_, key_bytes + value_bytes);
    given_bytes_ += pair.size();
    return std::optional<Entry>{{pair.substr(0, key_bytes), pair.substr(key_bytes)}};
  }

 private:
  static constexpr std::size_t kSizesAhead = 128;
  static constexpr std::size_t kBytesAhead = 8 * 1024;

  void read_sizes() {
    sizes_.clear();
    given_ = 0;
    size_scan_.resume([this](const RowScan::Row& row) {
      sizes_.push_back({mvcc::stored_key_size(row.fields),
                        mvcc::stored_value_size(row.fields, row.key_bytes, row.value_bytes)});
      return sizes_.size() < kSizesAhead ? RowScan::Then::go_on : RowScan::Then::pause;
    });
  }

  void read_pairs() {
    sizes_.clear();
    pairs_.clear();
    given_ = given_bytes_ = 0;
    pair_scan_.resume([this](const RowScan::Row& row) {
      const std::size_t key_at = pairs_.size();
      mvcc::append_stored_key(row.fields, pairs_);
      const std::size_t value_at = pairs_.size();
      mvcc::append_stored_value(row.fields, row.key, row.value, pairs_);
      sizes_.push_back({value_at - key_at, pairs_.size() - value_at});
      return pairs_.size() < kBytesAhead ? RowScan::Then::go_on : RowScan::Then::pause;
    });
  }

  const std::atomic<bool>& is_cancelled_;
  RowScan size_scan_;
  RowScan pair_scan_;
  std::vector<Size> sizes_;  // of the rows that were read ahead
  std::size_t given_ = 0;
  std::string pairs_;  // their keys and values, in the second walk
  std::size_t given_bytes_ = 0;
};

// The backend stores these two keys of `meta` as numbers.
bool is_number(std::string_view key) {
  return key == "consistent_index" || key == "term";
}

class BucketSource final : public PairSource {
 public:
  BucketSource(Database& database, replica::Bucket bucket_id)
      : has_numbers_{bucket_id == replica::Bucket::meta},
        sizes_{database, sql(bucket_id).c_str()},
        pairs_{database, sql(bucket_id).c_str()} {}

  Result<std::optional<Size>> next_size() override {
    if (!sizes_.step()) return std::optional<Size>{};
    return std::optional<Size>{{sizes_.bytes(0).size(), value_of(sizes_).size()}};
  }
  Result<std::optional<Entry>> next() override {
    if (!pairs_.step()) return std::optional<Entry>{};
    return std::optional<Entry>{{pairs_.bytes(0), value_of(pairs_)}};
  }

 private:
  static std::string sql(replica::Bucket bucket_id) {
    const std::string own_left_out = bucket_id == replica::Bucket::meta
                                         ? " WHERE key != '" + std::string{kManifestKey} + "'"
                                         : "";
    return std::string{"SELECT key, value FROM "} + bucket_name(bucket_id) + own_left_out +
           " ORDER BY key";
  }

  std::string_view value_of(const Statement& statement) {
    if (!has_numbers_ || !is_number(statement.bytes(0))) return statement.bytes(1);
    const auto number = static_cast<std::uint64_t>(statement.column(1));
    number_.clear();
    append_big_endian(number, number_);
    return number_;
  }

  bool has_numbers_;
  Statement sizes_;
  Statement pairs_;
  std::string number_;
};

std::unique_ptr<PairSource> source_of(Database& database, std::string_view bucket,
                                      const std::atomic<bool>& is_cancelled) {
  if (bucket == kRows) return std::make_unique<RowSource>(database, is_cancelled);
  for (const auto bucket_id : kBuckets) {
    if (bucket_name(bucket_id) == bucket)
      return std::make_unique<BucketSource>(database, bucket_id);
  }
  return std::make_unique<boltfile::PairList>();  // a bucket that this version does not have
}

std::unique_ptr<PairSource> versions_of_backup(Database& database) {
  auto pairs = std::make_unique<boltfile::PairList>();
  Statement row{database, "SELECT value FROM cluster WHERE CAST(key AS TEXT) = 'clusterVersion'"};
  if (!row.step()) return pairs;
  const std::string version{row.bytes(0)};
  const bool is_newer = minor_of(version) > 5;
  pairs->add("clusterVersion", is_newer ? "3.5.0" : version);
  if (is_newer) pairs->add("storageVersion", version);
  return pairs;
}

}  // namespace

EtcdSnapshot::EtcdSnapshot(const std::string& backend_path, const std::atomic<bool>& is_cancelled,
                           Use use)
    : is_cancelled_{is_cancelled},
      use_{use},
      database_{backend_path, Database::Access::scan},
      transaction_{database_} {
  // No page is needed again for long, and so few pages stay in the CPU's cache.
  database_.execute("PRAGMA cache_size = 32");
  verify_tables(database_);  // a transaction sees the state at its first read
}

Revision EtcdSnapshot::last_row_revision() {
  return Revision{database_.number(
      "SELECT coalesce((SELECT main FROM revisions ORDER BY row DESC LIMIT 1), 0)")};
}

std::string EtcdSnapshot::scheduled_compaction() {
  return database_.text(
      "SELECT coalesce((SELECT value FROM meta WHERE key = 'scheduledCompactRev'), '')");
}

Result<std::string> EtcdSnapshot::document() {
  v2store::Store v2_store;
  if (const Status loaded = load_v2_store(database_, v2_store); !loaded) return loaded.error();
  std::string document;
  v2store::save_document(v2_store, [&](std::string_view chunk) { document += chunk; });
  return document;
}

Result<boltfile::FileWriter> EtcdSnapshot::plan(
    std::vector<boltfile::FileWriter::BucketSource> extra) {
  auto buckets = std::move(extra);
  for (const char* bucket : kEtcdBuckets) {
    const bool is_versions = use_ == Use::backup && std::string_view{bucket} == "cluster";
    sources_.push_back(is_versions ? versions_of_backup(database_)
                                   : source_of(database_, bucket, is_cancelled_));
    buckets.push_back({bucket, sources_.back().get()});
  }
  if (V2Source::has_nodes(database_)) {
    sources_.push_back(std::make_unique<V2Source>(database_, is_cancelled_));
    buckets.push_back({std::string{v2store::kBucket}, sources_.back().get()});
  }
  constexpr auto name = &boltfile::FileWriter::BucketSource::name;
  std::ranges::stable_sort(buckets, {}, name);
  buckets.erase(std::ranges::unique(buckets, {}, name).begin(), buckets.end());
  std::erase_if(buckets, [](const auto& bucket) { return bucket.pairs == nullptr; });
  return boltfile::FileWriter::plan(std::move(buckets));
}

}  // namespace quorate::backend
