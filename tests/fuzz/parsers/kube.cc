// Kubernetes' objects. A document is safe for a terminal, and nlohmann/json or libyaml can read it.
#include <algorithm>
#include <yaml.h>

#include "common/json/reader.h"
#include "common/kube/decode.h"
#include "common/text/utf8.h"
#include "tests/fuzz/targets.h"
#include "tests/unit/kube/values.h"

namespace quorate::fuzz {
namespace {

void ensure_no_controls(std::string_view text) {
  ENSURE(is_utf8(text));
  ENSURE(std::ranges::none_of(text,
                              [](unsigned char c) { return (c < ' ' && c != '\n') || c == 0x7f; }));
}

bool is_one_yaml_document(const std::string& text) {
  const std::vector<unsigned char> bytes{text.begin(), text.end()};
  yaml_parser_t parser;
  ENSURE(yaml_parser_initialize(&parser) != 0);
  yaml_parser_set_input_string(&parser, bytes.data(), bytes.size());
  int document_count = 0;
  yaml_event_type_t type = YAML_NO_EVENT;
  for (yaml_event_t event; type != YAML_STREAM_END_EVENT && yaml_parser_parse(&parser, &event);) {
    type = event.type;
    if (type == YAML_DOCUMENT_START_EVENT) ++document_count;
    yaml_event_delete(&event);
  }
  yaml_parser_delete(&parser);
  return type == YAML_STREAM_END_EVENT && document_count == 1;
}

void check_kube_value(std::string_view value) {
  for (const kube::Format format : {kube::Format::yaml, kube::Format::json}) {
    const auto document = kube::decode(value, {.format = format,
                                               .shows_managed_fields = format == kube::Format::json,
                                               .resource_version = 1});
    ensure_no_controls(document.error().message);
    if (!document) continue;
    ENSURE(kube::form_of(value) != kube::Form::protobuf || kube::is_intact_envelope(value));
    ensure_no_controls(document->text);
    for (const std::string& warning : document->warnings) ensure_no_controls(warning);
    if (format == kube::Format::yaml) {
      ENSURE(is_one_yaml_document(document->text));
    } else if (kube::form_of(value) == kube::Form::cbor) {  // JSON may have numbers beyond a double
      ENSURE(json::Value::parse(document->text).exists());
    }
  }
  if (auto document = kube::decode(value, {.is_for_diff = true})) {
    ENSURE(is_one_yaml_document(document->text));
    std::erase(document->text, '\t');
    ensure_no_controls(document->text);
  }
  ENSURE(kube::managers_of_change(value, value).empty());
  for (const std::string& name : kube::managers_of_change("", value)) ensure_no_controls(name);
}

// Most changes break the lengths in an envelope, so the input also serves as an object or a text.
void check_kube(std::string_view input) {
  using kube::envelope;
  using kube::field;
  check_kube_value(input);
  check_kube_value(envelope("v1", "Pod", input));
  check_kube_value(envelope("v1", "ConfigMap", field(2, field(1, input) + field(2, input))));
}

}  // namespace

Target kube_target() {
  using kube::field;
  using namespace std::string_literals;
  const std::string metadata = field(1, "web") + field(8, "\x08\x01\x10\x00"s) +
                               field(11, field(1, "app") + field(2, "1")) +
                               kube::managed("helm", 1, R"({"f:spec":{}})");
  const std::string container = field(1, "web") +
                                field(8, field(1, field(1, "cpu") + field(2, field(1, "1")))) +
                                field(10, field(1, field(3, field(1, "\x08\x01\x1a\x01p"))));
  const std::string pod = field(1, metadata) + field(2, field(2, container) + "\x20\x00"s);
  return {check_kube,
          {pod, kube::envelope("v1", "Pod", pod), kube::envelope("a/v1", "New", pod),
           R"({"apiVersion":"a/v1","kind":"A","metadata":{},"a":[1.5,null,[{"":"\u00e4\n"}]]})",
           "\xd9\xd9\xf7\xa2\x41k\x9f\xf9\x3e\x00\x20\xf6\xff\x61t\xd6\x42\x00\xff"s,
           "k8s:enc:aescbc:v1:key1:\x01\xff", " a: 'b' #c\n\n- \"d\"\n", "2026-01-02T03:04:05Z",
           std::string(78, 'a') + " b  c - d ? e"}};
}

}  // namespace quorate::fuzz
