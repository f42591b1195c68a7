// Valid responses, settings and backups.
#include "tests/fuzz/bucket_fuzz.h"
#include "tests/fuzz/targets.h"
#include "tests/pack/streams.h"

namespace quorate::fuzz {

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
