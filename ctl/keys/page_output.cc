#include "ctl/keys/page_output.h"

#include <unistd.h>

#include "ctl/v3/output/terminal_text.h"

namespace quorate::ctl::keys {

PageOutput::PageOutput(v3::Context& context)
    : context_{context},
      printer_{v3::make_printer(context.printer().format(),
                                context.flags().output.hex ? v3::Hex::yes : v3::Hex::no, text_,
                                context.err())} {}

Outcome<> PageOutput::check_format() {
  return printer_->format() == v3::OutputFormat::table ? printer_->get({}) : Outcome<>{};
}

Outcome<> PageOutput::print(const etcdserverpb::RangeResponse& page, Last last) {
  return pass_on(printer_->get_page(page, {!has_begun_, last == Last::yes}));
}

Outcome<> PageOutput::print(const etcdserverpb::DeleteRangeResponse& page, Last last) {
  return pass_on(printer_->del_page(page, {!has_begun_, last == Last::yes}));
}

Outcome<> PageOutput::pass_on(const Outcome<>& printed) {
  has_begun_ = true;
  context_.out() << v3::escaped_if_terminal(STDOUT_FILENO, text_.str());
  text_.str("");
  if (!context_.out()) return Failure{kExitError, {}};
  return printed;
}

}  // namespace quorate::ctl::keys
