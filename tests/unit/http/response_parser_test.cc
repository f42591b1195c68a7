#include "common/http/response_parser.h"

#include <doctest/doctest.h>

using namespace quorate;
using namespace quorate::http;

namespace {

// The parser's events as text: "200 a=1; body| end".
struct Found final : ResponseEvents {
  std::string text;

  void on_head(const ResponseHead& head) override {
    text += std::to_string(head.status);
    for (const Header& header : head.headers) text += " " + header.name + "=" + header.value;
    text += "; ";
  }
  void on_body(std::string_view chunk) override { text += chunk; }
  void on_end() override { text += "| end"; }
};

constexpr std::string_view kSized = "HTTP/1.1 200 OK\r\nX-A: 1\r\nContent-Length: 4\r\n\r\nbody";
constexpr std::string_view kChunked =
    "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nbo\r\n2\r\ndy\r\n0\r\n\r\n";

}  // namespace

TEST_CASE("responses read the same in chunks of any size") {
  for (const std::string_view bytes : {kSized, kChunked}) {
    std::string whole;
    for (std::size_t size = bytes.size(); size > 0; --size) {
      Found found;
      ResponseParser parser{found, ResponseParser::Body::as_said};
      for (std::size_t at = 0; at < bytes.size(); at += size) {
        CHECK_FALSE(parser.is_done());
        REQUIRE(parser.put(bytes.substr(at, size)).has_value());
      }
      CHECK(parser.is_done());
      CHECK(parser.is_keep_alive());
      if (whole.empty()) whole = found.text;
      CHECK(found.text == whole);
    }
    CHECK(whole.ends_with("; body| end"));
  }
}

TEST_CASE("a response may end with its connection, but not before its announced length") {
  const auto text_of = [](std::string_view bytes) {
    Found found;
    ResponseParser parser{found, ResponseParser::Body::as_said};
    Status ok = parser.put(bytes);
    if (ok) ok = parser.put_end();
    return ok ? found.text : ok.error().message;
  };
  CHECK(text_of("HTTP/1.1 200 OK\r\n\r\nbody") == "200; body| end");
  CHECK(text_of(kSized.substr(0, kSized.size() - 1)) == "unexpected EOF");
  CHECK(text_of(kChunked.substr(0, kChunked.size() - 1)) == "unexpected EOF");
  CHECK(text_of("HTTP/1.1 200") == "unexpected EOF");
  CHECK(text_of("") == "unexpected EOF");
}

TEST_CASE("a response without a body ends with its head") {
  Found found;
  ResponseParser parser{found, ResponseParser::Body::none};
  REQUIRE(parser.put("HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\n").has_value());
  CHECK(parser.is_done());

  Found empty;
  ResponseParser no_content{empty, ResponseParser::Body::as_said};
  REQUIRE(no_content.put("HTTP/1.1 204 No Content\r\nConnection: close\r\n\r\n").has_value());
  CHECK(empty.text == "204 connection=close; | end");
  CHECK_FALSE(no_content.is_keep_alive());
}

TEST_CASE("informational responses before the final one are skipped") {
  Found found;
  ResponseParser parser{found, ResponseParser::Body::as_said};
  REQUIRE(parser.put("HTTP/1.1 100 Continue\r\n\r\n").has_value());
  CHECK(found.text.empty());
  CHECK_FALSE(parser.is_done());
  REQUIRE(parser.put(kSized).has_value());
  CHECK(found.text == "200 x-a=1 content-length=4; body| end");
}

TEST_CASE("a malformed response is refused") {
  for (const std::string bytes :
       {"garbage\r\n\r\n", "HTTP/2 200\r\n\r\n", "HTTP/1.1 200 OK\r\nContent-Length: x\r\n\r\n",
        "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\nzzzzz\r\n"}) {
    CAPTURE(bytes);
    Found found;
    ResponseParser parser{found, ResponseParser::Body::as_said};
    CHECK(!parser.put(bytes));
  }
  Found found;
  ResponseParser parser{found, ResponseParser::Body::as_said};
  CHECK(!parser.put(std::string{kSized} + "more"));
}
