#include "server/v2/key_request.h"

#include <doctest/doctest.h>

using namespace quorate;
using namespace quorate::v2;
using v2store::Operation;
using Way = KeyRequest::Way;

namespace {

constexpr Clock::Wall kNow{std::chrono::seconds{1'800'000'000}};

v2store::Response<KeyRequest> parse(std::string_view method, std::string_view text,
                                    std::string_view path = "/a") {
  Form form;
  form.add(text);
  return parse_key_request(method, path, form, kNow);
}

std::string failure_of(std::string_view method, std::string_view text) {
  const auto request = parse(method, text);
  if (request) return "none";
  return std::to_string(static_cast<int>(request.error().code)) + ' ' + request.error().cause;
}

Operation operation_of(std::string_view method, std::string_view text) {
  return parse(method, text)->command.operation;
}

}  // namespace

TEST_CASE("the parameters of a request are parsed") {
  CHECK(operation_of("PUT", "value=1") == Operation::set);
  CHECK(operation_of("PUT", "prevExist=false&prevValue=x") == Operation::create);
  CHECK(operation_of("PUT", "prevExist=true&prevIndex=0") == Operation::update);
  CHECK(operation_of("PUT", "prevExist=true&prevIndex=7") == Operation::compare_and_swap);
  CHECK(operation_of("POST", "prevIndex=7") == Operation::create_in_order);
  CHECK(operation_of("DELETE", "") == Operation::remove);
  CHECK(operation_of("DELETE", "prevValue=x") == Operation::compare_and_delete);
  CHECK(parse("PUT", "")->way == Way::propose);
  CHECK(parse("GET", "")->way == Way::read);
  CHECK(parse("GET", "wait=false")->way == Way::read);
  CHECK(parse("GET", "quorum=false")->way == Way::stale_read);
  CHECK(parse("HEAD", "quorum=0")->way == Way::stale_read);
  CHECK(parse("GET", "wait=true&quorum=false")->way == Way::watch);
  CHECK(parse("GET", "wait=true")->way == Way::watch);
  CHECK(parse("GET", "wait=true&quorum=true")->way == Way::propose);
  CHECK(parse("HEAD", "quorum=true")->way == Way::read);
}

TEST_CASE("the key never leaves its namespace") {
  CHECK(parse("PUT", "", "/a/b/")->command.key == "/1/a/b");
  CHECK(parse("PUT", "", "")->command.key == "/1");
  CHECK(parse("PUT", "", "/../0/version")->command.key == "/1/0/version");
  CHECK(!parse("PUT", "", std::string(100'000, 'x')));
}

TEST_CASE("times wrap around at the end of 64 bits, as in Go") {
  const auto ends = [](std::string_view ttl) {
    return parse("PUT", "ttl=" + std::string{ttl})->command.expires - kNow;
  };
  CHECK(ends("5") == std::chrono::seconds{5});
  CHECK(ends("18446744073709551615") == std::chrono::seconds{-1});
  CHECK(parse("PUT", "ttl=")->command.expires == Clock::Wall{});
}

TEST_CASE("the error names the first wrong parameter in etcd's order") {
  CHECK(failure_of("PUT", "recursive=x&prevIndex=-1") == "203 invalid value for \"prevIndex\"");
  CHECK(failure_of("GET", "waitIndex=+5") == "203 invalid value for \"waitIndex\"");
  CHECK(failure_of("GET", "sorted=") == "209 invalid value for \"sorted\"");
  CHECK(failure_of("PUT", "wait=true") == "209 \"wait\" can only be used with GET requests");
  CHECK(failure_of("PUT", "prevValue=") == "201 \"prevValue\" cannot be empty");
  CHECK(failure_of("PUT", "ttl=1.5") == "202 invalid value for \"ttl\"");
  CHECK(failure_of("PUT", "prevExist=yes") == "209 invalid value for prevExist");
  CHECK(failure_of("PUT", "refresh=true&value=x") == "211 A value was provided on a refresh");
  CHECK(failure_of("PUT", "refresh=true&value=") == "212 No TTL value set");
  CHECK(failure_of("PUT", "refresh=true&ttl=5") == "none");
  CHECK(failure_of("GET", "prevIndex=x&b=%") == "210 invalid URL escape \"%\"");
}
