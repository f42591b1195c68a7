#include "common/s3/responses.h"

#include <doctest/doctest.h>

#include "tests/unit/s3/scripted_server.h"

using namespace quorate;
using namespace quorate::test;

namespace {

const std::string kSessionToken = "FwoGZXIvYXdzE/long+session=token/0123456789";

Error refusal(int status, const std::string& code, const std::string& message = "") {
  const s3::Asked asked{"b", "prod/object", {"the-secret", kSessionToken, ""}};
  return s3::refusal_of({{status}, error_xml(code, message)}, asked, {}).value();
}

}  // namespace

TEST_CASE("a refusal has our meaning, and the store's code and message") {
  struct Row {
    int status;
    std::string code;
    std::string message;
    Code kind;
    std::string words;
  };
  const std::vector<Row> rows{
      {403, "AccessDenied", "Access Denied", Code::permission_denied, "check the permissions"},
      {403, "AccessDenied", "no kms:GenerateDataKey", Code::permission_denied, "denies access ("},
      {403, "QuotaExceeded", "m", Code::resource_exhausted, "is full"},
      {403, "AccessDenied", "storage cap exceeded", Code::resource_exhausted, "is full"},
      {403, "InvalidObjectState", "m", Code::failed_precondition, "storage class"},
      {403, "RetentionPolicyNotMet", "m", Code::permission_denied, "is locked"},
      {409, "ObjectLockedByBucketPolicy", "m", Code::permission_denied, "is locked"},
      {403, "SignatureDoesNotMatch", "m", Code::unauthenticated, "rejects the access keys"},
      {403, "RequestTimeTooSkewed", "m", Code::failed_precondition, "clock"},
      {404, "NoSuchKey", "m", Code::not_found, "no such object"},
      {404, "NoSuchBucket", "m", Code::failed_precondition, "does not exist"},
      {404, "kms:KeyNotFound", "m", Code::failed_precondition, "refuses"},
      {301, "PermanentRedirect", "m", Code::failed_precondition, "AWS_REGION"},
      {400, "RequestTimeout", "m", Code::unavailable, "busy"},
      {400, "KMS.ThrottlingException", "m", Code::unavailable, "busy"},
      {503, "SlowDown", "m", Code::unavailable, "busy"},
      {200, "InternalError", "m", Code::unavailable, "busy"},
      {501, "NotImplemented", "m", Code::unimplemented, "refuses"}};
  for (const Row& row : rows) {
    const Error error = refusal(row.status, row.code, row.message);
    CAPTURE(error.message);
    CHECK(error.code == row.kind);
    CHECK(has(error.message, row.words));
    CHECK(error.message.ends_with(std::to_string(row.status) + ' ' + row.code + ": " + row.message +
                                  ')'));
  }
}

TEST_CASE("a refusal names the setting at fault, and none that is right") {
  const auto advice = [](int status, const std::string& code, const std::string& region,
                         bool has_session_token = false) {
    const s3::Asked asked{
        .bucket = "b", .has_session_token = has_session_token, .region = "eu-west-1"};
    const http::Response response{{status, {{"x-amz-bucket-region", region}}},
                                  code.empty() ? "<html>" : error_xml(code)};
    return s3::refusal_of(response, asked, {}).value().message;
  };
  CHECK(has(advice(301, "PermanentRedirect", "us-east-2"), "set AWS_REGION=us-east-2"));
  CHECK(has(advice(301, "PermanentRedirect", "eu-west-1"), "check AWS_ENDPOINT_URL"));
  CHECK(!has(advice(301, "PermanentRedirect", "eu-west-1"), "AWS_REGION"));
  CHECK(has(advice(400, "AuthorizationHeaderMalformed", "eu-west-1"), "AWS_ACCESS_KEY_ID"));
  CHECK(has(advice(400, "ExpiredToken", "", true), "renew or remove AWS_SESSION_TOKEN"));
  CHECK(!has(advice(400, "ExpiredToken", "", true), "AWS_ACCESS_KEY_ID"));
  CHECK(has(advice(403, "InvalidTokenId", ""), "also need AWS_SESSION_TOKEN"));
  CHECK(!has(advice(403, "SignatureDoesNotMatch", "", true), "AWS_SESSION_TOKEN"));
  for (const int status : {400, 404, 405}) CHECK(has(advice(status, "", ""), "AWS_ENDPOINT_URL"));
}

