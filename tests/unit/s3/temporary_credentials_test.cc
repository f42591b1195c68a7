#include "common/s3/temporary_credentials.h"

#include <fstream>

#include <doctest/doctest.h>

#include "tests/unit/common/temp_dir.h"
#include "tests/unit/s3/scripted_server.h"

using namespace quorate;
using namespace quorate::test;
using namespace std::chrono_literals;

namespace {

s3::Issuer issuer_for(const std::string& role) {
  return {.address = http::parse_web_address("http://127.0.0.1:1").value(), .role = role};
}

struct Renewals {
  // The number of the fetch whose credentials serve at this time, or "none".
  std::string at(std::chrono::seconds time) {
    const auto fetch = [this](std::optional<Clock::Steady> given) -> Result<s3::Issued> {
      deadline = given;
      ++fetch_count;
      if (is_down) return Error{Code::unavailable, "down"};
      return s3::Issued{{std::to_string(fetch_count), "s"}, lifetime};
    };
    const auto got = cache.get(issuer, Clock::Steady{time}, fetch);
    return got ? got->id : "none";
  }

  s3::Issuer issuer = issuer_for("r");
  s3::CredentialCache cache;
  std::chrono::seconds lifetime = 1h;
  std::optional<Clock::Steady> deadline;  // of the last fetch
  int fetch_count = 0;
  bool is_down = false;
};

}  // namespace

TEST_CASE("credentials are renewed five minutes before they expire, or at half of a short life") {
  Renewals renewals;
  CHECK(renewals.at(0s) == "1");
  CHECK(renewals.at(55min - 1s) == "1");
  renewals.lifetime = 2min;
  CHECK(renewals.at(55min) == "2");
  CHECK(renewals.at(56min - 1s) == "2");
  CHECK(renewals.at(56min) == "3");
  renewals.issuer.role = "another";
  CHECK(renewals.at(56min) == "4");
}

TEST_CASE("while the issuer is down, the old credentials serve until they expire") {
  Renewals renewals;
  CHECK(renewals.at(0s) == "1");
  renewals.is_down = true;
  CHECK(renewals.at(56min) == "1");
  CHECK((renewals.deadline == Clock::Steady{56min + 2s}));
  CHECK(renewals.at(56min + 5s) == "1");
  CHECK(renewals.fetch_count == 2);
  CHECK(renewals.at(1h - 1s) == "1");
  CHECK(renewals.at(1h) == "none");
  CHECK_FALSE(renewals.deadline.has_value());
  renewals.is_down = false;
  CHECK(renewals.at(1h) == "5");
}

TEST_CASE("the lifetime of credentials goes by the issuer's clock") {
  const http::Response response{
      {200, {{"date", "Thu, 01 Jan 2026 00:00:00 GMT"}}},
      "<AssumeRoleWithWebIdentityResponse xmlns=\"x\"><AssumeRoleWithWebIdentityResult>"
      "<Credentials><AccessKeyId>i</AccessKeyId><SecretAccessKey>s</SecretAccessKey>"
      "<SessionToken>\n t\n</SessionToken><Expiration>2026-01-01T01:00:00Z</Expiration>"
      "</Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>"};
  const auto issued = s3::parse_issued(issuer_for("r"), "jwt", response, {});
  CHECK(issued.value().credentials.token == "t");
  CHECK((issued->lifetime == 1h));
}

TEST_CASE("an issuer's refusal has its reason, and no token or secret") {
  const auto error_of = [](const char* role, int status, const std::string& body) {
    return s3::parse_issued(issuer_for(role), "the-jwt", {{status}, body}, {}).error();
  };
  const auto xml = [](const char* code) {
    return "<ErrorResponse>" + error_xml(code, "not the-jwt") + "</ErrorResponse>";
  };
  CHECK(error_of("r", 403, xml("AccessDenied")) ==
        Error{Code::unauthenticated,
              "STS at 127.0.0.1:1 returned no credentials (403 AccessDenied: not ***)"});
  CHECK(error_of("r", 400, xml("IDPCommunicationError")).code == Code::unavailable);
  CHECK(has(error_of("", 404, R"({"code":"C","message":"m"})").message, "(404 C: m)"));
  CHECK(has(error_of("", 400, "bad the-jwt\n").message, "(400: bad ***)"));
  CHECK_FALSE(has(error_of("", 200, R"({"SecretAccessKey":"hidden"})").message, "hidden"));
  CHECK(has(error_of("", 200, R"({"AccessKeyId":"i\r\nx: y","SecretAccessKey":"s"})").message,
            "has no credentials"));
}

TEST_CASE("a token comes from its file before the variable, and is one line") {
  const TempDir directory;
  s3::Issuer issuer = issuer_for("");
  issuer.token = "variable";
  issuer.token_file = directory.file("token");
  CHECK(s3::read_token(issuer).error().code == Code::unauthenticated);
  std::ofstream{issuer.token_file} << "file\n";
  CHECK(s3::read_token(issuer).value() == "file");
  std::ofstream{issuer.token_file} << "two\nlines";
  CHECK_FALSE(s3::read_token(issuer).has_value());
}
