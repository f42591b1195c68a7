// Paging, retries and resumed downloads, with the responses that S3's API reference allows.
#include "common/s3/client.h"

#include <doctest/doctest.h>

#include "common/s3/upload.h"
#include "tests/unit/s3/scripted_server.h"

using namespace quorate;
using namespace quorate::test;

namespace {

struct Bucket {
  explicit Bucket(std::vector<std::string> script, const Environment& more = {})
      : server{std::move(script)},
        client{"b", {.variables = variables(more), .attempt_count = 2}} {}

  [[nodiscard]] s3::Variables variables(Environment values) const {
    values.insert({{"AWS_ENDPOINT_URL", server.url()},
                   {"AWS_ACCESS_KEY_ID", "the-id"},
                   {"AWS_SECRET_ACCESS_KEY", "the-secret"}});
    return variables_of(values);
  }

  Result<std::string> get() {
    std::string bytes;
    const Status got = client.get("k", [&](std::string_view chunk, std::uint64_t) {
      bytes += chunk;
      return Status{};
    });
    if (!got) return got.error();
    return bytes;
  }

  Status upload_two_parts() {
    s3::Upload upload{client, "k"};
    const Status appended = upload.append(std::string((8 << 20) + 1, 'x'));
    return appended ? upload.finish() : appended;
  }

  ScriptedServer server;
  s3::Client client;
};

std::string listing(const std::string& key, const std::string& next, const std::string& tag = "") {
  return reply(200, "<ListBucketResult>" +
                        (key.empty() ? ""
                                     : "<Contents><Key>" + key + "</Key><ETag>&quot;" + tag +
                                           "&quot;</ETag></Contents>") +
                        (next.empty() ? ""
                                      : "<IsTruncated>true</IsTruncated><NextContinuationToken>" +
                                            next + "</NextContinuationToken>") +
                        "</ListBucketResult>");
}

std::string without_last(std::size_t count, const std::string& response) {
  return response.substr(0, response.size() - count);
}

std::string rest_of_digits(std::size_t from, const std::string& tag = "1") {
  return reply(206, std::string{"0123456789"}.substr(from),
               "ETag: " + tag + "\r\nContent-Range: bytes " + std::to_string(from) + "-9/10\r\n");
}

const std::string kDigits = reply(200, "0123456789", "ETag: 1\r\n");
const std::string kBegun = reply(
    200, "<InitiateMultipartUploadResult><UploadId>u</UploadId></InitiateMultipartUploadResult>");
const std::string kPart = reply(200, "", "ETag: \"000102030405060708090a0b0c0d0e0f\"\r\n");
const std::string kCompleted =
    reply(200,
          " \n <?xml version=\"1.0\"?><CompleteMultipartUploadResult><ETag>e</ETag>"
          "</CompleteMultipartUploadResult>");

std::string issued_json(const std::string& token) {
  return reply(200, R"({"AccessKeyId":"temp-id","SecretAccessKey":"temp-secret","Token":")" +
                        token + R"(","Expiration":"2200-01-01T00:00:00Z"})");
}

}  // namespace

TEST_CASE("a listing goes on past empty pages") {
  Bucket bucket{{listing("", "t1"), listing("", "t2"), listing("p/a", "t3")}};
  CHECK(bucket.client.is_folder({"b", "p"}).value());
  CHECK(has(bucket.server.requests().at(2), "continuation-token=t2"));
  CHECK_FALSE(Bucket{{listing("", "t1"), listing("", "")}}.client.is_folder({"b", "p"}).value());
}

TEST_CASE("a listing begins after its key, even if the store ignores that") {
  Bucket bucket{{listing("a", "t1"), listing("b", "t2"), listing("c", "")}};
  std::string keys;
  const Status listed = bucket.client.list({.prefix = "", .after = "b"}, [&](const s3::Page& page) {
    for (const s3::Object& each : page.objects) keys += each.key;
    return true;
  });
  CHECK(listed.has_value());
  CHECK(keys == "c");
}

TEST_CASE("a listing that goes in a circle fails") {
  Bucket bucket{{listing("a", "t1"), listing("b", "t2"), listing("a", "t1")}};
  const Status listed = bucket.client.list({}, [](const s3::Page&) { return true; });
  CHECK(has(listed.error().message, "repeats a page"));
}

TEST_CASE("a truncated listing is requested again") {
  Bucket bucket{{reply(200, "<ListBucketResult><Contents>"), listing("p/a", "")}};
  CHECK(bucket.client.is_folder({"b", "p"}).value());
}

