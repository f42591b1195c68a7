#include "server/mvcc/stored_form.h"

#include <doctest/doctest.h>

using namespace quorate;
using namespace quorate::mvcc;
using namespace std::string_literals;

namespace {

constexpr Row::Fields kPut{RowNumber{}, {Revision{300}, 2}, Revision{7},
                           12,          LeaseId{-5},        RowKind::put};

std::string key_of(const Row& row) {
  std::string bytes;
  append_stored_key(row, bytes);
  return bytes;
}

std::string value_of(const Row& row) {
  std::string bytes;
  append_stored_value(row, bytes);
  return bytes;
}

}  // namespace

TEST_CASE("a row comes back as it was stored") {
  auto fields = kPut;
  const auto put = RowPtr::make(fields, "k", "value");
  const std::string key = key_of(*put);
  const std::string value = value_of(*put);
  const auto back = parse_stored(key, value);
  REQUIRE(back.has_value());
  CHECK(back->fields.revision == fields.revision);
  CHECK(back->fields.create_revision == fields.create_revision);
  CHECK(back->fields.version == 12);
  CHECK(back->fields.lease == LeaseId{-5});
  CHECK(back->fields.kind == RowKind::put);
  CHECK(back->key == "k");
  CHECK(back->value == "value");

  fields.kind = RowKind::tombstone;
  const auto tombstone = RowPtr::make(fields, "k", {});
  const std::string tombstone_key = key_of(*tombstone);
  const std::string tombstone_value = value_of(*tombstone);
  const auto gone = parse_stored(tombstone_key, tombstone_value);
  REQUIRE(gone.has_value());
  CHECK(gone->fields.kind == RowKind::tombstone);
  CHECK(gone->key == "k");
}

// etcd 3.5.10 and newer write this for --bump-revision.
TEST_CASE("a row without a key has no value") {
  const std::string key = "\0\0\0\0\0\0\1\0_\0\0\0\0\0\0\0\0"s;
  const auto row = parse_stored(key, "");
  REQUIRE(row.has_value());
  CHECK(row->fields.revision.main == Revision{256});
  const auto stored = RowPtr::make(row->fields, row->key, row->value);
  CHECK(key_of(*stored) == key);
  CHECK(value_of(*stored) == "");
  CHECK(stored_value_size(row->fields, 0, 0) == 0);
}

TEST_CASE("pairs of another form are refused") {
  const auto put = RowPtr::make(kPut, "k", "v");
  const std::string key = key_of(*put);
  const std::string value = value_of(*put);
  CHECK_FALSE(parse_stored(key.substr(1), value).has_value());
  CHECK_FALSE(parse_stored(key + "x", value).has_value());
  CHECK_FALSE(parse_stored(std::string(17, '\0'), value).has_value());
  CHECK_FALSE(parse_stored(key, value.substr(0, value.size() - 1)).has_value());
  for (const std::size_t sign : {0, 9}) {  // of the main revision, and of the sub revision
    std::string negative = key;
    negative[sign] = '\x80';
    CHECK_FALSE(parse_stored(negative, "").has_value());
  }
  auto other = kPut;
  other.revision.main = Revision{301};
  CHECK_FALSE(parse_stored(key_of(*RowPtr::make(other, "k", "v")), value).has_value());
}
