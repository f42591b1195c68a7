// The decision's second step: an ordered table of named rules. The first rule that fits decides.
// docs/reference/details.md has the same rows under the same names.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "server/bootstrap/decision/decision.h"
#include "server/bootstrap/decision/facts.h"

namespace quorate::bootstrap {

struct Scene;

struct Rule {
  std::string_view name;
  bool (*is)(const Me&);                   // what this machine must be
  bool (*finds)(const Me&, const Other&);  // what some other machine must be; null: anything
  Action action;
  std::string (*reason)(const Scene&) = nullptr;
  enum class Cause : bool { passing, mistake } cause = Cause::passing;
};

struct Match {
  const Rule* rule = nullptr;
  const Other* other = nullptr;  // null if the rule needs none
};

[[nodiscard]] std::span<const Rule> all_rules();
// Ensures: some rule fits. Which one does not depend on the order of `others`.
[[nodiscard]] Match first_match(const Me& me, std::span<const Other> others);

}  // namespace quorate::bootstrap
