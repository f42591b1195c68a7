#include <csignal>
#include <ostream>
#include <sstream>
#include <unistd.h>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "common/text/hidden_passwords.h"
#include "ctl/v2/commands/commands.h"
#include "ctl/v2/json_body.h"
#include "ctl/v2/members.h"
#include "ctl/v2/session.h"

namespace quorate::ctl::v2 {
namespace {

constexpr std::chrono::seconds kCheckInterval{10};

// {"health":"true"}; servers of 2.0 said true without quotes.
bool says_healthy(const std::string& body) {
  const auto health = json::Value::parse(body)["health"];
  return health.text() == "true" || health.get<bool>();
}

// Prints the member's health. True if the member is healthy.
bool check(Session& session, const Member& member, std::ostream& out) {
  for (const std::string& url : member.client_urls) {
    const auto response = session.cluster().ask_at(url, {.path = "/health"}, session.until());
    if (!response) {
      out << fmt::format(
          "failed to check the health of member {0} on {1}: Get \"{1}/health\": {2}\n", member.id,
          url, response.error().text);
      continue;
    }
    const bool is_good = says_healthy(response->body);
    out << fmt::format("member {0} is {1}: got {1} result from {2}\n", member.id,
                       is_good ? "healthy" : "unhealthy", url);
    return is_good;
  }
  if (member.client_urls.empty()) {
    out << fmt::format("member {} is unreachable: no available published client urls\n", member.id);
  } else {
    out << fmt::format("member {} is unreachable: [{}] are all unreachable\n", member.id,
                       fmt::join(member.client_urls, " "));
  }
  return false;
}

Outcome<> run_cluster_health(const Request& request) {
  const auto session = Session::open_as_given(request);
  if (!session) return session.error();
  const auto members = list_members((*session)->cluster(), (*session)->until());
  if (!members) {
    request.out() << "cluster may be unhealthy: failed to list members\n";
    return failure_of(kExitServerError, members.error());
  }
  const bool goes_on = request.options.boolean("forever");
  if (goes_on) std::signal(SIGINT, [](int) { ::_exit(0); });
  for (;;) {
    std::size_t good = 0;
    for (const Member& member : *members) {
      std::ostringstream lines;
      if (check(**session, member, lines)) ++good;
      request.out() << without_url_passwords(lines.str());
    }
    const bool is_healthy = good == members->size();
    request.out() << (is_healthy ? "cluster is healthy\n"
                      : good > 0 ? "cluster is degraded\n"
                                 : "cluster is unavailable\n");
    if (!goes_on) return is_healthy ? Outcome<>{} : Failure{kExitUnhealthy, {}};
    request.out() << "\nnext check after 10 second...\n\n" << std::flush;
    (*session)->loop().run_until([] { return false; },
                                 std::chrono::steady_clock::now() + kCheckInterval);
  }
}

}  // namespace

Command make_cluster_health() {
  return {"cluster-health",
          "check the health of each member",
          " ",
          {{"forever, f", FlagSpec::Kind::boolean, "check again every 10 seconds", {}}},
          run_cluster_health,
          {},
          {}};
}

}  // namespace quorate::ctl::v2
