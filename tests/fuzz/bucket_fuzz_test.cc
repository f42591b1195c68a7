// The fuzzer's properties over mutations of valid inputs, for everyday runs.
#include "tests/fuzz/bucket_fuzz.h"

#include <array>
#include <cstdlib>

#include <doctest/doctest.h>

#include "common/rng.h"
#include "tests/common/test_seed.h"
#include "tests/pack/streams.h"

using namespace quorate;
using quorate::fuzz::BucketInput;

namespace {

std::string valid_input(BucketInput kind, Rng& rng) {
  const std::string secret{fuzz::kFuzzedSecret};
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

void mutate_input(std::string& bytes, Rng& rng) {
  constexpr std::array kMarks{"<",  ">",    "</",  "/>",        "\"", "=",    "<!--", "-->", "<?",
                              "?>", "&#0;", "&#x", "<![CDATA[", "\n", "\r\n", "%",    ":",   "-"};
  if (bytes.empty()) return;
  const auto at = rng.below(bytes.size());
  const auto span = 1 + rng.below(40);
  const auto kind = rng.below(6);
  if (kind == 0) {
    bytes.resize(at);
  } else if (kind == 1) {
    bytes.erase(at, span);
  } else if (kind == 2) {
    bytes.insert(at, bytes.substr(rng.below(bytes.size()), span));
  } else if (kind == 3) {
    bytes.insert(at, kMarks[rng.below(kMarks.size())]);
  } else {
    bytes[at] = static_cast<char>(bytes[at] ^ (1 << rng.below(8)));
  }
}

std::uint64_t number_in(const char* name, std::uint64_t otherwise) {
  const char* const text = std::getenv(name);
  return text == nullptr ? otherwise : std::stoull(text);
}

}  // namespace

TEST_CASE("corrupt responses, settings and backups are read or refused, and leak no secret") {
  const std::uint64_t rounds = number_in("QUORATE_FUZZ_ROUNDS", 7000);
  const std::uint64_t seed = first_seed();
  MESSAGE("replay with: QUORATE_SEED=" << seed << " QUORATE_FUZZ_ROUNDS=" << rounds
                                       << " bucket_fuzz_test");
  Rng rng{seed};
  for (std::uint64_t round = 0; round < rounds; ++round) {
    CAPTURE(round);
    const auto kind = static_cast<BucketInput>(round % fuzz::kBucketInputCount);
    std::string bytes = valid_input(kind, rng);
    const auto changes = rng.below(4);
    for (std::uint64_t n = 0; n < changes; ++n) mutate_input(bytes, rng);
    const bool is_accepted = fuzz::check_bucket_input(static_cast<char>(kind) + bytes);
    if (changes == 0) REQUIRE(is_accepted);
  }
}
