// For each recorded response, quoratectl must print what a real etcdctl printed.
#include <fstream>
#include <functional>
#include <map>
#include <sstream>

#include <doctest/doctest.h>

#include "ctl/v3/output/printer.h"
#include "tests/unit/ctl/v3/canned_run.h"

using namespace quorate::ctl;
using namespace quorate::ctl::v3;

namespace {

// One command of the recording.
struct Record {
  std::string command;
  std::string type;
  std::string response;                      // in protobuf
  std::map<std::string, std::string> forms;  // what was printed
  std::vector<std::string> refused;
};

std::string from_hex(const std::string& text) {
  std::string bytes;
  for (std::size_t i = 0; i + 1 < text.size(); i += 2) {
    bytes += static_cast<char>(std::stoi(text.substr(i, 2), nullptr, 16));
  }
  return bytes;
}

std::vector<Record> read_recording(const std::string& path) {
  std::ifstream file{path};
  REQUIRE(file.is_open());
  std::vector<Record> records;
  std::string* output = nullptr;
  for (std::string line; std::getline(file, line);) {
    const auto starts = [&](const char* word) { return line.rfind(word, 0) == 0; };
    const auto rest = [&](const char* word) { return line.substr(std::string{word}.size()); };
    if (starts("$ ")) records.push_back({rest("$ "), "", "", {}, {}});
    if (starts("type ")) records.back().type = rest("type ");
    if (starts("protobuf ")) records.back().response = from_hex(rest("protobuf "));
    if (starts("refused ")) records.back().refused.push_back(rest("refused "));
    if (starts("form ")) output = &records.back().forms[rest("form ")];
    if (starts("| ")) *output += rest("| ") + '\n';
  }
  return records;
}

template <class Message>
Message parse(const Record& record) {
  Message message;
  REQUIRE(message.ParseFromString(record.response));
  return message;
}

using Print = std::function<Outcome<>(Printer&, const Record&)>;

const std::map<std::string, Print>& prints() {
  static const std::map<std::string, Print> kPrints{
      {"RangeResponse",
       [](Printer& p, const Record& r) { return p.get(parse<pb::RangeResponse>(r)); }},
      {"PutResponse", [](Printer& p, const Record& r) { return p.put(parse<pb::PutResponse>(r)); }},
      {"DeleteRangeResponse",
       [](Printer& p, const Record& r) { return p.del(parse<pb::DeleteRangeResponse>(r)); }},
      {"TxnResponse", [](Printer& p, const Record& r) { return p.txn(parse<pb::TxnResponse>(r)); }},
  };
  return kPrints;
}

std::string replaced(std::string text, std::string_view from, std::string_view to) {
  for (std::size_t at = 0; (at = text.find(from, at)) != std::string::npos; at += to.size()) {
    text.replace(at, from.size(), to);
  }
  return text;
}

// The recording comes from etcdctl 3.4, but we follow 3.5 and later. Two things differ: the JSON
// names of a transaction's responses, and 3.4 prints a revision of 0 for responses that have none.
std::string as_in_later_versions(std::string text) {
  text = replaced(std::move(text), "\"ResponsePut\":", "\"response_put\":");
  text = replaced(std::move(text), "\"ResponseRange\":", "\"response_range\":");
  text = replaced(std::move(text), "\"ResponseDeleteRange\":", "\"response_delete_range\":");
  return replaced(std::move(text), "\"Revision\" : 0\n", "");
}

// Keys go straight to a printer, because their commands may read standard input.
CannedRun print(const Record& record, const std::string& form) {
  if (!prints().contains(record.type)) {
    return run_with_response(record.command + " -w " + form, record.response);
  }
  std::ostringstream out;
  std::ostringstream err;
  const bool is_hex = form.find(" --hex") != std::string::npos;
  const auto format = parse_output_format(form.substr(0, form.find(' ')));
  REQUIRE(format.has_value());
  const auto printer = make_printer(*format, is_hex ? Hex::yes : Hex::no, out, err);
  const auto outcome = prints().at(record.type)(*printer, record);
  if (!outcome) err << "Error: " << outcome.error().text << '\n';
  return {outcome ? 0 : outcome.error().status, "", out.str(), err.str()};
}

}  // namespace

TEST_CASE("responses are printed as etcdctl prints them, in every form") {
  const auto records = read_recording(GOLDEN_DIR "/etcdctl.golden");
  REQUIRE(records.size() > 30);
  for (const Record& record : records) {
    INFO(record.command);
    for (const auto& [form, text] : record.forms) {
      INFO(form);
      const CannedRun printed = print(record, form);
      CHECK(printed.out == as_in_later_versions(text));
      CHECK(printed.err.empty());
    }
    for (const std::string& form : record.refused) {
      const CannedRun printed = print(record, form);
      CHECK(printed.status == kExitBadFeature);
      CHECK(printed.err.starts_with("Error: " + form + " not supported as output format"));
      CHECK(printed.out.empty());
    }
    CHECK(print(record, "protobuf").out == record.response);
  }
}
