// A member that lacks memory or time for a request refuses it, and says why.
#include <string>

#include <doctest/doctest.h>

#include "tests/fuzz/lone_member.h"

using namespace quorate::fuzz;

namespace {

// `missing`: bytes of the body that never arrive.
std::string request_text(std::string_view line, std::string_view body, std::size_t missing = 0) {
  return std::string{line} +
         " HTTP/1.1\r\nHost: x\r\nAuthorization: Basic cm9vdDpw\r\nContent-Length: " +  // root:p
         std::to_string(body.size() + missing) + "\r\n\r\n" + std::string{body};
}

std::string response_of(LoneMember& member, const std::string& request) {
  return member.serve(Protocol::http1, Reading::on, request, 16 * 1024);
}

bool mentions(const std::string& text, std::string_view part) {
  return text.find(part) != std::string::npos;
}

constexpr std::string_view kBusy = "etcdserver: too many requests";

}  // namespace

TEST_CASE("a long incomplete request of a JSON stream is not refused, and leaves the account") {
  const std::string beyond_budget = R"({"key":")" + std::string(2 << 20, 'A');
  for (const auto* line : {"POST /v3/watch", "POST /v3/election/observe"}) {
    LoneMember member;
    CHECK_FALSE(mentions(response_of(member, request_text(line, beyond_budget, 1)), kBusy));
    CHECK(member.is_quiet());
  }
}

TEST_CASE("a JSON stream may send more than the budget in all") {
  std::string body;
  for (int i = 0; i < 8; ++i) body += "{" + std::string(256 << 10, ' ') + R"("ID":"1"})";
  LoneMember member;
  const std::string response = response_of(member, request_text("POST /v3/lease/keepalive", body));
  CHECK(mentions(response, R"({"result":)"));
  CHECK_FALSE(mentions(response, kBusy));
}

TEST_CASE("the one request of a JSON stream must arrive within the body timeout") {
  LoneMember member;
  const auto with_open_body = [&](std::string_view line, std::string_view body) {
    return response_of(member, request_text(line, body, 1));
  };
  CHECK(with_open_body("POST /v3/election/observe", "{").starts_with("HTTP/1.1 408"));
  CHECK_FALSE(mentions(with_open_body("POST /v3/election/observe", R"({"name":"YQ=="})"), "408"));
  CHECK(with_open_body("POST /v3/watch", "").empty());
}

TEST_CASE("a login of v2 that cannot be checked now is not called wrong") {
  LoneMember member;
  response_of(member, request_text("PUT /v2/auth/users/root", R"({"user":"root","password":"p"})"));
  REQUIRE(response_of(member, request_text("PUT /v2/auth/enable", "")).starts_with("HTTP/1.1 200"));
  member.overload_password_checker();
  for (const auto* line : {"GET /v2/keys/a", "GET /v2/auth/users", "DELETE /v2/members/1"}) {
    CAPTURE(line);
    const std::string response = response_of(member, request_text(line, ""));
    CHECK(response.starts_with("HTTP/1.1 500"));
    CHECK(mentions(response, kBusy));
  }
  for (const auto* line : {"POST /v3/maintenance/snapshot", "POST /v3/auth/authenticate"}) {
    CAPTURE(line);
    CHECK(mentions(response_of(member, request_text(line, R"({"name":"root","password":"p"})")),
                   kBusy));
  }
}

TEST_CASE("a new password of v2 that cannot be hashed now is refused with the reason") {
  LoneMember member;
  member.overload_password_checker();
  const auto request = request_text("PUT /v2/auth/users/u", R"({"user":"u","password":"p"})");
  CHECK(mentions(response_of(member, request), kBusy));
}
