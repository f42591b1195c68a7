#include "server/mvcc/stored_form.h"

#include <array>

#include <boost/endian/conversion.hpp>

#include "common/wire.h"
#include "common/wire_fields.h"

namespace quorate::mvcc {
namespace {

std::int64_t big_endian(std::string_view bytes) {
  return boost::endian::load_big_s64(reinterpret_cast<const unsigned char*>(bytes.data()));
}

constexpr std::size_t kPutKeyBytes = 8 + 1 + 8;

bool parse_key(std::string_view key, Row::Fields& fields) {
  if (key.size() < kPutKeyBytes || key[8] != '_') return false;
  fields.revision = {Revision{big_endian(key.substr(0, 8))}, big_endian(key.substr(9, 8))};
  if (fields.revision.main < Revision{1} || fields.revision.sub < 0) return false;
  if (key.size() == kPutKeyBytes) return true;
  fields.kind = RowKind::tombstone;
  return key.substr(kPutKeyBytes) == "t";
}

// etcd refuses a known field of another wire type.
bool has_its_wire_type(const wire::Reader::Field& field) {
  if (field.number == wire::KeyValue::kKey || field.number == wire::KeyValue::kValue) {
    return field.type == wire::Type::bytes;
  }
  return field.number > wire::KeyValue::kLease || field.type == wire::Type::varint;
}

// True if the revisions and the version are valid for a put.
bool is_valid(const Row::Fields& fields, std::int64_t mod_revision) {
  return mod_revision == fields.revision.main.value() && fields.version >= 1 &&
         fields.create_revision >= Revision{1} && fields.create_revision <= fields.revision.main;
}

}  // namespace

void append_stored_key(const Row::Fields& fields, std::string& out) {
  std::array<unsigned char, kPutKeyBytes + 1> key{};
  boost::endian::store_big_s64(key.data(), fields.revision.main.value());
  key[8] = '_';
  boost::endian::store_big_s64(&key[9], fields.revision.sub);
  key[kPutKeyBytes] = 't';
  out.append(reinterpret_cast<const char*>(key.data()), stored_key_size(fields));
}

void append_stored_value(const Row::Fields& fields, std::string_view key, std::string_view value,
                         std::string& out) {
  out += append_stored_head(fields, key, value, out);
  append_stored_tail(fields, key, out);
}

std::string_view append_stored_head(const Row::Fields& fields, std::string_view key,
                                    std::string_view value, std::string& out) {
  if (key.empty()) return {};
  wire::append_bytes(wire::KeyValue::kKey, key, out);
  if (fields.kind == RowKind::tombstone) return {};
  // One append for all numbers. Each takes a tag and at most ten bytes.
  std::array<char, std::size_t{4} * 11> numbers{};
  char* end = numbers.data();
  const auto put = [&end](std::uint32_t field, std::int64_t number) {
    end = wire::put_number(field, static_cast<std::uint64_t>(number), end);
  };
  put(wire::KeyValue::kCreateRevision, fields.create_revision.value());
  put(wire::KeyValue::kModRevision, fields.revision.main.value());
  put(wire::KeyValue::kVersion, fields.version);
  if (!value.empty()) {
    end = wire::put_varint(wire::tag(wire::KeyValue::kValue, wire::Type::bytes), end);
    end = wire::put_varint(value.size(), end);
  }
  out.append(numbers.data(), static_cast<std::size_t>(end - numbers.data()));
  return value;
}

void append_stored_tail(const Row::Fields& fields, std::string_view key, std::string& out) {
  if (key.empty() || fields.kind == RowKind::tombstone) return;
  wire::append_number(wire::KeyValue::kLease, fields.lease.value(), out);
}

std::size_t stored_key_size(const Row::Fields& fields) {
  return 8 + 1 + 8 + (fields.kind == RowKind::tombstone ? 1 : 0);
}

std::size_t stored_value_size(const Row::Fields& fields, std::size_t key_bytes,
                              std::size_t value_bytes) {
  if (key_bytes == 0) return 0;
  const std::size_t key = wire::bytes_size(wire::KeyValue::kKey, key_bytes);
  if (fields.kind == RowKind::tombstone) return key;
  const auto size_of = [](std::uint32_t field, std::int64_t value) {
    return wire::number_size(field, static_cast<std::uint64_t>(value));
  };
  return key + size_of(wire::KeyValue::kCreateRevision, fields.create_revision.value()) +
         size_of(wire::KeyValue::kModRevision, fields.revision.main.value()) +
         size_of(wire::KeyValue::kVersion, fields.version) +
         (value_bytes == 0 ? 0 : wire::bytes_size(wire::KeyValue::kValue, value_bytes)) +
         size_of(wire::KeyValue::kLease, fields.lease.value());
}

std::optional<StoredRow> parse_stored(std::string_view key, std::string_view value) {
  StoredRow row;
  if (!parse_key(key, row.fields)) return std::nullopt;
  std::int64_t mod_revision = 0;
  wire::Reader reader{value};
  while (const auto field = reader.next()) {
    if (!has_its_wire_type(*field)) return std::nullopt;
    const auto number = static_cast<std::int64_t>(field->value);
    switch (field->number) {
      case wire::KeyValue::kKey:
        row.key = field->bytes;
        break;
      case wire::KeyValue::kCreateRevision:
        row.fields.create_revision = Revision{number};
        break;
      case wire::KeyValue::kModRevision:
        mod_revision = number;
        break;
      case wire::KeyValue::kVersion:
        row.fields.version = number;
        break;
      case wire::KeyValue::kValue:
        row.value = field->bytes;
        break;
      case wire::KeyValue::kLease:
        row.fields.lease = LeaseId{number};
        break;
      default:
        break;
    }
  }
  if (!reader.is_valid()) return std::nullopt;
  if (row.fields.kind == RowKind::tombstone) {
    row.fields.create_revision = Revision{};
    row.fields.version = 0;
    row.fields.lease = LeaseId{};
    row.value = {};
    return row.key.empty() ? std::nullopt : std::optional{row};
  }
  if (row.key.empty()) {  // only bumps the revision; it stores no numbers
    row.fields.create_revision = row.fields.revision.main;
    row.fields.version = 1;
    return value.empty() ? std::optional{row} : std::nullopt;
  }
  return is_valid(row.fields, mod_revision) ? std::optional{row} : std::nullopt;
}

}  // namespace quorate::mvcc
