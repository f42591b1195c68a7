#include "server/backup/archive_format.h"

#include <algorithm>

#include "common/byte_order.h"
#include "common/crc32c.h"
#include "common/ensure.h"
#include "common/wire.h"
#include "server/backend/tables/schema.h"
#include "server/v2store/namespaces.h"
#include "server/v2store/stored_node.h"

namespace quorate::backup {
namespace {

using replica::Bucket;

constexpr std::string_view kMagic = "QUORARCH";

enum PayloadField : std::uint32_t {
  kRowField = 1,
  kEntryField,
  kStartField,
  kLateField,
  kExactField
};
enum RowField : std::uint32_t { kRowKey = 1, kRowValue };
enum EntryField : std::uint32_t {
  kEntryIndex = 1,
  kEntryRevision,
  kEntryV2Index,
  kEntryChange,
  kEntryNode,
  kEntryDeletedPath,
};
enum ChangeField : std::uint32_t { kChangeBucket = 1, kChangeKey, kChangeValue };

Error malformed(std::string_view what) {
  return {Code::data_loss, std::string{what} + " is malformed"};
}

// The last four bytes of a header or a head are the checksum of the bytes before them.
void seal(char* bytes, std::size_t size) {
  put_little_endian(crc32c(0, {bytes, size - 4}), bytes + size - 4);
}

bool is_sealed(std::string_view bytes) {
  const std::size_t at = bytes.size() - 4;
  return crc32c(0, bytes.substr(0, at)) == get_little_endian<std::uint32_t>(bytes.data() + at);
}

// A compaction is archived when it is scheduled. The restored member carries it out.
bool is_archived(const replica::BucketChange& change) {
  if (change.bucket == Bucket::meta) return change.key == "scheduledCompactRev" && change.value;
  return change.bucket != Bucket::members && change.bucket != Bucket::members_removed &&
         change.bucket != Bucket::cluster;
}

bool is_archived(const v2store::NodeChange& node) {
  return !node.key.starts_with(v2store::kCluster);
}

void append_length(std::uint32_t field, std::size_t bytes, std::string& out) {
  wire::append_varint(wire::tag(field, wire::Type::bytes), out);
  wire::append_varint(bytes, out);
}

void append_row(const mvcc::Row& row, std::string& out) {
  const mvcc::Row::Fields fields = row.fields();
  const std::size_t key_bytes = mvcc::stored_key_size(fields);
  const std::size_t value_bytes =
      mvcc::stored_value_size(fields, row.key().size(), row.value().size());
  append_length(kRowField,
                wire::bytes_size(kRowKey, key_bytes) + wire::bytes_size(kRowValue, value_bytes),
                out);
  append_length(kRowKey, key_bytes, out);
  mvcc::append_stored_key(fields, out);
  append_length(kRowValue, value_bytes, out);
  mvcc::append_stored_value(fields, row.key(), row.value(), out);
}

// Appends the changes between two marks as fields of an entry.
void append_changes(const replica::BackendBatch& batch, const replica::EntryMark& from,
                    const replica::EntryMark& to, std::string& out) {
  std::string part;
  for (std::size_t at = from.changes; at < to.changes; ++at) {
    const replica::BucketChange& change = batch.changes[at];
    if (!is_archived(change)) continue;
    part.clear();
    wire::append_bytes(kChangeBucket, backend::bucket_name(change.bucket), part);
    wire::append_bytes(kChangeKey, change.key, part);
    if (change.value) wire::append_bytes(kChangeValue, *change.value, part);
    wire::append_bytes(kEntryChange, part, out);
  }
  for (std::size_t at = from.nodes; at < to.nodes; ++at) {
    const v2store::NodeChange& node = batch.v2_store.nodes[at];
    if (!is_archived(node)) continue;
    if (node.state) {
      part.clear();
      v2store::append_stored_node(node.key, *node.state, part);
      wire::append_bytes(kEntryNode, part, out);
    } else {
      wire::append_bytes(kEntryDeletedPath, node.key, out);
    }
  }
}

void append_entries(const replica::BackendBatch& batch, std::string& out) {
  const replica::EntryMark end{batch.applied, batch.revision, batch.v2_store.index,
                               batch.changes.size(), batch.v2_store.nodes.size()};
  std::string entry;
  for (std::size_t at = 0; at < batch.marks.size(); ++at) {
    const replica::EntryMark& mark = batch.marks[at];
    const replica::EntryMark& next = at + 1 < batch.marks.size() ? batch.marks[at + 1] : end;
    entry.clear();
    append_changes(batch, mark, next, entry);
    if (entry.empty()) continue;
    wire::append_number(kEntryIndex, mark.entry.value(), entry);
    wire::append_number(kEntryRevision, mark.revision.value(), entry);
    wire::append_number(kEntryV2Index, next.v2_index.value(), entry);
    wire::append_bytes(kEntryField, entry, out);
  }
}

void put_head(const BlockHead& head, char* to) {
  const std::chrono::nanoseconds time = head.end.time.time_since_epoch();
  put_little_endian(head.payload_bytes, to);
  put_little_endian(head.after.value(), to + 8);
  put_little_endian(head.end.index.value(), to + 16);
  put_little_endian(static_cast<std::uint64_t>(head.end.revision.value()), to + 24);
  put_little_endian(static_cast<std::uint64_t>(time.count()), to + 32);
  put_little_endian(head.payload_checksum, to + 40);
  seal(to, kBlockHeadBytes);
}

Result<mvcc::StoredRow> parse_row(std::string_view bytes) {
  std::string_view key;
  std::string_view value;
  wire::Reader reader{bytes};
  while (const auto field = reader.next()) {
    if (field->number == kRowKey) key = field->bytes;
    if (field->number == kRowValue) value = field->bytes;
  }
  const auto row = mvcc::parse_stored(key, value);
  if (!reader.is_valid() || !row) return malformed("a change of a key");
  return *row;
}

Result<replica::BucketChange> parse_change(std::string_view bytes) {
  replica::BucketChange change;
  std::string_view bucket;
  wire::Reader reader{bytes};
  while (const auto field = reader.next()) {
    if (field->number == kChangeBucket) bucket = field->bytes;
    if (field->number == kChangeKey) change.key = field->bytes;
    if (field->number == kChangeValue) change.value = field->bytes;
  }
  const auto* const bucket_id = std::ranges::find_if(
      backend::kBuckets, [&](Bucket each) { return backend::bucket_name(each) == bucket; });
  if (!reader.is_valid() || bucket_id == std::end(backend::kBuckets)) return malformed("a change");
  change.bucket = *bucket_id;
  if (!is_archived(change)) return malformed("a change");
  return change;
}

template <class T>
Status add_to(std::vector<T>& list, Result<T> parsed) {
  if (!parsed) return parsed.error();
  list.push_back(std::move(*parsed));
  return {};
}

Status parse_entry_field(const wire::Reader::Field& field, ArchivedEntry& entry) {
  switch (field.number) {
    case kEntryIndex:
      entry.index = Index{field.value};
      return {};
    case kEntryRevision:
      entry.revision_before = Revision{static_cast<std::int64_t>(field.value)};
      return {};
    case kEntryV2Index:
      entry.v2_index = v2store::EventIndex{field.value};
      return {};
    case kEntryChange:
      return add_to(entry.changes, parse_change(field.bytes));
    case kEntryNode:
      return add_to(entry.nodes, v2store::parse_stored_node(field.bytes));
    case kEntryDeletedPath:
      entry.nodes.push_back({.key = std::string{field.bytes}});
      return {};
    default:
      return {};
  }
}

}  // namespace

std::string encode_segment_header(Index whole_since) {
  std::string header{kMagic};
  header.resize(kSegmentHeaderBytes);
  put_little_endian(kArchiveVersion, header.data() + 8);
  put_little_endian(whole_since.value(), header.data() + 12);
  seal(header.data(), header.size());
  return header;
}

Result<Index> parse_segment_header(std::string_view bytes) {
  ENSURE(bytes.size() == kSegmentHeaderBytes);
  if (!bytes.starts_with(kMagic) || !is_sealed(bytes)) return malformed("the header");
  const auto version = get_little_endian<std::uint32_t>(bytes.data() + 8);
  if (version != kArchiveVersion) {
    return Error{Code::unimplemented,
                 "it has format " + std::to_string(version) + ", and this version reads format " +
                     std::to_string(kArchiveVersion) + ": use a newer release"};
  }
  return Index{get_little_endian<std::uint64_t>(bytes.data() + 12)};
}

EncodedBlock encode_block(const replica::BackendBatch& batch, Clock::Wall time, StartId start,
                          Timing timing) {
  ENSURE(batch.after <= batch.applied);
  EncodedBlock block{{batch.after, {batch.applied, batch.revision, time}}, {}};
  std::size_t expected = kBlockHeadBytes + wire::number_size(kStartField, start.value()) +
                         wire::number_size(kExactField, 1) + batch.v2_store.bytes;
  for (const mvcc::Row* row : batch.rows) expected += row->footprint();
  block.bytes.reserve(expected);
  block.bytes.resize(kBlockHeadBytes);
  wire::append_number(kStartField, start.value(), block.bytes);
  wire::append_number(kLateField, std::uint64_t{timing == Timing::late}, block.bytes);
  wire::append_number(kExactField, std::uint64_t{timing == Timing::exact}, block.bytes);
  for (const mvcc::Row* row : batch.rows) append_row(*row, block.bytes);
  append_entries(batch, block.bytes);

  const auto payload = std::string_view{block.bytes}.substr(kBlockHeadBytes);
  block.head.payload_bytes = payload.size();
  block.head.payload_checksum = crc32c(0, payload);
  put_head(block.head, block.bytes.data());
  return block;
}

std::string encode_empty_block(Index after, const Point& end, Timing timing) {
  replica::BackendBatch nothing;
  nothing.after = after;
  nothing.applied = end.index;
  nothing.revision = end.revision;
  return encode_block(nothing, end.time, {}, timing).bytes;
}

std::string encode_block_head(const BlockHead& head) {
  std::string bytes(kBlockHeadBytes, '\0');
  put_head(head, bytes.data());
  return bytes;
}

Result<BlockHead> parse_block_head(std::string_view bytes) {
  ENSURE(bytes.size() == kBlockHeadBytes);
  if (!is_sealed(bytes)) return malformed("a block header");
  const auto number = [&](std::size_t at) { return get_little_endian<std::uint64_t>(&bytes[at]); };
  const std::chrono::nanoseconds time{static_cast<std::int64_t>(number(32))};
  return BlockHead{.after = Index{number(8)},
                   .end = {Index{number(16)}, Revision{static_cast<std::int64_t>(number(24))},
                           Clock::Wall{time}},
                   .payload_bytes = number(0),
                   .payload_checksum = get_little_endian<std::uint32_t>(&bytes[40])};
}

StartId parse_start(std::string_view payload) {
  wire::Reader reader{payload};
  while (const auto field = reader.next()) {
    if (field->number == kStartField) return StartId{field->value};
  }
  return {};
}

Timing timing_of(std::string_view payload) {
  wire::Reader reader{payload};
  while (const auto field = reader.next()) {
    if (field->number == kLateField) return Timing::late;
    if (field->number == kExactField) return Timing::exact;
  }
  return Timing::prompt;
}

bool has_changes(std::string_view payload) {
  wire::Reader reader{payload};
  while (const auto field = reader.next()) {
    if (field->number == kRowField || field->number == kEntryField) return true;
  }
  return false;
}

Status parse_rows(std::string_view payload, FunctionRef<Status(const mvcc::StoredRow&)> take) {
  wire::Reader reader{payload};
  while (const auto field = reader.next()) {
    if (field->number != kRowField) continue;
    const auto row = parse_row(field->bytes);
    if (!row) return row.error();
    if (Status taken = take(*row); !taken) return taken;
  }
  return reader.is_valid() ? Status{} : malformed("a block");
}

Status parse_entries(std::string_view payload, FunctionRef<void(ArchivedEntry)> take) {
  wire::Reader reader{payload};
  while (const auto field = reader.next()) {
    if (field->number != kEntryField) continue;
    ArchivedEntry entry;
    wire::Reader parts{field->bytes};
    while (const auto part = parts.next()) {
      if (Status parsed = parse_entry_field(*part, entry); !parsed) return parsed;
    }
    if (!parts.is_valid()) return malformed("an entry");
    take(std::move(entry));
  }
  return reader.is_valid() ? Status{} : malformed("a block");
}

}  // namespace quorate::backup
