// The formats that have printers of their own, and their means to fill a Report.
#pragma once

#include <concepts>
#include <iosfwd>
#include <memory>
#include <string>
#include <string_view>

#include "common/json/writer.h"
#include "ctl/v3/output/printer.h"

namespace quorate::ctl::v3 {

[[nodiscard]] std::unique_ptr<Printer> make_simple_printer(Hex hex, std::ostream& out,
                                                           std::ostream& err);
[[nodiscard]] std::unique_ptr<Printer> make_fields_printer(Hex hex, std::ostream& out);
[[nodiscard]] std::unique_ptr<Printer> make_json_printer(Hex hex, std::ostream& out);

// Fields have their proto names, integers and enums are bare numbers, and empty fields are left
// out. `hex` applies only to a response that lists members.
[[nodiscard]] json::Object json_of(const google::protobuf::Message& message, Hex hex = Hex::no);

// Prints the lines of the fields format: `"Name" : value`.
class Fields {
 public:
  Fields(Hex hex, std::ostream& out) : is_hex_{hex == Hex::yes}, out_{out} {}

  Fields& add(std::string_view name, std::string_view value);
  Fields& add(std::string_view name, std::integral auto value) {
    return add(name, json::text_of(value));
  }
  Fields& quoted(std::string_view name, std::string_view text);
  Fields& id(std::string_view name, std::uint64_t number);  // of a member or a cluster
  Fields& lease(std::string_view name, std::int64_t number);
  Fields& header(const pb::ResponseHeader& header);
  Fields& line(std::string_view text);  // an empty line ends each item of a list

 private:
  bool is_hex_;
  std::ostream& out_;
};

// The report of a change whose response has only a header. `response` must outlive the report.
template <class Response>
[[nodiscard]] Report confirmation(const Response& response, const std::string& line) {
  return {.message = &response, .text = line + '\n', .fields = [&response](Fields& fields) {
            fields.header(response.header());
          }};
}

}  // namespace quorate::ctl::v3
