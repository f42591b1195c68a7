// Prints the differences between keys, for `diff` and for the --diff of `import` and `cp`.
#pragma once

#include <iosfwd>
#include <optional>
#include <string>

#include "ctl/browse/read/comparison.h"
#include "ctl/browse/text/shown.h"
#include "ctl/v3/output/decoding.h"

namespace quorate::ctl::browse {

enum class Values : bool { shown, hidden };

class DiffPrinter {
 public:
  // `out` and `decoder` must outlive the printer.
  DiffPrinter(std::ostream& out, Style style, Values values, v3::Decoder& decoder)
      : style_{style}, values_{values}, decoder_{decoder}, out_{out}, json_{"changes", out} {}

  void print(const Difference& difference);
  // Only JSON has `members`, which follow the changes. Requires: there is at least one.
  void end(const json::Object& members);

 private:
  void print_values(const Entry* before, const Entry* after);
  std::optional<std::string> document_of(const Entry* entry);
  void print_json(const char* change, const Difference& difference);

  const Style style_;
  const Values values_;
  v3::Decoder& decoder_;
  std::ostream& out_;
  JsonList json_;
};

}  // namespace quorate::ctl::browse
