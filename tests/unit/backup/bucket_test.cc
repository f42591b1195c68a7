// Uploads and retention, with faults that real object storage does not show on demand.
#include <fstream>

#include <doctest/doctest.h>

#include "server/backup/bucket/snapshot_upload.h"
#include "tests/unit/backup/sample_backups.h"
#include "tests/unit/s3/scripted_server.h"

namespace quorate::backup::testing {
namespace {

struct ScriptedBucket {
  explicit ScriptedBucket(std::vector<std::string> script) : server{std::move(script)} {}

  test::ScriptedServer server;
  s3::Variables variables = test::variables_of({{"AWS_ENDPOINT_URL", server.url()},
                                                {"AWS_ACCESS_KEY_ID", "the-id"},
                                                {"AWS_SECRET_ACCESS_KEY", "the-secret"}});
  BucketFolder folder{{"b", "p"}, {.variables = variables, .attempt_count = 1}};
};

const HistoryFolder kBucketHistory{ClusterId{1}, kHistory};
const std::string kNoObjects = test::reply(200, "<ListBucketResult></ListBucketResult>");

Stored uploaded_at(std::uint64_t index) {
  return {.end = {Index{index}, Revision{2}, day(1)}};
}

// Each upload has the name of its object, and its position as the id.
std::string unfinished_uploads(const std::vector<std::string>& names) {
  std::string xml = "<ListMultipartUploadsResult>";
  for (std::size_t at = 0; at < names.size(); ++at) {
    xml += "<Upload><Key>p/" + name_of(kBucketHistory) + names[at] + "</Key><UploadId>" +
           std::to_string(at) + "</UploadId></Upload>";
  }
  return test::reply(200, xml + "</ListMultipartUploadsResult>");
}

TEST_CASE("a snapshot that was corrupted in the spool is not uploaded but made again") {
  using Path = std::filesystem::path;
  SampleBackups b;
  REQUIRE(b.add(1, day(0)).has_value());
  const UploadSettings settings{b.dir.path() / "spool", b.backend, origin_of(""), {}, {}};
  std::filesystem::create_directory(settings.spool);
  std::function<void(const Path&)> corrupt;
  SUBCASE("deleted") {
    corrupt = [](const Path& file) { std::filesystem::remove(file); };
  }
  SUBCASE("emptied") {
    corrupt = [](const Path& file) { std::filesystem::resize_file(file, 0); };
  }
  SUBCASE("changed") {
    corrupt = [](const Path& file) { std::fstream{file} << "bad"; };
  }
  ScriptedBucket bucket{std::vector(2, test::reply(200, "", "ETag: 1\r\n"))};
  const FakeClock clock{day(1)};
  SnapshotUpload upload{settings, bucket.folder, clock, b.is_cancelled};
  const auto failed = upload.send({.history = kHistory}, Trigger::schedule, [&](const Stored&) {
    corrupt(std::filesystem::directory_iterator(settings.spool)->path());
  });
  CHECK(failed.error().message.starts_with("the snapshot in the spool cannot be read"));
  CHECK(bucket.server.requests().empty());
  REQUIRE(upload.send({.history = kHistory}, Trigger::schedule, [](const Stored&) {}).has_value());
  CHECK(test::has(bucket.server.requests().back(), "\r\n\r\n\x28\xb5\x2f\xfd"));  // RFC 8878 §3.1.1
}

TEST_CASE("an unreadable backend leaves nothing in the spool or the bucket") {
  const SampleBackups b;
  const UploadSettings settings{b.path, b.backend, origin_of(""), {}, {}};
  ScriptedBucket bucket{std::vector<std::string>{}};
  const FakeClock clock{day(1)};
  SnapshotUpload upload{settings, bucket.folder, clock, b.is_cancelled};
  const auto sent = upload.send({.history = kHistory}, Trigger::schedule, [](const Stored&) {});
  CHECK(sent.error().code == Code::unavailable);
  CHECK(b.names().empty());
  CHECK(bucket.server.requests().empty());
}

TEST_CASE("retention aborts only the uploads of older snapshots and reports a failure") {
  const std::string uploads = unfinished_uploads(
      {"snapshots/a-file-of-some-user", name_of(uploaded_at(10)), name_of(uploaded_at(9))});
  ScriptedBucket bucket{{uploads, test::reply(500), kNoObjects}};
  CHECK(bucket.folder.remove(kBucketHistory, {}, Index{10}).error().code == Code::unavailable);
  const auto requests = bucket.server.requests();
  REQUIRE(requests.size() == 3);
  CHECK(requests[1].starts_with("DELETE "));
  CHECK(test::has(requests[1], "uploadId=2"));
}

TEST_CASE("retention does not repeat a refused delete at once") {
  ScriptedBucket bucket{
      {unfinished_uploads({}), test::reply(403, test::error_xml("AccessDenied")), kNoObjects}};
  Expired old;
  old.snapshots = {uploaded_at(9)};
  CHECK(bucket.folder.remove(kBucketHistory, old, Index{10}).error().code ==
        Code::permission_denied);
  CHECK(bucket.folder.remove(kBucketHistory, old, Index{10}).has_value());
  CHECK(bucket.server.requests().size() == 3);
}

}  // namespace
}  // namespace quorate::backup::testing