TEST_CASE("unfinished uploads are found on all pages") {
  Bucket bucket{{reply(200,
                       "<ListMultipartUploadsResult><IsTruncated>true</IsTruncated>"
                       "<NextKeyMarker>p/a</NextKeyMarker><NextUploadIdMarker>u1"
                       "</NextUploadIdMarker></ListMultipartUploadsResult>"),
                 reply(200,
                       "<ListMultipartUploadsResult><Upload><Key>p/b</Key><UploadId>u2</UploadId>"
                       "</Upload><Upload><Key>p/c</Key></Upload></ListMultipartUploadsResult>"),
                 reply(404, error_xml("NoSuchUpload"))}};
  CHECK(bucket.client.abort_unfinished("p/", [](const std::string&) { return true; }).has_value());
  const auto requests = bucket.server.requests();
  REQUIRE(requests.size() == 3);
  CHECK(has(requests[1], "key-marker=p%2Fa&prefix=p%2F&upload-id-marker=u1"));
  CHECK(requests[2].starts_with("DELETE /b/p/b?uploadId=u2 "));
}

TEST_CASE("a download goes on as long as it makes progress") {
  Bucket bucket{{without_last(8, kDigits), without_last(6, rest_of_digits(2)),
                 without_last(4, rest_of_digits(4)), rest_of_digits(6)}};
  CHECK(bucket.get().value() == "0123456789");
  CHECK(has(bucket.server.requests().at(3), "range: bytes=6-\r\n"));
}

TEST_CASE("a download copes with a store that ignores the range or serves only a part of it") {
  CHECK(Bucket{{without_last(6, kDigits), kDigits}}.get().value() == "0123456789");
  const std::string part = reply(206, "45", "ETag: 1\r\nContent-Range: bytes 4-5/10\r\n");
  CHECK(Bucket{{without_last(6, kDigits), part, rest_of_digits(6)}}.get().value() == "0123456789");
}

TEST_CASE("a download never joins two objects or the wrong range") {
  for (const std::string& rest : {rest_of_digits(4, "2"), rest_of_digits(3), rest_of_digits(5)}) {
    CHECK(Bucket{{without_last(6, kDigits), rest}}.get().error().code == Code::aborted);
  }
}

TEST_CASE("a download resumes without a Content-Range if the response has the length of the rest") {
  const auto rest = [](const char* bytes) { return reply(206, bytes, "ETag: 1\r\n"); };
  Bucket bucket{{without_last(8, kDigits), without_last(6, rest("23456789")),
                 without_last(3, rest("456789")), rest("789")}};
  CHECK(bucket.get().value() == "0123456789");
  CHECK(Bucket{{without_last(6, kDigits), rest("56789")}}.get().error().code == Code::aborted);
}

TEST_CASE("a 404 that is not from S3 proves no object missing") {
  CHECK(Bucket{{reply(404, error_xml("NoSuchKey"))}}.client.remove("k").has_value());
  CHECK_FALSE(Bucket{{reply(404, "no such route")}}.client.remove("k").has_value());
  CHECK(Bucket{{reply(404, "no such route")}}.get().error().code != Code::not_found);
}

TEST_CASE("a delete marker shows versioning, unless that is suspended") {
  const std::string marker = "x-amz-delete-marker: true\r\nx-amz-version-id: ";
  Bucket bucket{
      {reply(200), reply(200, "", marker + "null\r\n"), reply(200, "", marker + "7\r\n")}};
  for (const bool expected : {false, false, true}) {
    CHECK(bucket.client.remove("k").has_value());
    CHECK(bucket.client.has_left_versions() == expected);
  }
}

TEST_CASE("a put succeeds if a lock refuses only its repetition") {
  const std::string locked = reply(403, error_xml("RetentionPolicyNotMet"));
  const std::string md5_of_abc = "900150983cd24fb0d6963f7d28e17f72";  // RFC 1321
  CHECK(Bucket{{"", locked, listing("k", "", md5_of_abc)}}.client.put("k", "abc").has_value());
  CHECK_FALSE(
      Bucket{{"", locked, listing("k", "", md5_of_abc)}}.client.put("k", "abd").has_value());
  CHECK_FALSE(
      Bucket{{"", locked, listing("k2", "", md5_of_abc)}}.client.put("k", "abc").has_value());
}

TEST_CASE("the status 200 alone does not complete an upload") {
  for (const std::string& body : {std::string{"  \n"}, "  " + error_xml("InternalError")}) {
    CHECK(Bucket{{kBegun, kPart, kPart, reply(200, body), kCompleted}}
              .upload_two_parts()
              .has_value());
  }
  Bucket bucket{{kBegun, kPart, kPart, reply(200, error_xml("InvalidPart", "why"))}};
  CHECK(has(bucket.upload_two_parts().error().message, "(200 InvalidPart: why)"));
  CHECK(bucket.server.requests().back().starts_with("DELETE /b/k?uploadId=u "));
}

