// Reading the settings, and signing with them. Nothing here opens a connection.
#include "common/s3/settings.h"

#include <fstream>

#include <doctest/doctest.h>

#include "common/s3/location.h"
#include "common/s3/signature.h"
#include "tests/unit/common/temp_dir.h"
#include "tests/unit/s3/scripted_server.h"

using namespace quorate;
using namespace quorate::test;

namespace {

Result<s3::Settings> settings_of(Environment values, const std::string& config = "") {
  const TempDir directory;
  std::ofstream{directory.file("config")} << "[default]\n" << config;
  values.emplace("AWS_CONFIG_FILE", directory.file("config"));
  return s3::read_settings(variables_of(values));
}

// The access key id, the role, "container", or the error.
std::string identity_of(const Environment& values, const std::string& config) {
  const auto settings = settings_of(values, config);
  if (!settings) return settings.error().message;
  if (!settings->issuer) return settings->credentials.id;
  return settings->issuer->is_sts() ? settings->issuer->role : "container";
}

}  // namespace

TEST_CASE("access keys come before web identity, and that before a container's credentials") {
  Environment values{{"AWS_CONTAINER_CREDENTIALS_FULL_URI", "http://127.0.0.1:1/c"}};
  CHECK(has(identity_of({}, ""), "no access keys were found"));
  CHECK(has(identity_of({{"AWS_ROLE_ARN", "r"}}, ""), "needs AWS_WEB_IDENTITY_TOKEN_FILE"));
  CHECK(identity_of(values, "") == "container");
  std::string config = "role_arn = profile-role\n";
  CHECK(has(identity_of(values, config), "role_arn is not supported"));
  config += "web_identity_token_file = /t\n";
  CHECK(identity_of(values, config) == "profile-role");
  config += "aws_access_key_id = profile-id\naws_secret_access_key = s\n";
  CHECK(identity_of(values, config) == "profile-id");
  values["AWS_WEB_IDENTITY_TOKEN_FILE"] = "/t";
  CHECK(has(identity_of(values, ""), "set AWS_ROLE_ARN"));
  values["AWS_ROLE_ARN"] = "variable-role";
  CHECK(identity_of(values, "role_arn = profile-role\n") == "variable-role");
  CHECK(identity_of(values, config) == "profile-id");
  values["AWS_ACCESS_KEY_ID"] = "variable-id";
  CHECK(has(identity_of(values, config), "no access keys were found"));
  values["AWS_SECRET_ACCESS_KEY"] = "s";
  CHECK(identity_of(values, config) == "variable-id");
}

TEST_CASE("STS has its own endpoint, or the common one, but never that of S3") {
  Environment values{{"AWS_ROLE_ARN", "r"},
                     {"AWS_WEB_IDENTITY_TOKEN_FILE", "/t"},
                     {"AWS_ENDPOINT_URL_S3", "http://127.0.0.1:1"}};
  const std::string config = "services = s\n[services s]\nsts =\n  endpoint_url = localhost:2\n";
  const auto sts = [&] {
    return settings_of(values, config).value().issuer->address.origin.text();
  };
  CHECK(sts() == "https://localhost:2");
  values["AWS_ENDPOINT_URL"] = "http://127.0.0.1:3";
  CHECK(sts() == "http://127.0.0.1:3");
  values["AWS_ENDPOINT_URL_STS"] = "http://127.0.0.1:4/";
  CHECK(sts() == "http://127.0.0.1:4");
}

