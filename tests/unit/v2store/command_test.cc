#include "server/v2store/command.h"

#include <string>

#include <doctest/doctest.h>

#include "proto/raft_internal.pb.h"
#include "tests/unit/v2store/requests.h"

using namespace quorate;
using namespace quorate::v2store;

namespace {

Command decoded(const std::string& data) {
  const auto request = request_in(data);
  REQUIRE(request.has_value());
  const auto command = decode_command(*request, at(7));
  REQUIRE(command.has_value());
  return *command;
}

}  // namespace

TEST_CASE("every command is the same after its way through the log") {
  const std::string bytes{"\0\xff", 2};
  for (Command command :
       {set("/a", bytes).ttl(5), set("/d").directory(), create("/a", "1"), create_in("/q", "1"),
        update("/a", "1").refresh().ttl(1), swap("/a", "1").if_value(bytes).if_index(7),
        swap("/a", "1").if_index(~std::uint64_t{0}), erase("/d").directory(),
        erase("/d").recursive(), compare_and_erase("/a").if_index(7), get("/d").recursive(),
        expire(9)}) {
    command.id = RequestId{~std::uint64_t{0}};
    CHECK(decoded(encode_command(command)) == command);
  }
}

TEST_CASE("an entry has the fields that etcd's members look for") {
  Command command = swap("/a", "2").if_value("1").if_index(7).ttl(5);
  command.id = RequestId{3};
  etcdserverpb::RequestV2 message;
  REQUIRE(message.ParseFromString(encode_command(command)));
  CHECK(message.id() == 3);
  CHECK(message.method() == "PUT");
  CHECK(message.path() == "/1/a");
  CHECK(message.val() == "2");
  CHECK(message.prevvalue() == "1");
  CHECK(message.previndex() == 7);
  CHECK(!message.has_prevexist());
  CHECK(message.expiration() == command.expires.time_since_epoch().count());
  CHECK(!message.has_refresh());
  REQUIRE(message.ParseFromString(encode_command(create("/a"))));
  CHECK(message.has_prevexist());
  CHECK(!message.prevexist());
}

TEST_CASE("an entry of etcd gets its missing time, and may be wrapped as old entries are") {
  etcdserverpb::InternalRaftRequest wrapped;
  etcdserverpb::RequestV2& message = *wrapped.mutable_v2();
  message.set_method("DELETE");
  message.set_path("/1/a");
  message.set_recursive(true);
  Command expected = erase("/a").recursive().now(7);
  CHECK(decoded(message.SerializeAsString()) == expected);
  CHECK(decoded(wrapped.SerializeAsString()) == expected);
}

TEST_CASE("a PUT's conditions decide what it does") {
  CHECK(put_operation({}, false) == Operation::set);
  CHECK(put_operation({}, true) == Operation::compare_and_swap);
  CHECK(put_operation(true, false) == Operation::update);
  CHECK(put_operation(true, true) == Operation::compare_and_swap);
  CHECK(put_operation(false, false) == Operation::create);
  CHECK(put_operation(false, true) == Operation::create);
}

TEST_CASE("entries of v3, and corrupt ones, hold no v2 request") {
  etcdserverpb::InternalRaftRequest request;
  request.mutable_header()->set_id(1);
  request.mutable_put()->set_key("PUT");
  CHECK(!request_in(request.SerializeAsString()));
  request.clear_put();
  request.mutable_range()->set_key("QGET");
  CHECK(!request_in(request.SerializeAsString()));
  CHECK(!request_in(""));
  CHECK(!request_in("\x12\x03PUX"));
  CHECK(request_in("\x12\x03PUT\x1a\x7f/"));
  CHECK(!decode_command("\x12\x03PUT\x1a\x7f/", at(0)).has_value());
  CHECK(!decode_command("\x12\x04HEAD", at(0)).has_value());
}