TEST_CASE("a whole result completes an upload, even without an ETag") {
  const std::string begin = "<CompleteMultipartUploadResult><Key>k</Key><ETag></ETag>";
  Bucket bucket{{kBegun, kPart, kPart, reply(200, begin),
                 reply(200, begin + "</CompleteMultipartUploadResult>")}};
  CHECK(bucket.upload_two_parts().has_value());
  CHECK(bucket.server.requests().size() == 5);
}

TEST_CASE("an upload whose confirmation was lost is recognised by its ETag") {
  const auto finds = [](const std::string& tag) {
    Bucket bucket{
        {kBegun, kPart, kPart, "", reply(404, error_xml("NoSuchUpload")), listing("k", "", tag)}};
    return bucket.upload_two_parts().has_value();
  };
  CHECK(finds("7ba08fbffa8f303279d13c0182eef6a7-2"));
  CHECK_FALSE(finds("900150983cd24fb0d6963f7d28e17f72-2"));
}

TEST_CASE("only the requests that create an object ask for encryption") {
  Bucket bucket{{reply(200), kBegun, kPart, kPart, kCompleted, kDigits},
                {{"AWS_S3_SSE", "aws:kms=alias/a"}}};
  CHECK(bucket.client.put("k", "v").has_value());
  CHECK(bucket.upload_two_parts().has_value());
  CHECK(bucket.get().has_value());
  const auto requests = bucket.server.requests();
  for (std::size_t at = 0; at < requests.size(); ++at) {
    CHECK(has(requests[at], "x-amz-server-side-encryption: aws:kms\r\n") == (at < 2));
    CHECK(has(requests[at], "-aws-kms-key-id: alias/a\r\n") == (at < 2));
  }
}

TEST_CASE("temporary credentials are reused, and replaced once the store rejects them") {
  ScriptedServer agent{{issued_json("first"), issued_json("second"), issued_json("third")}};
  const std::string expired = reply(400, error_xml("ExpiredToken"));
  Bucket bucket{{reply(200), reply(200), expired, reply(200), expired, expired},
                {{"AWS_ACCESS_KEY_ID", ""},
                 {"AWS_SECRET_ACCESS_KEY", ""},
                 {"AWS_CONTAINER_CREDENTIALS_FULL_URI", agent.url() + "/v1/credentials"},
                 {"AWS_CONTAINER_AUTHORIZATION_TOKEN", "of-the-pod"}}};
  for (int count = 0; count < 3; ++count) CHECK(bucket.client.put("k", "v").has_value());
  CHECK(has(bucket.server.requests().at(1), "x-amz-security-token: first\r\n"));
  CHECK(has(bucket.server.requests().at(3), "x-amz-security-token: second\r\n"));
  CHECK(agent.requests().at(0).starts_with("GET /v1/credentials "));
  CHECK(has(agent.requests().at(0), "Authorization: of-the-pod\r\n"));
  CHECK(has(bucket.client.put("k", "v").error().message, "temporary credentials"));
  CHECK(agent.requests().size() == 3);
}

TEST_CASE("only the first request of a listing says where it starts") {
  Bucket bucket{{listing("b", "token"), listing("c", "")}};
  CHECK(bucket.client.list({"", "a"}, [](const s3::Page&) { return true; }).has_value());
  CHECK(has(bucket.server.requests().at(0), "start-after=a"));
  CHECK(has(bucket.server.requests().at(1), "continuation-token=token"));
  CHECK(!has(bucket.server.requests().at(1), "start-after"));
}

TEST_CASE("a request ends at its deadline, although the server may still respond") {
  const Listener silent{"127.0.0.1"};
  s3::Transport transport{
      "b",
      {.variables =
           variables_of({{"AWS_ENDPOINT_URL", "http://127.0.0.1:" + std::to_string(silent.port())},
                         {"AWS_ACCESS_KEY_ID", "the-id"},
                         {"AWS_SECRET_ACCESS_KEY", "the-secret"}}),
       .attempt_count = 1,
       .silence_max = std::chrono::hours{1}}};
  const auto sent = transport.send({.method = "GET", .deadline = Clock::Steady{}});
  CHECK(has(sent.error().message, "no response in time"));
}

TEST_CASE("a proxy that wants credentials gets a hint at its variable") {
  const Environment schemes{{"HTTP_PROXY", "http"}, {"HTTPS_PROXY", "https"}};
  for (const auto& [variable, scheme] : schemes) {
    const ScriptedServer proxy{{reply(407)}};
    Bucket bucket{{}, {{"AWS_ENDPOINT_URL", scheme + "://s.test"}, {variable, proxy.url()}}};
    const std::string message = bucket.get().error().message;
    CHECK_MESSAGE(has(message, "credentials: set " + variable), message);
  }
}
