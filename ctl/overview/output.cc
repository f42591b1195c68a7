#include "ctl/overview/output.h"

#include <sys/ioctl.h>
#include <unistd.h>

#include "ctl/v3/context.h"

namespace quorate::ctl::overview {
namespace {

// The first of these variables that is set decides, as in POSIX.
bool has_utf8_locale(const Invocation& invocation) {
  for (const char* name : {"LC_ALL", "LC_CTYPE", "LANG"}) {
    const std::string locale = invocation.variable(name);
    if (locale.empty()) continue;
    return locale.find("UTF") != std::string::npos || locale.find("utf") != std::string::npos;
  }
  return false;
}

}  // namespace

Outcome<Output> output_of(v3::Context& context) {
  if (const auto config = context.client_config(); !config) return config.error();
  const v3::OutputFormat format = context.printer().format();
  if (format == v3::OutputFormat::json) return Output{.is_json = true};
  if (format != v3::OutputFormat::simple && format != v3::OutputFormat::table) {
    return Failure{kExitBadFeature, context.flags().output.write_out +
                                        " not supported as output format; use simple or json"};
  }
  const Invocation& invocation = context.invocation();
  const bool is_screen = is_terminal(STDOUT_FILENO) && invocation.variable("TERM") != "dumb";
  return Output{.style = {.is_terminal = is_screen,
                          .has_colour = is_screen && invocation.variable("NO_COLOR").empty(),
                          .has_unicode = is_screen && has_utf8_locale(invocation),
                          .is_hex = context.flags().output.hex}};
}

std::size_t terminal_lines() {
  winsize size{};
  return ::ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) == 0 && size.ws_row > 0 ? size.ws_row : 24U;
}

}  // namespace quorate::ctl::overview
