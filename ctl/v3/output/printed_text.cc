#include "ctl/v3/output/printed_text.h"

#include <sstream>
#include <unistd.h>

#include "ctl/v3/output/ndjson_printer.h"
#include "ctl/v3/output/terminal_text.h"

namespace quorate::ctl::v3 {

Outcome<std::string> printed_text(const OutputFlags& flags, std::ostream& err,
                                  const std::function<Outcome<>(Printer&)>& print) {
  std::ostringstream text;
  const auto printer = flags.write_out == kNdjsonFormat
                           ? Outcome<std::unique_ptr<Printer>>{make_ndjson_printer(text)}
                           : flags.printer(text, err);
  if (!printer) return printer.error();
  if (const auto done = print(**printer); !done) return done.error();
  return escaped_if_terminal(STDOUT_FILENO, std::move(text).str());
}

}  // namespace quorate::ctl::v3
