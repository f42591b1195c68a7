// The file of `status --report`: the facts for a request for help, but no key, value or secret.
#pragma once

#include <string>

#include "common/findings/diagnosis.h"
#include "ctl/overview/gather.h"

namespace quorate::ctl::overview {

// Requires: `all` was gathered with Detail::report.
[[nodiscard]] std::string report_text(const Gathered& all, const findings::Diagnosis& diagnosis);

}  // namespace quorate::ctl::overview
