#include "server/backend/tables/manifest.h"

#include <sstream>
#include <vector>

#include "common/crc32c.h"
#include "server/backend/sqlite/sqlite.h"
#include "server/backend/tables/row_tally.h"
#include "server/backend/tables/time_table.h"
#include "server/backend/tables/v2_tables.h"

namespace quorate::backend {
namespace {

constexpr std::string_view kVoid = "void";
constexpr std::string_view kAccept = "accept";
constexpr std::size_t kNumbersOfRelease02 = 3;
constexpr std::size_t kManifestNumbers = 11;

// Our own writer ignores triggers. had_manifest() looks for the first one, to notice a lost
// manifest. With the second one, a row that was edited with sqlite3 voids the manifest.
constexpr const char* kCreateTriggers = R"sql(
  CREATE TRIGGER IF NOT EXISTS void_on_batch AFTER UPDATE ON meta WHEN new.key = 'term'
  BEGIN UPDATE meta SET value = 'void' WHERE key = 'quorate_moment'; END;
  CREATE TRIGGER IF NOT EXISTS void_on_update AFTER UPDATE ON revisions
  BEGIN UPDATE meta SET value = 'void' WHERE key = 'quorate_moment'; END;
)sql";

// What stands under kManifestKey.
struct ManifestLine {
  enum class Kind : std::uint8_t { absent, accept, of_release_02, whole, corrupt };
  Kind kind = Kind::absent;
  Manifest manifest{};  // of release 0.2: only applied, last_row and sums.buckets
};

Index applied_in(Database& database) {
  return Index{static_cast<std::uint64_t>(
      database.number("SELECT value FROM meta WHERE key = 'consistent_index'"))};
}

RowNumber last_row_in(Database& database) {
  return RowNumber{database.number("SELECT max(row) FROM revisions")};
}

ManifestLine parse_manifest_line(const std::string& text) {
  using Kind = ManifestLine::Kind;
  if (text == kVoid) return {};
  if (text == kAccept) return {Kind::accept};
  std::istringstream words{text};
  std::vector<std::uint64_t> numbers;
  for (std::uint64_t number = 0; words >> number;) numbers.push_back(number);
  if (!words.eof() || numbers.size() < kNumbersOfRelease02) return {Kind::corrupt};
  const auto sum = [&](std::size_t at) { return static_cast<std::uint32_t>(numbers[at]); };
  Manifest manifest{.applied = Index{numbers[0]},
                    .last_row = RowNumber{static_cast<std::int64_t>(numbers[1])},
                    .sums = {.buckets = sum(2)}};
  if (numbers.size() == kNumbersOfRelease02) return {Kind::of_release_02, manifest};
  if (numbers.size() < kManifestNumbers) return {Kind::corrupt};
  if (numbers.back() != crc32c(0, text.substr(0, text.rfind(' ')))) return {Kind::corrupt};
  manifest.term = Term{numbers[3]};
  manifest.sums = {sum(2), sum(4), sum(5), sum(6)};
  if (numbers[7] == sum(7)) manifest.rows = RowSum{sum(7)};
  if (numbers[8] == sum(8)) manifest.heads = RowSum{sum(8)};
  manifest.origin = MemberId{numbers[9]};
  return {Kind::whole, manifest};
}

ManifestLine read_manifest_line(Database& database) {
  using Kind = ManifestLine::Kind;
  Statement read{database, "SELECT value FROM meta WHERE key = ?1"};
  if (!read.bind_text(1, kManifestKey).step()) {
    return {had_manifest(database) ? Kind::corrupt : Kind::absent};
  }
  const ManifestLine line = parse_manifest_line(std::string{read.bytes(0)});
  // A release before 0.2 leaves the line as it is.
  const bool is_stale =
      line.kind == Kind::of_release_02 && line.manifest.applied != applied_in(database);
  return is_stale ? ManifestLine{} : line;
}

void write_manifest_line(Database& database, std::string_view text) {
  Statement write{database,
                  "INSERT INTO meta(key, value) VALUES (?1, ?2) "
                  "ON CONFLICT(key) DO UPDATE SET value = excluded.value"};
  write.bind_text(1, kManifestKey).bind_text(2, text).run();
}

std::uint32_t checksum_of_pair(replica::Bucket bucket, std::string_view key,
                               std::string_view value) {
  return crc32c(crc32c(crc32c(0, bucket_name(bucket)), key), value);
}

void add_buckets(Database& database, TableSums& sums) {
  for (const replica::Bucket bucket : kBuckets) {
    const std::string select = "SELECT key, value, typeof(key) FROM ";
    Statement all{database, (select + bucket_name(bucket)).c_str()};
    while (all.step()) {
      const bool is_own = all.bytes(0) == "consistent_index" || all.bytes(0) == "term" ||
                          all.bytes(0) == kManifestKey;
      if (bucket != replica::Bucket::meta || !is_own) sums.add(bucket, all.bytes(0), all.bytes(1));
      // One bit turns a text into a blob with the same bytes. No lookup finds that key any more.
      if (all.bytes(2) != (has_byte_keys(bucket) ? "blob" : "text")) ++sums.meta;
    }
  }
}

Manifest describe_content(Database& database) {
  Manifest found{
      .applied = applied_in(database),
      .term = Term{static_cast<std::uint64_t>(
          database.number("SELECT value FROM meta WHERE key = 'term'"))},
      .last_row = last_row_in(database),
      .sums = {.v2 = checksum_of_v2_tables(database), .times = checksum_of_times(database)}};
  add_buckets(database, found.sums);
  return found;
}

// Names the first part that differs, or returns null.
const char* differing_part(const ManifestLine& line, const Manifest& found) {
  const Manifest& expected = line.manifest;
  if (found.applied != expected.applied) return "its applied index";
  if (found.last_row > expected.last_row) return "its last row";
  if (found.sums.buckets != expected.sums.buckets) return "a lease, user, role, member or alarm";
  if (line.kind != ManifestLine::Kind::whole) return nullptr;
  if (found.term != expected.term) return "its term";
  if (found.sums.meta != expected.sums.meta) return "its metadata";
  if (found.sums.v2 != expected.sums.v2) return "its v2 store";
  if (found.sums.times != expected.sums.times) return "the time of a revision";
  return nullptr;
}

std::optional<RowSum> sum_of_checksums(Database& database) {
  RowSum sum;
  const std::string select = std::string{"SELECT "} + checksum_column(database) + " FROM revisions";
  for (Statement all{database, select.c_str()}; all.step();) {
    if (all.is_null(0)) return {};
    sum.add(all.column(0));
  }
  return sum;
}

constexpr const char* kCorruptManifest = "its manifest is missing or does not match its checksum";

}  // namespace

