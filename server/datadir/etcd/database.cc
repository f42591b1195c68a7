#include "server/datadir/etcd/database.h"

#include <string>
#include <utility>

#include "common/boltfile/cursor.h"
#include "common/byte_order.h"
#include "common/version.h"

namespace quorate::datadir::etcd {
namespace {

// Empty if the bucket or the key is missing.
Result<std::string> value_in(const boltfile::File& file, std::string_view bucket_name,
                             std::string_view key) {
  const auto bucket = file.bucket(bucket_name);
  if (!bucket) return bucket.error();
  if (!*bucket) return std::string{};
  const auto value = (*bucket)->find(key);
  if (!value) return value.error();
  return value->value_or("");
}

template <class Number>
Status read_counter(const boltfile::File& file, std::string_view key, Number& into) {
  const auto bytes = value_in(file, "meta", key);
  if (!bytes) return bytes.error();
  const std::uint64_t number = big_endian_value(*bytes);
  if ((!bytes->empty() && bytes->size() != sizeof number) || number >> 62 != 0) {
    return Error{Code::data_loss, "its " + std::string{key} + " is corrupt"};
  }
  into = Number{number};
  return {};
}

Status read_version(const boltfile::File& file, std::string_view bucket, std::string_view key,
                    Minor& into) {
  const auto text = value_in(file, bucket, key);
  if (!text) return text.error();
  into = minor_of(*text);
  if (text->empty() || (text->starts_with("3.") && into <= kNewestMinor)) return {};
  return Error{Code::unimplemented,
               "it is from etcd version " + *text + ", and this release reads etcd 3.4 to 3.7"};
}

Status read_facts(Database& database) {
  const boltfile::File& file = database.file;
  Minor storage_version = 0;
  Status read = read_counter(file, "consistent_index", database.applied);
  if (read) read = read_counter(file, "term", database.term);
  if (read) read = read_version(file, "cluster", "clusterVersion", database.cluster_version);
  if (read) read = read_version(file, "meta", "storageVersion", storage_version);
  if (!read) return read;
  const auto keys = file.bucket("key");
  if (!keys) return keys.error();
  if (!*keys) return {};
  const auto last = (*keys)->last_key();
  if (!last) return last.error();
  database.has_keys = last->has_value();
  return {};
}

}  // namespace

Result<Database> Database::open(const std::filesystem::path& path) {
  const auto named = [&](const Error& error) {
    return Error{error.code, "cannot read " + path.string() + ": " + error.message};
  };
  auto file = boltfile::File::open(path);
  if (!file) return file.error().code == Code::data_loss ? named(file.error()) : file.error();
  Database database{std::move(*file)};
  if (const Status read = read_facts(database); !read) return named(read.error());
  return database;
}

Result<std::uint64_t> Database::count_key_bytes() const {
  std::uint64_t bytes = 0;
  if (!has_keys) return bytes;
  const auto keys = file.bucket("key");
  if (!keys) return keys.error();
  if (!*keys) return Error{Code::aborted, "the database was changed while it was read"};
  auto cursor = (*keys)->cursor();
  for (;;) {
    const auto pair = cursor.next();
    if (!pair) return pair.error();
    if (!*pair) return bytes;
    bytes += (*pair)->key.size() + (*pair)->value.size();
  }
}

}  // namespace quorate::datadir::etcd
