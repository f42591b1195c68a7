#include "ctl/v3/next_step.h"

#include <array>

#include "common/client/errors.h"
#include "ctl/shell/io/child.h"

namespace quorate::ctl::v3 {
namespace {

struct NextStep {
  std::string_view error;  // a part of its text
  std::string_view advice;
};
constexpr auto kNextSteps = std::to_array<NextStep>({
    {kNotInPath, "A command line for a shell needs: -- sh -c 'LINE'"},
    {client::kRootUserMissing.words, "Create it first, with `user add root`."},
    {client::kNoJson,
     "The endpoint may be a peer port, or the server may have v2 disabled (--enable-v2)."},
});

}  // namespace

std::string next_step_after(std::string_view error) {
  if (client::serves_no_clients(error)) return std::string{kPeerPortAdvice} + '\n';
  for (const NextStep& step : kNextSteps) {
    if (client::contains(error, step.error)) return std::string{step.advice} + '\n';
  }
  return {};
}

}  // namespace quorate::ctl::v3
