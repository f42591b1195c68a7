// Valid responses, settings and backups.
#include "server/backup/bucket/note.h"
#include "tests/fuzz/bucket_fuzz.h"
#include "tests/fuzz/targets.h"
#include "tests/unit/pack/streams.h"

namespace quorate::fuzz {
namespace {

constexpr const char* kSeedHistory = "0123456789ab";

// Today, or close to an end of the clock's range.
Clock::Wall some_time(Rng& rng) {
  constexpr std::int64_t kSeconds[]{1'798'117'500, -9'223'372'035, 9'223'372'035};
  return Clock::Wall{std::chrono::seconds{kSeconds[rng.below(3)]}};
}

std::string valid_segment(Rng& rng) {
  std::string segment = backup::encode_segment_header(Index{});
  const auto row = mvcc::RowPtr::make({{}, {Revision{3}}, Revision{2}, 2, LeaseId{7}}, "k", "v");
  replica::BackendBatch batch;
  batch.rows = {row.get()};
  batch.changes = {{replica::Bucket::lease, "7", "60"}, {replica::Bucket::alarm, "a", {}}};
  batch.v2_store.nodes = {
      {"/1/a", v2store::NodeState{.value = SharedBytes{"v"}, .expires = some_time(rng)}}, {"/1/b"}};
  for (auto count = 1 + rng.below(2); count > 0; --count) {
    batch.after = std::exchange(batch.applied, batch.applied.next());
    batch.marks = {{batch.applied, Revision{2}, {}}};
    const auto timing = static_cast<backup::Timing>(rng.below(3));
    segment += backup::encode_block(batch, some_time(rng), backup::StartId{5}, timing).bytes;
  }
  return segment;
}

backup::Stored some_object(Rng& rng) {
  return {.end = {Index{9}, Revision{4}, some_time(rng)},
          .after = rng.chance(1, 2) ? std::optional{Index{3}} : std::nullopt,
          .recipients = 7,
          .is_encrypted = rng.chance(1, 2)};
}

std::string valid_note(Rng& rng) {
  backup::Note note{.spool_since = Index{2},
                    .progress = {.history = kSeedHistory},
                    .starts = {{backup::StartId{5}}},
                    .verified_ago = std::chrono::seconds{1}};
  note.progress.add(some_object(rng));
  note.uploads.add(some_object(rng));
  return backup::encode_note(note);
}

std::string valid_label(Rng& rng) {
  auto label = backup::make_label({kSeedHistory, "m1", ClusterId{1}, MemberId{2}},
                                  backup::Trigger::gap, some_time(rng));
  std::string lines;
  while (const auto pair = label.next().value()) {
    lines.append(pair->key).append(" ").append(pair->value).append("\n");
  }
  return lines;
}

}  // namespace

std::string valid_input(BucketInput kind, Rng& rng) {
  const std::string secret{kFuzzedSecret};
  const auto one_of = [&](const std::vector<std::string>& all) {
    return all[rng.below(all.size())];
  };
  const std::string error = "<Error><Code>AccessDenied</Code><Message>b/k &#10;" + secret +
                            "</Message><Region>eu-west-1</Region></Error>";
  switch (kind) {
    case BucketInput::listing:
      return "<?xml version=\"1.0\"?><ListBucketResult xmlns=\"x\"><IsTruncated>true</IsTruncated>"
             "<NextContinuationToken>t</NextContinuationToken><Delimiter/><Contents><Key>a&amp;b"
             "</Key><Size>12</Size><ETag>&#34;e&#34;</ETag><LastModified>" +
             one_of({"1678", "2025", "2261"}) +
             "-01-01T00:00:00.000Z</LastModified></Contents><CommonPrefixes><Prefix>p/</Prefix>"
             "</CommonPrefixes></ListBucketResult>";
    case BucketInput::uploads:
      return "<ListMultipartUploadsResult><IsTruncated>true</IsTruncated><NextKeyMarker>k"
             "</NextKeyMarker><Upload><Key>k</Key><UploadId>u</UploadId></Upload>"
             "</ListMultipartUploadsResult>";
    case BucketInput::refusal:
      return one_of({error, "<ErrorResponse>" + error + "</ErrorResponse>"});
    case BucketInput::credentials:
      return one_of({R"({"AccessKeyId":"i","SecretAccessKey":"s","Token":"t","message":")" +
                         secret + R"(","Expiration":")" + one_of({"1678", "2261"}) +
                         R"(-01-01T00:00:00Z"})",
                     "<AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult>"
                     "<Credentials><AccessKeyId>i</AccessKeyId><SecretAccessKey>" +
                         secret +
                         "</SecretAccessKey><SessionToken>t</SessionToken></Credentials>"
                         "</AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>"});
    case BucketInput::setting:
      return one_of({"s3://bucket/a//b/", "http://user:" + secret + "@[::1]:3128/a?b#c",
                     "https://store.test:9000", "aws:kms=alias/a",
                     "*.test:443, 127.0.0.0/8,[::1]:1"});
    case BucketInput::segment:
    case BucketInput::blocks:
      return valid_segment(rng);
    case BucketInput::note:
      return valid_note(rng);
    case BucketInput::name:
      return one_of(
          {name_of(some_object(rng)), name_of(backup::HistoryFolder{ClusterId{1}, kSeedHistory})});
    case BucketInput::label:
      return valid_label(rng);
    case BucketInput::packed:
    case BucketInput::encrypted:
      break;
  }
  std::string plain;
  for (auto count = rng.below(200); count > 0; --count) plain += std::to_string(rng.below(50));
  return test::packed(test::kFormats[rng.below(kind == BucketInput::packed ? 4 : 2)], plain);
}

Target bucket_target() {
  Target target{[](std::string_view input) { check_bucket_input(input); }, {}};
  Rng rng{1};
  for (unsigned i = 0; i < 10 * kBucketInputCount; ++i) {
    const auto kind = static_cast<BucketInput>(i % kBucketInputCount);
    target.seeds.push_back(static_cast<char>(kind) + valid_input(kind, rng));
  }
  return target;
}

}  // namespace quorate::fuzz
