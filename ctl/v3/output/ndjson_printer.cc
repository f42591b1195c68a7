#include "ctl/v3/output/ndjson_printer.h"

#include <ostream>

#include <fmt/format.h>

#include "ctl/v3/client/watcher.h"
#include "ctl/v3/output/readable_json.h"

namespace quorate::ctl::v3 {
namespace {

std::string event_line(const mvccpb::Event& event) {
  const mvccpb::KeyValue& kv = event.kv();
  std::string line = fmt::format(R"({{"type":"{}","revision":{},)",
                                 mvccpb::Event::EventType_Name(event.type()), kv.mod_revision());
  append_bytes_member("key", kv.key(), line);
  if (event.type() == mvccpb::Event::PUT) {
    line += ',';
    append_bytes_member("value", kv.value(), line);
    line += fmt::format(R"(,"version":{})", kv.version());
  }
  // A lease ID is text, because jq and JavaScript round large numbers.
  if (kv.lease() != 0) line += fmt::format(R"(,"lease":"{:016x}")", kv.lease());
  if (event.has_prev_kv()) {
    line += ',';
    append_bytes_member("prev_value", event.prev_kv().value(), line);
  }
  return line + "}\n";
}

class NdjsonPrinter final : public Printer {
 public:
  explicit NdjsonPrinter(std::ostream& out) : out_{out} {}

  [[nodiscard]] OutputFormat format() const override { return OutputFormat::json; }

  Outcome<> watch(const pb::WatchResponse& response) override {
    for (const mvccpb::Event& event : response.events()) out_ << event_line(event);
    if (is_progress(response)) {
      out_ << R"({"type":"PROGRESS","revision":)" << response.header().revision() << "}\n";
    }
    return {};
  }

 private:
  std::ostream& out_;
};

}  // namespace

std::unique_ptr<Printer> make_ndjson_printer(std::ostream& out) {
  return std::make_unique<NdjsonPrinter>(out);
}

}  // namespace quorate::ctl::v3
