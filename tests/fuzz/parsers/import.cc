// The readers of `import`. An entry that they read must survive `export` and another `import`.
// The first byte selects the reader, --flatten, and the format of the export.
#include <array>

#include "ctl/transfer/documents.h"
#include "ctl/transfer/entry_builder.h"
#include "ctl/transfer/entry_writer.h"
#include "ctl/transfer/flattener.h"
#include "ctl/transfer/read/readers.h"
#include "tests/fuzz/parsers/memory_file.h"
#include "tests/fuzz/targets.h"

namespace quorate::fuzz {
namespace {

namespace transfer = ctl::transfer;
using transfer::Format;

constexpr std::array kFileFormats{Format::json, Format::yaml, Format::properties, Format::env};
constexpr std::size_t kImportedMax = 200;  // a few aliases of YAML can stand for millions of keys

enum class Nesting : bool { refused, flattened };

// The entries before the first error.
std::vector<transfer::Entry> imported(std::string_view text, Format format, Nesting nesting) {
  auto file = ctl::InputFile::open(MemoryFile{text}.path()).value();
  transfer::TextSource source{file,
                              [](std::size_t bytes) { return Result<bool>{bytes < 1 << 20}; }};
  (void)transfer::first_ini_section(source.peek());
  const auto certainty = transfer::format_from_content(source.peek(), {})
                             ? transfer::Certainty::named
                             : transfer::Certainty::assumed;
  std::vector<transfer::Entry> entries;
  transfer::DocumentCheck documents;
  const transfer::TakeEntry take = [&](transfer::Entry&& entry) -> Status {
    if (entries.size() == kImportedMax) return Error{Code::out_of_range, "too many keys"};
    return documents.add(entries.emplace_back(std::move(entry)));
  };
  transfer::Problems problems;
  transfer::EntryBuilder builder{
      transfer::EntryBuilder::Shapes::records_or_map, {}, take, problems};
  transfer::Flattener flattener{take};
  auto& events =
      nesting == Nesting::flattened ? static_cast<transfer::Events&>(flattener) : builder;
  Status done = format == Format::json   ? read_json(source, events)
                : format == Format::yaml ? read_yaml(source, events, certainty)
                : format == Format::env  ? read_env(source, take)
                                         : read_properties(source, take);
  if (done) done = builder.finish();
  if (done) done = documents.end_document();
  ENSURE(done || !done.error().message.empty());
  ENSURE(problems.texts().empty() == problems.is_empty());
  return entries;
}

void check_export(const transfer::Entry& entry, Format format) {
  transfer::EntryWriter writer{format, 0};
  std::string text;
  if (entry.key.empty() || !writer.append(entry.key, entry.value, entry.ttl_seconds, text)) return;
  // These signatures of bzip2 and age are text, so `import` cannot tell them from a first key.
  for (const char* signature : {"1AY&SY", "age-encryption", "-----BEGIN"}) {
    if (entry.key.find(signature) != std::string::npos) return;
  }
  const auto again = imported(text.append(writer.ending()), format, Nesting::refused);
  ENSURE(again.size() == 1);
  ENSURE(again[0].key == entry.key);
  ENSURE(again[0].value == entry.value);
  ENSURE(again[0].ttl_seconds == entry.ttl_seconds);
}

void check_import(std::string_view input) {
  const unsigned selector = take_byte(input);
  const auto entries = imported(input, kFileFormats[selector % 4], Nesting{(selector & 4) != 0});
  if (!entries.empty()) check_export(entries.back(), kFileFormats[selector / 8 % 4]);
}

}  // namespace

Target import_target() {
  const std::vector<std::string> json_files{
      R"([{"key":"a","value":"1","ttl":60}, /* note */ {"key_base64":"/w==","value":"\n\u00e9"}])",
      R"({"header":{"revision":7},"kvs":[{"key":"YQ==","mod_revision":7,"value":"MQ=="}]})",
      R"([{"Key":"a","Flags":0,"Value":"MQ==","ModifyIndex":7}])",
      R"({"a":1e3,"db":{"hosts":["a",true,null]}})"};
  const std::vector<std::string> yaml_files{
      "- key: a\n  value: |+\n    one\n     two\n\n", "a: &x 007\nb: *x\nc: !!binary /w==\n",
      "a: &x {b: [1, ~]}\nc:\n  <<: [*x]\n---\nspring.profiles: dev\n"};
  const auto files = with_selectors(
      {json_files,
       yaml_files,
       {"! remark\n[db]\n#---\na\\ b : \\ud83d\\ude00\\\r\n  c\\t\n", {"\xff\xfex\0=\0y\0", 8}},
       {"export A=1 B='2 3' # remark\nC=\"${A}\\n\\\"\nx\"\n", "A: b c;\n", " BZh=is not bzip2\n"},
       json_files,
       yaml_files});
  Target target{check_import, {}};
  for (const std::string& file : files) {
    for (const int format : {0, 8, 16, 24}) {
      target.seeds.push_back(static_cast<char>(file[0] + format) + file.substr(1));
    }
  }
  return target;
}

}  // namespace quorate::fuzz