TEST_CASE("a refusal quotes no secret, no control character and no object's name") {
  const auto quoted = [](const std::string& message) {
    const std::string text = refusal(400, "C", message).message;
    return text.substr(text.find("C: ") + 3);
  };
  CHECK(quoted("a the-secret b") == "a *** b)");
  CHECK(quoted("token:" + kSessionToken + "\nnext") == "token:*** next)");
  CHECK(quoted("cut " + kSessionToken.substr(5, 20)) == "cut ***)");
  CHECK(quoted("FwoGZXIvYXdzE%2Flong%2Bsession%3Dtoken%2F0123456789") == "***)");
  CHECK(quoted("a\x1b[2Jb") == "a [2Jb)");
  CHECK(quoted("arn:aws:s3:::b/prod/object!") == "arn:aws:s3:::b/...!)");
  CHECK(quoted(std::string(100'000, 'x')).size() < 700);
}

TEST_CASE("XML may have a declaration, comments, CDATA and empty elements") {
  CHECK(s3::xml_text("<?xml version=\"1.0\" encoding='UTF-8'?>\n<!-- c --><a xmlns=\"x/>\"><e/>"
                     "<f n=\"1\" /><b><![CDATA[x&y]]></b></a>",
                     "a.b") == "x&y");
}

TEST_CASE("deep XML does not overflow the stack, however it hides its depth") {
  for (const char* level :
       {"<a>", "<a>/>", "<a x=\"/>\">", "<a><!--</a></a>-->", "<a x='</a></a>'>",
        "<a><![CDATA[</a></a>]]>", "<a><?p </a></a> ?>", "<a=\" x=\"/>\">"}) {
    std::string text;
    for (int count = 0; count < 100'000; ++count) text += level;
    CHECK(s3::xml_text(text, "a").empty());
  }
}

TEST_CASE("a page has sizes, ages by the store's clock, and its token") {
  const http::ResponseHead head{200, {{"date", "Thu, 01 Jan 2026 00:01:00 GMT"}}};
  const std::string begin =
      "<ListBucketResult><IsTruncated>true</IsTruncated><Contents><Key>a&amp;b</Key><Size>7</Size>"
      "<LastModified>2026-01-01T00:00:00.000Z</LastModified></Contents>";
  const auto page = s3::parse_page(
      {head, begin + "<NextContinuationToken>t</NextContinuationToken></ListBucketResult>"});
  REQUIRE(page.value().objects.size() == 1);
  CHECK(page->objects[0].key == "a&b");
  CHECK(page->objects[0].bytes == 7);
  CHECK((page->objects[0].age == std::chrono::minutes{1}));
  CHECK(!page->objects[0].is_archived);
  CHECK(page->next == "t");
  for (const std::string name : {"GLACIER", "DEEP_ARCHIVE", "GLACIER_IR", "STANDARD_IA"}) {
    const std::string body = "<ListBucketResult><Contents><StorageClass>" + name +
                             "</StorageClass></Contents></ListBucketResult>";
    CHECK(s3::parse_page({head, body}).value().objects.at(0).is_archived ==
          (name == "GLACIER" || name == "DEEP_ARCHIVE"));
  }
  CHECK(s3::parse_page({head, begin + "</ListBucketResult>"}).error().code == Code::unimplemented);
  CHECK(s3::parse_page({head, "<html></html>"}).error().code == Code::failed_precondition);
}
