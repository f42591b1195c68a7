#include "ctl/v3/output/printer.h"

#include <algorithm>
#include <array>
#include <ostream>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "ctl/v3/output/formats.h"

namespace quorate::ctl::v3 {
namespace {

constexpr std::array<std::pair<std::string_view, OutputFormat>, 5> kNames{
    {{"simple", OutputFormat::simple},
     {"fields", OutputFormat::fields},
     {"json", OutputFormat::json},
     {"protobuf", OutputFormat::protobuf},
     {"table", OutputFormat::table}}};

}  // namespace

std::optional<OutputFormat> parse_output_format(std::string_view name) {
  for (const auto& [known, format] : kNames) {
    if (known == name) return format;
  }
  return std::nullopt;
}

Outcome<> Printer::print(const Report& report) {
  if (format_ == OutputFormat::simple && report.text) {
    out_ << *report.text;
  } else if (format_ == OutputFormat::simple && report.table) {
    for (const auto& row : report.table->rows) out_ << fmt::format("{}\n", fmt::join(row, ", "));
  } else if (format_ == OutputFormat::table && report.table) {
    out_ << draw(*report.table);
  } else if (format_ == OutputFormat::json && (report.json || report.message != nullptr)) {
    out_ << (report.json ? *report.json : json_of(*report.message, hex_).text()) << '\n';
  } else if (format_ == OutputFormat::protobuf && report.message != nullptr) {
    (void)report.message->SerializeToOstream(&out_);  // main() reports a failed write
  } else if (format_ == OutputFormat::fields && report.fields) {
    Fields lines{hex_, out_};
    report.fields(lines);
  } else {
    const auto name = std::ranges::find(kNames, format_, [](auto each) { return each.second; });
    return Failure{kExitBadFeature, std::string{name->first} + " not supported as output format"}
        .advising("Omit -w, or try -w json.");
  }
  return {};
}

// Messages of protobuf that follow each other parse as one.
Outcome<> Printer::del_page(const pb::DeleteRangeResponse& page, PagePlace) {
  return print({&page});
}

Outcome<> Printer::get_page(const pb::RangeResponse& page, PagePlace) {
  return print({&page});
}

Outcome<> Printer::watch(const pb::WatchResponse& response) {
  pb::WatchResponse shown = response;
  shown.clear_watch_id();
  shown.clear_cancel_reason();
  return print({&shown});
}

std::unique_ptr<Printer> make_printer(OutputFormat format, Hex hex, std::ostream& out,
                                      std::ostream& err) {
  if (format == OutputFormat::simple) return make_simple_printer(hex, out, err);
  if (format == OutputFormat::fields) return make_fields_printer(hex, out);
  if (format == OutputFormat::json) return make_json_printer(hex, out);
  return std::make_unique<Printer>(format, hex, out);
}

}  // namespace quorate::ctl::v3
