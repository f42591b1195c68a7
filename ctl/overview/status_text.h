// The screen of `status`. Pure.
#pragma once

#include <string>

#include "ctl/overview/screen.h"
#include "ctl/overview/verdict.h"

namespace quorate::ctl::overview {

[[nodiscard]] std::string status_text(const ClusterState& state, const Verdict& verdict,
                                      const Style& style);

}  // namespace quorate::ctl::overview
