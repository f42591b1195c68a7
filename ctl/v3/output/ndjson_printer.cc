#include "ctl/v3/output/ndjson_printer.h"

#include <ostream>

#include <fmt/format.h>

#include "common/json/writer.h"
#include "ctl/v3/client/watcher.h"

namespace quorate::ctl::v3 {
namespace {

std::string event_line(const mvccpb::Event& event) {
  const mvccpb::KeyValue& kv = event.kv();
  json::Object out{json::Escape::invisible};
  out.add("type", mvccpb::Event::EventType_Name(event.type())).add("revision", kv.mod_revision());
  out.add_bytes("key", kv.key());
  if (event.type() == mvccpb::Event::PUT) {
    out.add_bytes("value", kv.value()).add("version", kv.version());
  }
  // A lease ID is text, because jq and JavaScript round large numbers.
  if (kv.lease() != 0) out.add("lease", fmt::format("{:016x}", kv.lease()));
  if (event.has_prev_kv()) out.add_bytes("prev_value", event.prev_kv().value());
  return out.line();
}

class NdjsonPrinter final : public Printer {
 public:
  explicit NdjsonPrinter(std::ostream& out) : Printer{OutputFormat::json, Hex::no, out} {}

  Outcome<> watch(const pb::WatchResponse& response) override {
    for (const mvccpb::Event& event : response.events()) out_ << event_line(event);
    if (is_progress(response)) {
      out_ << json::Object{}
                  .add("type", "PROGRESS")
                  .add("revision", response.header().revision())
                  .line();
    }
    return {};
  }
};

}  // namespace

std::unique_ptr<Printer> make_ndjson_printer(std::ostream& out) {
  return std::make_unique<NdjsonPrinter>(out);
}

}  // namespace quorate::ctl::v3
