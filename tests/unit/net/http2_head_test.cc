#include "server/net/http2/http2_head.h"

#include <doctest/doctest.h>

using namespace quorate::net;

TEST_CASE("an HTTP/2 head takes nothing from the previous head of its connection") {
  Http2Head head;
  const auto accepts = [&](std::string_view path, std::string_view host_field) {
    head.begin(1);
    head.add(":method", "GET");
    head.add(":scheme", "http");
    if (!path.empty()) head.add(":path", path);
    head.add(host_field, "a");
    return head.finish();
  };
  REQUIRE(accepts("/x", ":authority"));
  CHECK(head.request().authority == "a");
  REQUIRE(accepts("/x", "host"));
  CHECK(head.request().authority.empty());
  CHECK_FALSE(accepts("", "host"));
  CHECK_FALSE(accepts("/x y", "host"));
  CHECK_FALSE(accepts("/x y", "host"));
  REQUIRE(accepts("/y", "host"));
  CHECK(head.request().path == "/y");
}
