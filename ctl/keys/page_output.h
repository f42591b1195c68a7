// Prints the pages of one response as they come, escaped if the output is a terminal.
#pragma once

#include <memory>
#include <sstream>

#include "ctl/v3/context.h"

namespace quorate::ctl::keys {

class PageOutput {
 public:
  // `context` must outlive this object. Requires: its client_config() has succeeded.
  explicit PageOutput(v3::Context& context);

  // Fails if the output format cannot show keys. The other methods require its success.
  Outcome<> check_format();
  void show_values_only() { printer_->show_values_only(); }

  // These fail without a message if the output is lost; main() reports that.
  enum class Last : bool { no, yes };
  Outcome<> print(const etcdserverpb::RangeResponse& page, Last last);
  Outcome<> print(const etcdserverpb::DeleteRangeResponse& page, Last last);
  [[nodiscard]] bool has_begun() const { return has_begun_; }

 private:
  Outcome<> pass_on(const Outcome<>& printed);

  v3::Context& context_;
  std::ostringstream text_;
  const std::unique_ptr<v3::Printer> printer_;
  bool has_begun_ = false;
};

}  // namespace quorate::ctl::keys
