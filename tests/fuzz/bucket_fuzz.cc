#include "tests/fuzz/bucket_fuzz.h"

#include <map>
#include <sstream>

#include "common/byte_order.h"
#include "common/crc32c.h"
#include "common/http/proxy.h"
#include "common/s3/location.h"
#include "common/s3/responses.h"
#include "common/s3/temporary_credentials.h"
#include "server/backup/archive_reader.h"
#include "server/backup/bucket/note.h"
#include "tests/fuzz/parsers/memory_file.h"
#include "tests/sim/fake_disk.h"
#include "tests/unit/boltfile/images.h"
#include "tests/unit/pack/streams.h"

namespace quorate::fuzz {
namespace {

bool is_one_line(std::string_view text) {
  return std::ranges::all_of(text, [](char c) { return c >= ' ' && c <= '~'; });
}

void check_fit_for_log(const Error& error) {
  ENSURE(is_one_line(error.message));
  ENSURE(error.message.size() < 4000);
  ENSURE(error.message.find(kFuzzedSecret) == std::string::npos);
}

http::Response response_with(int status, const std::string& body) {
  return {{status, {{"date", "Thu, 01 Jan 2026 00:00:00 GMT"}}}, body};
}

bool check_listing(const std::string& body) {
  const auto page = s3::parse_page(response_with(200, body));
  if (!page) return false;
  for (const s3::Object& object : page->objects) ENSURE(object.age.count() >= 0);
  return true;
}

bool check_refusal(const std::string& body) {
  for (const int status : {200, 301, 403, 404, 503}) {
    const auto refusal =
        s3::refusal_of(response_with(status, body), {"b", "k", {std::string{kFuzzedSecret}}}, {});
    ENSURE(refusal || status == 200);
    if (refusal) check_fit_for_log(*refusal);
  }
  return true;
}

bool check_credentials(const std::string& body) {
  bool is_accepted = false;
  for (const char* const role : {"", "role"}) {
    for (const int status : {200, 403}) {
      const auto issued =
          s3::parse_issued({.address = {}, .role = role}, std::string{kFuzzedSecret},
                           response_with(status, body), {});
      if (!issued) {
        check_fit_for_log(issued.error());
        continue;
      }
      ENSURE(status == 200);
      ENSURE(is_one_line(issued->credentials.id + issued->credentials.token));
      ENSURE(issued->lifetime.count() >= 0);
      is_accepted = true;
    }
  }
  return is_accepted;
}

bool check_setting(const std::string& text) {
  if (const auto location = s3::parse_location(text)) {
    ENSURE(s3::parse_location(location->url()).value().key == location->key);
  }
  for (const char* const name : {"AWS_ENDPOINT_URL", "AWS_CONTAINER_CREDENTIALS_FULL_URI",
                                 "AWS_S3_SSE", "https_proxy", "no_proxy"}) {
    std::map<std::string, std::string> values{
        {"HOME", "/nonexistent"},
        {"AWS_ENDPOINT_URL", "https://store.test"},
        {"AWS_CONTAINER_CREDENTIALS_FULL_URI", "http://127.0.0.1:1"},
        {"https_proxy", "127.0.0.1:1"}};
    values[name] = text;
    const auto variable = [&](const char* each) { return values[each]; };
    const auto settings = s3::read_settings(variable);
    if (!settings) {
      check_fit_for_log(settings.error());
      continue;
    }
    for (const auto& header : settings->encryption) ENSURE(is_one_line(header.second));
    const auto address = s3::address_of(*settings, "b");
    if (!address) continue;
    if (const auto proxy = http::proxy_for(address->server, variable); !proxy) {
      check_fit_for_log(proxy.error());
    }
  }
  return true;
}

// The sizes of the chunks must not matter.
bool check_packed(const std::string& bytes) {
  const auto whole = test::unpacked(bytes, SIZE_MAX);
  const auto chunked = test::unpacked(bytes, 13);
  if (whole && chunked) ENSURE(*whole == *chunked);
  return whole && chunked;
}

bool check_payload(std::string_view payload) {
  int changes = 0;
  const Status rows = backup::parse_rows(payload, [&](const mvcc::StoredRow&) {
    ++changes;
    return Status{};
  });
  const Status entries = backup::parse_entries(payload, [&](const auto&) { ++changes; });
  if (!rows || !entries) return false;
  ENSURE(backup::has_changes(payload) == (changes > 0));
  return true;
}

// A walk neither skips entries nor goes back, and it reports the corruption that a check finds.
bool check_segment(const std::string& bytes) {
  sim::FakeDisk disk{Rng{1}};
  ENSURE(disk.make_dir("/archive").has_value());
  disk.put(backup::segment_path("/archive", 1), bytes);
  const auto segments = backup::list_segments(disk, "/archive");
  if (!segments) return false;
  bool are_valid = true;
  const auto take = [&](const backup::Point& before, const backup::BlockHead& head,
                        std::string_view payload) -> Result<bool> {
    ENSURE(head.after <= before.index);
    ENSURE(head.end.index >= before.index);
    are_valid = check_payload(payload) && are_valid;
    return true;
  };
  const auto walked = backup::walk_archive(disk, *segments, {}, take).value();
  const auto checked = backup::read_segment(disk, segments->at(0)).value();
  ENSURE(checked.corruption.empty() || walked.gap);
  return are_valid && !walked.gap && checked.last == walked.reached.index;
}

// archive_format.h has the offsets.
std::string with_block_checksums(std::string segment) {
  for (auto at = backup::kSegmentHeaderBytes; at + backup::kBlockHeadBytes <= segment.size();) {
    char* const head = &segment[at];
    at += backup::kBlockHeadBytes;
    const auto payload =
        std::string_view{segment}.substr(at, get_little_endian<std::uint64_t>(head));
    put_little_endian(std::uint64_t{payload.size()}, head);
    put_little_endian(crc32c(0, payload), head + 40);
    put_little_endian(crc32c(0, {head, 44}), head + 44);
    at += payload.size();
  }
  return segment;
}

bool check_note(const std::string& bytes) {
  const auto note = backup::parse_note(bytes);
  if (!note) return false;
  const std::string written = backup::encode_note(*note);
  ENSURE(backup::encode_note(backup::parse_note(written).value()) == written);
  return true;
}

bool check_label(const std::string& text) {
  std::map<std::string, std::string> pairs;
  std::istringstream words{text.substr(0, boltfile::kKeyBytesMax)};
  for (std::string key; words >> key;) words >> pairs[key];
  const MemoryFile file{boltfile::write_snapshot(
      {{std::string{backup::kLabelBucket}, {pairs.begin(), pairs.end()}}, {"key", {}}})};
  const backup::SnapshotInfo info = backup::snapshot_info(file.path());
  if (info.origin.history.empty()) return false;
  ENSURE(backup::archive_path("/backups", info.origin.history).parent_path() == "/backups");
  // An upload has the label's time in its name.
  ENSURE(backup::parse_stored(name_of(backup::Stored{info.point})).value().end.time ==
         info.point.time);
  return true;
}

}  // namespace

bool check_bucket_input(std::string_view input) {
  if (input.empty()) return false;
  const std::string rest{input.substr(1)};
  switch (static_cast<BucketInput>(static_cast<unsigned char>(input[0]) % kBucketInputCount)) {
    case BucketInput::listing:
      return check_listing(rest);
    case BucketInput::uploads:
      return s3::parse_unfinished(rest).has_value();
    case BucketInput::refusal:
      return check_refusal(rest);
    case BucketInput::credentials:
      return check_credentials(rest);
    case BucketInput::setting:
      return check_setting(rest);
    case BucketInput::packed:
      return check_packed(rest);
    case BucketInput::encrypted:
      return check_packed(test::packed(test::Format::age, rest));
    case BucketInput::segment:
      return check_segment(rest);
    case BucketInput::blocks:
      return check_segment(with_block_checksums(rest));
    case BucketInput::note:
      return check_note(rest);
    case BucketInput::name:
      return backup::parse_stored(rest) || backup::parse_history_folder(rest);
    case BucketInput::label:
      return check_label(rest);
  }
  return false;
}

}  // namespace quorate::fuzz
