#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <vector>

#include <doctest/doctest.h>

#include "common/json/reader.h"
#include "common/json/writer.h"

namespace quorate::json {

TEST_CASE("an object keeps the order of its members, and takes every kind of value") {
  const std::vector<std::string> names{"[", "b"};
  CHECK(Object{}.text() == "{}");
  CHECK(Object{}
            .add("z", -1)
            .add("no", std::optional<int>{})
            .add("in", Object{}.add("flag", false).add("bytes", Base64{"\xff"}))
            .add("names", names)
            .add("sizes", each(names, &std::string::size))
            .add("raw", Raw{"[ ]"})
            .text() == R"({"z":-1,"no":null,"in":{"flag":false,"bytes":"/w=="},)"
                       R"("names":["[","b"],"sizes":[1,1],"raw":[ ]})");
  CHECK(text_of(std::vector<double>{2, 0.25, 1e-5, std::numeric_limits<double>::infinity()}) ==
        "[2.0,0.25,1e-05,null]");
}

TEST_CASE("an object leaves out empty members on request, but not an optional zero") {
  CHECK(Object{}
            .add_unless_empty("a", 0)
            .add_unless_empty("b", false)
            .add_unless_empty("c", std::string{})
            .add_unless_empty("d", std::optional<int>{})
            .add_unless_empty("e", std::optional<int>{0})
            .text() == R"({"e":0})");
}

TEST_CASE("bytes that are not UTF-8 get a member in base64") {
  CHECK(Object{}.add_bytes("a", "é").add_bytes("b", "\xff").text() ==
        R"({"a":"é","b_base64":"/w=="})");
}

TEST_CASE("each kind of Escape escapes its own characters") {
  const std::string text = "<\b\x7f\u2028é\U000e0001\xff";
  CHECK(text_of(text, Escape::go) == "\"\\u003c\\u0008\x7f\\u2028é\U000e0001\\ufffd\"");
  CHECK(text_of(text, Escape::nothing_else) == "\"<\\u0008\x7f\u2028é\U000e0001\\ufffd\"");
  CHECK(text_of(text, Escape::invisible) == R"("<\u0008\u007f\u2028é\udb40\udc01\ufffd")");
  CHECK(text_of(text, Escape::go_and_invisible) ==
        R"("\u003c\u0008\u007f\u2028é\udb40\udc01\ufffd")");
  CHECK(text_of(text, Escape::non_ascii) == R"("<\b\u007f\u2028\u00e9\udb40\udc01\ufffd")");
}

TEST_CASE("the reader gives a value only in a type that holds it") {
  const Value all = Value::parse(R"({"big":18446744073709551615,"low":-1,"mixed":["a",1]})");
  CHECK(all["big"].as<std::uint64_t>() == std::numeric_limits<std::uint64_t>::max());
  CHECK(!all["big"].as<std::int64_t>());
  CHECK(!all["big"].as<std::uint32_t>());
  CHECK(!all["low"].as<unsigned>());
  CHECK(!all["low"].as<std::string>());
  CHECK(all["low"].as<double>() == -1.0);
  CHECK(!all["mixed"].as<std::vector<std::string>>());
  CHECK(all["mixed"].texts() == std::vector<std::string>{"a"});
}

TEST_CASE("the reader tells a missing value from null, and a part outlives its document") {
  const Value part = Value::parse(R"({"a":{"b":null}})")["a"];
  CHECK(part["b"].exists());
  CHECK(part["b"].is_null_or_missing());
  CHECK(!part["b"]["c"]["d"].exists());
  CHECK(!Value::parse("{").exists());
  CHECK(Value::parse(std::string(100'000, '[') + std::string(100'000, ']')).elements().size() == 1);
}

}  // namespace quorate::json