TEST_CASE("the FIPS and dual-stack settings choose the endpoints of S3 and STS") {
  const auto hosts = [](Environment values, const std::string& config = "") -> std::string {
    values.insert({{"AWS_ROLE_ARN", "r"}, {"AWS_WEB_IDENTITY_TOKEN_FILE", "/t"}});
    const auto settings = settings_of(values, config);
    if (!settings) return settings.error().message;
    const auto address = s3::address_of(*settings, "b");
    return address ? address->host + ' ' + settings->issuer->address.host : address.error().message;
  };
  const Environment::value_type fips{"AWS_USE_FIPS_ENDPOINT", "true"};
  const Environment::value_type dual_stack{"AWS_USE_DUALSTACK_ENDPOINT", "True"};
  CHECK(hosts({fips}) == "b.s3-fips.us-east-1.amazonaws.com sts-fips.us-east-1.amazonaws.com");
  CHECK(hosts({dual_stack}) == "b.s3.dualstack.us-east-1.amazonaws.com sts.us-east-1.api.aws");
  CHECK(hosts({dual_stack}, "use_fips_endpoint = true\n") ==
        "b.s3-fips.dualstack.us-east-1.amazonaws.com sts-fips.us-east-1.api.aws");
  CHECK(hosts({fips}, "region = us-gov-west-1\n") ==
        "b.s3-fips.us-gov-west-1.amazonaws.com sts.us-gov-west-1.amazonaws.com");
  CHECK(hosts({dual_stack}, "region = cn-north-1\n") ==
        "b.s3.dualstack.cn-north-1.amazonaws.com.cn sts.cn-north-1.api.amazonwebservices.com.cn");
  CHECK(has(hosts({fips}, "region = cn-north-1\n"), "no FIPS endpoints in China"));
  CHECK(hosts({}, "region = eusc-de-east-1\n") ==
        "b.s3.eusc-de-east-1.amazonaws.eu sts.eusc-de-east-1.amazonaws.eu");
  CHECK(hosts({{fips.first, "false"}}, "use_fips_endpoint = true\n") == hosts({}));
  CHECK(has(hosts({{fips.first, "yes"}}), "must be true or false"));
  CHECK(has(hosts({fips, {"AWS_ENDPOINT_URL_S3", "s.test"}}), "FIPS_ENDPOINT cannot be combined"));
  CHECK(has(hosts({dual_stack}, "endpoint_url = s.test\n"), "STACK_ENDPOINT cannot be combined"));
  CHECK(hosts({fips, {"AWS_ENDPOINT_URL_S3", "s3-fips.test"}}).starts_with("s3-fips.test "));
}

TEST_CASE("a container's token does not cross the network in plain text") {
  const auto allows = [](const char* url) {
    return settings_of({{"AWS_CONTAINER_CREDENTIALS_FULL_URI", url}}).has_value();
  };
  CHECK(allows("http://localhost/c"));
  CHECK(allows("http://[::1]:1/c"));
  CHECK(allows("https://agent.test/c"));
  CHECK_FALSE(allows("http://agent.test/c"));
  CHECK_FALSE(allows("http://127.0.0.1.agent.test/c"));
  CHECK_FALSE(allows("/c"));
}

TEST_CASE("server-side encryption has a method and an optional KMS key") {
  const std::string keys = "aws_access_key_id = i\naws_secret_access_key = s\n";
  const std::string header = "x-amz-server-side-encryption";
  CHECK(settings_of({}, keys).value().encryption.empty());
  CHECK(settings_of({}, keys + "s3 =\n  sse = AES256\n").value().encryption ==
        s3::Fields{{header, "AES256"}});
  CHECK(
      settings_of({{"AWS_S3_SSE", "aws:kms:dsse=arn:aws:kms:r:1:key/k"}}, keys)->encryption ==
      s3::Fields{{header, "aws:kms:dsse"}, {header + "-aws-kms-key-id", "arn:aws:kms:r:1:key/k"}});
  for (const char* wrong : {"true", "aes256", "AES256=k", "aws:kms=", "aws:kms=a\r\nb: c"}) {
    CHECK_MESSAGE(!settings_of({{"AWS_S3_SSE", wrong}}, keys), wrong);
  }
}

TEST_CASE("a signature equals the example in S3's documentation") {
  const s3::Settings settings{{"AKIAIOSFODNN7EXAMPLE", "wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY"},
                              "us-east-1"};
  const s3::Unsigned request{.method = "GET",
                             .host = "examplebucket.s3.amazonaws.com",
                             .path = "/test.txt",
                             .headers = {{"range", "bytes=0-9"}},
                             .body_sha256 = s3::sha256_hex("")};
  const auto sent = s3::sign(request, settings, std::chrono::system_clock::from_time_t(1369353600));
  CHECK(sent.headers.back().value.ends_with(
      "=f0e8bdb87c964420e857bd35b5d6ed310bd44f0170aba48dd91039c6036bdb41"));
}

TEST_CASE("a URL of a bucket has no credentials, no query and no dots") {
  CHECK(s3::parse_location("s3://b//a/c/").value().url() == "s3://b/a/c");
  for (const char* wrong : {"s3://", "s3://i:s@b/a", "s3://b/a?x", "s3://b/../a", "http://b/a"}) {
    CHECK_MESSAGE(!s3::parse_location(wrong), wrong);
  }
}
