#include "ctl/overview/report.h"

#include <chrono>
#include <sstream>
#include <string_view>
#include <vector>

#include <fmt/format.h>

#include "common/text/hidden_passwords.h"
#include "common/text/rfc3339.h"
#include "common/version.h"
#include "ctl/overview/screen.h"
#include "ctl/overview/status_text.h"

namespace quorate::ctl::overview {
namespace {

// A report may be posted in public, and etcd shows its command line as it was typed. So this hides
// more than the server's log does: also tokens, and the URL of a discovery service, which has one.
bool is_private_setting(std::string_view flag, std::string_view value) {
  const auto has = [&](std::string_view part) { return flag.find(part) != flag.npos; };
  if (value.find('@') != value.npos) return true;  // "http://user:password@host"
  if (flag.ends_with("-file") || has("auth-token")) return false;
  return has("password") || has("token") || flag.ends_with("-user") || flag.ends_with("-discovery");
}

// One line for each flag. A value may follow its flag after "=", or as the next word.
std::string setting_lines(const std::vector<std::string>& words) {
  std::string lines;
  for (auto word = words.begin(); word != words.end(); ++word) {
    const auto equals = word->find('=');
    const std::string flag = word->substr(0, equals);
    std::string value = equals == std::string::npos ? "" : word->substr(equals + 1);
    // A password may begin with a dash.
    if (equals == std::string::npos && word + 1 != words.end() &&
        (is_private_setting(flag, "") || !word[1].starts_with('-'))) {
      value = *++word;
    }
    if (is_private_setting(flag, value)) value = "***";
    lines += shown(flag == *word && value.empty() ? flag : fmt::format("{}={}", flag, value));
    lines += '\n';
  }
  return lines;
}

std::string metric_lines(const std::string& page) {
  std::istringstream in{page};
  std::string lines;
  for (std::string line; std::getline(in, line);) {
    if (!line.empty() && !line.starts_with('#')) lines += shown(line) + '\n';
  }
  return lines;
}

std::string report_section(const EndpointFacts& facts, std::string_view title,
                           const std::string& lines) {
  return fmt::format("\n== {}: {}\n{}", shown(facts.endpoint), title,
                     lines.empty() ? "(no response)\n" : lines);
}

}  // namespace

std::string report_text(const Gathered& all, const findings::Diagnosis& diagnosis) {
  std::string text =
      fmt::format("Report of quoratectl {} on {}, {}\n\n{}", project_version(), kPlatform,
                  rfc3339(Clock::Wall{std::chrono::seconds{all.state.now}}),
                  status_text(all.state, diagnosis, Style{}));
  for (const EndpointFacts& facts : all.facts) {
    text += facts.settings.empty()
                ? report_section(facts, "command line, without variables and files",
                                 setting_lines(facts.command_line))
                : report_section(facts, "settings", setting_lines(facts.settings));
    std::string responses;
    for (const auto& [method, response] : facts.responses) {
      responses += fmt::format("{} {}\n", method, shown(response));
    }
    text += report_section(facts, "responses", responses);
  }
  // The metrics are long, so they come last.
  for (const EndpointFacts& facts : all.facts) {
    text += report_section(facts, "metrics", metric_lines(facts.metrics));
  }
  return without_url_passwords(text);
}

}  // namespace quorate::ctl::overview
