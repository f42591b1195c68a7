#include "ctl/offline/snapshot_rows.h"

#include <algorithm>

#include "common/byte_order.h"
#include "common/wire.h"
#include "common/wire_fields.h"

namespace quorate::ctl::offline {
namespace {

constexpr std::size_t kNumberBytes = 8;
constexpr std::size_t kRevisionBytes = 17;  // main revision, '_', revision within the transaction
constexpr char kDeletionMark = 't';         // follows the revision

Error unreadable() {
  return {Code::data_loss, "a key in the snapshot cannot be read"};
}

Result<std::string_view> key_in(std::string_view record) {
  wire::Reader reader{record};
  std::string_view key;
  while (const auto field = reader.next()) {
    if (field->number == wire::KeyValue::kKey && field->type == wire::Type::bytes)
      key = field->bytes;
  }
  if (!reader.is_valid()) return unreadable();
  return key;
}

}  // namespace

Result<KeyChange> parse_change(const boltfile::Pair& pair) {
  const std::string_view at = pair.key;
  if (at.size() < kRevisionBytes) return unreadable();
  const auto key = key_in(pair.value);
  if (!key) return key.error();
  return KeyChange{main_revision(at), at, *key, pair.value,
                   at.size() > kRevisionBytes && at[kRevisionBytes] == kDeletionMark};
}

std::int64_t main_revision(std::string_view at) {
  return static_cast<std::int64_t>(big_endian_value(at.substr(0, kNumberBytes)));
}

Result<std::int64_t> last_revision(const boltfile::File& file) {
  const auto bucket = file.bucket("key");
  if (!bucket) return bucket.error();
  if (!*bucket) return std::int64_t{1};
  const auto key = (*bucket)->last_key();
  if (!key) return key.error();
  return *key ? main_revision(**key) : 1;
}

Result<KeptRevisions> kept_revisions(const boltfile::File& file) {
  const auto last = last_revision(file);
  if (!last) return last.error();
  const auto meta = file.bucket("meta");
  if (!meta) return meta.error();
  if (!*meta) return KeptRevisions{0, *last};
  const auto value = (*meta)->find("scheduledCompactRev");
  if (!value) return value.error();
  const std::int64_t compacted = *value ? main_revision(**value) : 0;
  return KeptRevisions{compacted, std::max(compacted, *last)};
}

Result<KeyChanges> KeyChanges::open(const boltfile::File& file) {
  const auto bucket = file.bucket("key");
  if (!bucket) return bucket.error();
  if (!*bucket) return KeyChanges{std::nullopt};
  return KeyChanges{(*bucket)->cursor()};
}

Result<std::optional<KeyChange>> KeyChanges::next() {
  if (!cursor_) return std::optional<KeyChange>{};
  const auto pair = cursor_->next();
  if (!pair) return pair.error();
  if (!*pair) return std::optional<KeyChange>{};
  const auto change = parse_change(**pair);
  if (!change) return change.error();
  return std::optional{*change};
}

}  // namespace quorate::ctl::offline
