#include "server/bootstrap/probe/scale_check.h"

#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <stdexcept>
#include <string>
#include <vector>

#include "common/client/address.h"
#include "common/client/round.h"
#include "common/sys/event_loop.h"

namespace quorate::bootstrap {
namespace {

// Longer than a member waits for a leader before it fails a read.
constexpr std::chrono::seconds kResponseTimeMax{15};

std::string variable(const char* name) {
  const char* const value = std::getenv(name);
  return value == nullptr ? "" : value;
}

void print_result(const Url& asked, const std::string& result) {
  std::printf("%s: %s\n", asked.text().c_str(), result.c_str());
}

// Returns a member's refusal, or an empty text.
std::string ask_members(const Url& url, const std::string& target) {
  EventLoop loop;
  client::Round round{loop, kResponseTimeMax};
  std::string refusal;
  const auto ask = [&](const Url& member) {
    round.get(http::origin_of(member), {}, target,
              [&refusal, member](const Result<http::Response>& response) {
                if (!response) return print_result(member, response.error().message);
                const std::string line = response->body.substr(0, response->body.find('\n'));
                print_result(member, line);
                if (response->head.status == 400 || response->head.status == 409) refusal = line;
              });
  };
  round.look_up(url, [&](const Result<std::vector<client::Address>>& addresses) {
    if (!addresses) return print_result(url, addresses.error().message);
    for (const client::Address& each : *addresses) ask(each.numeric);
  });
  round.wait([&] { return !refusal.empty(); });
  return refusal;
}

}  // namespace

void check_scale_if_asked() {
  const std::string text = variable("QUORATE_SCALE_CHECK_URL");
  if (text.empty()) return;
  const auto url = Url::parse(text);
  if (!url || url->scheme() != "http") {
    throw std::runtime_error{"QUORATE_SCALE_CHECK_URL must be http://HOST:PORT, not " + text};
  }
  const std::string refusal = ask_members(
      *url, "/readyz/linearizable_read?replicas=" + variable("QUORATE_SCALE_CHECK_REPLICAS"));
  if (!refusal.empty()) throw std::runtime_error{refusal};
}

}  // namespace quorate::bootstrap
