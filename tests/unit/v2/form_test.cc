#include "server/v2/form.h"

#include <doctest/doctest.h>

using namespace quorate;
using namespace quorate::v2;

namespace {

// The first value of "value", or what is wrong.
std::string read(std::string_view text) {
  Form form;
  form.add(text);
  if (!form.error().empty()) return "! " + form.error();
  const std::string* value = form.find("value");
  return value == nullptr ? "none" : *value;
}

std::string type_of(std::string_view content_type) {
  const auto type = media_type(content_type);
  return type ? *type : type.error().message;
}

}  // namespace

TEST_CASE("a form is read as Go's net/url reads it") {
  CHECK(read("value=1") == "1");
  CHECK(read("b=2&&value=x+y%20%2Bz&value=3") == "x y +z");
  CHECK(read("value") == "");
  CHECK(read("value=b=c") == "b=c");
  CHECK(read("b=1&") == "none");
  CHECK(read("value=%zz") == "! invalid URL escape \"%zz\"");
  CHECK(read("value=1%2") == "! invalid URL escape \"%2\"");
  CHECK(read("%=1&value=%xyz") == "! invalid URL escape \"%\"");
  CHECK(read("value=1;b=2") == "! invalid semicolon separator in query");
}

TEST_CASE("the first text that is added comes first, its error too") {
  Form form;
  form.add("value=body");
  form.add("value=query&b=%");
  form.add("c=1;");
  CHECK(*form.find("value") == "body");
  CHECK(form.error() == "invalid URL escape \"%\"");
}

TEST_CASE("unknown names are checked, but not kept") {
  Form form;
  form.add("other=1&%74tl=2&more=%");
  CHECK(form.find("other") == nullptr);
  CHECK(*form.find("ttl") == "2");
  CHECK(form.error() == "invalid URL escape \"%\"");
}

TEST_CASE("media types are parsed, and bad ones are refused in Go's words") {
  CHECK(type_of("Application/X-WWW-Form-Urlencoded; charset=utf-8") ==
        "application/x-www-form-urlencoded");
  CHECK(type_of("text") == "text");
  CHECK(type_of("text/plain;") == "text/plain");
  CHECK(type_of("text/plain; a=\"b;c\"; d=e") == "text/plain");
  CHECK(type_of("; a=b") == "mime: no media type");
  CHECK(type_of("text plain") == "mime: expected slash after first token");
  CHECK(type_of("text/") == "mime: expected token after slash");
  CHECK(type_of("text/plain more") == "mime: unexpected content after media subtype");
  CHECK(type_of("text/plain; a") == "mime: invalid media parameter");
}