void TableSums::add(replica::Bucket bucket, std::string_view key, std::string_view value) {
  (bucket == replica::Bucket::meta ? meta : buckets) += checksum_of_pair(bucket, key, value);
}

void TableSums::subtract(replica::Bucket bucket, std::string_view key, std::string_view value) {
  (bucket == replica::Bucket::meta ? meta : buckets) -= checksum_of_pair(bucket, key, value);
}

// ---- Reading and writing

bool had_manifest(Database& database) {
  return database.number("SELECT count(*) FROM sqlite_schema WHERE name = 'void_on_batch'") > 0;
}

bool is_accepted(Database& database) {
  return read_manifest_line(database).kind == ManifestLine::Kind::accept;
}

std::optional<Manifest> read_manifest(Database& database) {
  const ManifestLine line = read_manifest_line(database);
  if (line.kind == ManifestLine::Kind::corrupt) throw corruption_in(database, kCorruptManifest);
  return line.kind == ManifestLine::Kind::whole ? std::optional{line.manifest} : std::nullopt;
}

Manifest begin_manifest(Database& database) {
  database.execute(kCreateTriggers);
  return describe_content(database);
}

void write_manifest(Database& database, Manifest& manifest) {
  manifest.last_row = last_row_in(database);
  const auto& [buckets, meta, v2, times] = manifest.sums;
  std::string text = std::to_string(manifest.applied.value());
  const auto append = [&text](auto number) { text.append(" ").append(std::to_string(number)); };
  append(manifest.last_row.value());
  append(buckets);
  append(manifest.term.value());
  for (const std::uint32_t sum : {meta, v2, times}) append(sum);
  for (const std::optional<RowSum>& sum : {manifest.rows, manifest.heads}) {
    append(sum ? std::int64_t{sum->value()} : -1);
  }
  append(manifest.origin.value());
  append(crc32c(0, text));
  write_manifest_line(database, text);
}

void void_manifest(Database& database) {
  write_manifest_line(database, kVoid);
}

// ---- Verifying

std::optional<std::string> find_table_mismatch(Database& database) {
  using Kind = ManifestLine::Kind;
  const ManifestLine line = read_manifest_line(database);
  if (line.kind == Kind::corrupt) return kCorruptManifest;
  if (line.kind != Kind::whole && line.kind != Kind::of_release_02) return {};
  const char* const part = differing_part(line, describe_content(database));
  if (part == nullptr) return {};
  return std::string{part} + " does not match the manifest";
}

void verify_tables(Database& database) {
  if (const auto mismatch = find_table_mismatch(database)) throw corruption_in(database, *mismatch);
  const std::optional<Manifest> manifest = read_manifest(database);
  if (manifest && last_row_in(database) < manifest->last_row) {
    throw corruption_in(database, "its newest rows are missing");
  }
}

// A release before 0.2 does not update `row_sum` when it compacts, and leaves no other trace.
// Release 0.2 goes on from the stale sum until its check ends, and release 0.3 copies it into the
// manifest. So in a compacted file, only a sum that our own check has found is trusted. That check
// also finds the heads.
std::optional<RowSum> trusted_row_sum(Database& database) {
  using Kind = ManifestLine::Kind;
  const ManifestLine line = read_manifest_line(database);
  const bool may_be_stale = !line.manifest.heads && compacted_revision(database) != Revision{};
  if (line.manifest.rows && !may_be_stale) return line.manifest.rows;
  if (last_row_in(database) == RowNumber{}) return RowSum{};
  if (line.kind == Kind::accept) return sum_of_checksums(database);
  if (may_be_stale || line.kind != Kind::of_release_02 || had_manifest(database)) return {};
  return stored_row_sum(database);
}

// The sum no longer counts once a release before 0.2 has added a row.
std::optional<RowSum> stored_row_sum(Database& database) {
  if (std::string_view{checksum_column(database)} != "checksum") return {};
  Statement stored{database,
                   "SELECT sum FROM row_sum WHERE last_row = (SELECT max(row) FROM revisions)"};
  if (!stored.step()) return {};
  return RowSum{static_cast<std::uint32_t>(stored.column(0))};
}

}  // namespace quorate::backend
