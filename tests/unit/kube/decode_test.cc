// What kubectl cannot show. samples_test.py has the comparisons with kubectl.
#include "common/kube/decode.h"

#include <doctest/doctest.h>

#include "common/kube/schema.h"
#include "tests/unit/kube/values.h"

namespace quorate::kube {
namespace {

using namespace std::string_literals;
using Names = std::vector<std::string>;

std::string config_map(const std::string& metadata, const std::string& rest = "") {
  return envelope("v1", "ConfigMap", field(1, field(1, "a") + metadata) + rest);
}

bool shows(const std::string& value, std::string_view part, const Options& options = {}) {
  return decode(value, options)->text.find(part) != std::string::npos;
}

std::string error_of(const std::string& value) {
  return decode(value).error().message;
}

}  // namespace

TEST_CASE("only Kubernetes' values have a form") {
  CHECK(form_of(config_map("")) == Form::protobuf);
  CHECK(form_of("\xd9\xd9\xf7\xa0") == Form::cbor);
  CHECK(form_of("k8s:enc:kms:v2:vault:\n") == Form::encrypted);
  CHECK(form_of(R"({"a":1,"apiVersion":"v1","kind":"A"})") == Form::json);
  CHECK(form_of(R"({"apiVersion":"v1","ki)") == Form::json);
  for (const char* other : {"", "k8s", "{}", R"({"apiVersion":"v1"})", R"({"kind":"cat")",
                            R"({"a":{"apiVersion":"v1","kind":"A"}})"}) {
    CHECK(form_of(other) == Form::other);
    CHECK(decode(other).error().code == Code::invalid_argument);
  }
  CHECK(is_binary(config_map("")));
  CHECK_FALSE(is_binary(R"({"apiVersion":"v1","kind":"A"})"));
}

TEST_CASE("a line end breaks an envelope") {
  CHECK(is_intact_envelope(config_map("")));
  for (const char* end : {"\n", "\r\n"}) {
    CHECK_FALSE(is_intact_envelope(config_map("") + end));
    CHECK(error_of(config_map("") + end) == "a line end follows its protobuf envelope");
  }
  CHECK_FALSE(is_intact_envelope("k8s\0"s));
  CHECK_FALSE(is_intact_envelope(config_map("").substr(0, 24)));
}

TEST_CASE("an unknown field is shown by its number, even a zero") {
  const std::string value = config_map(field(90, "text") + "\xd8\x05\x00"s + field(92, "\xff") +
                                       field(93, field(1, "x") + field(1, "y")));
  CHECK(shows(value, R"(
  "90": text
  "91": 0
  "92":
    base64: /w==
  "93":
    "1":
    - x
    - "y"
)"));
  CHECK(decode(value)->warnings.back().starts_with(
      "field 93 of metadata is not in this build's schema, and is shown by its number"));
}

TEST_CASE("the empty field 15 of Kubernetes 1.24 is left out") {
  const auto old = decode(config_map(field(15, "")));
  CHECK(old->text == decode(config_map(""))->text);
  CHECK(old->warnings == decode(config_map(""))->warnings);
  CHECK(shows(config_map(field(15, "east")), "\"15\": east"));
}

TEST_CASE("the warning about an unknown field or kind names the schema's version") {
  if (!schema::has_kinds()) return;
  for (const auto& value : {config_map(field(90, "text")), envelope("a/v1", "New", "")}) {
    CHECK(decode(value)->warnings.back().find("is from Kubernetes 1.") != std::string::npos);
  }
}

TEST_CASE("an unknown kind keeps a first field that is not metadata") {
  CHECK(shows(envelope("a/v1", "New", field(1, "text")), "\"1\": text\n"));
}

TEST_CASE("an error names the broken field") {
  if (!schema::has_kinds()) return;
  CHECK(error_of(config_map(field(11, "\x0a\x7f"))) == "metadata.labels is truncated or corrupt");
  CHECK(error_of(config_map("\x18\x01")) == "metadata.namespace has the wrong wire type");
}

TEST_CASE("managedFields are shown only on request") {
  const std::string value = config_map(managed("helm", 1, R"({"f:data":{}})"));
  CHECK_FALSE(shows(value, "managedFields"));
  CHECK(shows(value, "f:data: {}", {.shows_managed_fields = true}));
}

TEST_CASE("control characters and invisible ones are escaped") {
  const std::string text = "\x1b\x7f\xc2\x9b\xe2\x80\x8b";
  const std::string value = envelope("v1", text, field(1, field(1, text + "\xff")));
  CHECK(shows(value, R"(name: "\e\x7F\x9B\u200B)"));
  CHECK(shows(value, R"("\u001b\u007f\u009b\u200b)", {.format = Format::json}));
  CHECK(decode(value)->warnings[0].starts_with(R"(kind "\x1b)"));
}

TEST_CASE("depth and size are limited") {
  const std::string head = R"({"apiVersion":"v1","kind":"A","a":)";
  const auto nested = [&](std::size_t depth, const std::string& inner) {
    return head + std::string(depth, '[') + inner + std::string(depth, ']') + "}";
  };
  std::string zeros = "0";
  for (int i = 0; i < 100'000; ++i) zeros += ",0";
  CHECK(decode(nested(150, "")).has_value());
  CHECK(decode(nested(5000, "")).error().code == Code::resource_exhausted);
  CHECK(decode(nested(190, zeros), {.format = Format::json}).error().code ==
        Code::resource_exhausted);
  CHECK(decode("\xd9\xd9\xf7" + std::string(100'000, '\x81')).error().code ==
        Code::resource_exhausted);
  CHECK(decode("\xd9\xd9\xf7\x9f" + std::string(1'000'000, '\0') + "\xff").error().code ==
        Code::resource_exhausted);
  CHECK(decode("\xd9\xd9\xf7\x9b" + std::string(8, '\xff')).error().code == Code::data_loss);
}

TEST_CASE("CBOR's rarer items are read (RFC 8949, appendix A)") {
  const std::string value =
      "\xd9\xd9\xf7\x9f\xf9\x3e\x00\xf9\xc4\x00\x39\x03\xe7"
      "\x7f\x65strea\x64ming\xff\xd6\x42\x00\xff\xff"s;
  CHECK(decode(value)->text == "- 1.5\n- -4\n- -1000\n- streaming\n- AP8=\n");
}

TEST_CASE("the manager of a change has a later time, or more fields") {
  const std::string one = R"({"f:a":{}})";
  const std::string two = R"({"f:a":{},"f:b":{}})";
  const std::string before = config_map(managed("helm", 1, two) + managed("edit", 2, one));
  const auto after = [&](const std::string& entries) {
    return managers_of_change(before, config_map(entries));
  };
  CHECK(after(managed("helm", 3, two) + managed("edit", 2, one)) == Names{"helm"});
  CHECK(after(managed("helm", 1, one) + managed("edit", 2, two)) == Names{"edit"});
  CHECK(after(managed("helm", 1, one) + managed("scale", 2, one)) == Names{"scale"});
  CHECK(managers_of_change(before, before).empty());
  CHECK(managers_of_change(before, "").empty());
  CHECK(managers_of_change("broken", before).empty());
  CHECK(managers_of_change("", config_map(managed("helm", 1, one))) == Names{"helm"});
}

}  // namespace quorate::kube
