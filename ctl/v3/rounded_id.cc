#include "ctl/v3/rounded_id.h"

#include <cstdlib>
#include <ostream>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "ctl/shell/text/go_number.h"
#include "ctl/v3/context.h"

namespace quorate::ctl::v3 {
namespace {

// The double that `word` stands for, or 0 if rounding cannot have produced `word`. jq prints the
// shortest digits that give the same double, and other programs print its exact value. The IDs of
// a member's leases are consecutive, so any laxer rule would take an expired lease for a live one.
double rounded_number(const std::string& word) {
  constexpr double kExactMax = 0x1p53;
  const auto as_hex = parse_uint(word, 16);
  const long double typed =
      as_hex ? static_cast<long double>(*as_hex) : std::strtold(word.c_str(), nullptr);
  const auto number = static_cast<double>(typed);
  const long double shortest = std::strtold(fmt::to_string(number).c_str(), nullptr);
  const bool is_rounded = typed == static_cast<long double>(number) || typed == shortest;
  return number > kExactMax && is_rounded ? number : 0;
}

void warn_of_rounding(Context& context, const std::string& word,
                      const std::vector<std::string>& near, const char* exact_format) {
  if (near.empty()) return;
  context.err() << fmt::format(
      "Warning: {} is nearly equal to the ID {}. jq and JavaScript round such large numbers; `{} "
      "--hex` prints IDs as text.\n",
      word, fmt::join(near, " or "), exact_format);
}

}  // namespace

void warn_of_rounded_member(Context& context, const std::string& word,
                            const std::vector<NamedMember>& members) {
  const double number = rounded_number(word);
  std::vector<std::string> near;
  for (const NamedMember& member : members) {
    if (static_cast<double>(member.id) == number) near.push_back(fmt::format("{:x}", member.id));
  }
  warn_of_rounding(context, word, near, "member list -w json");
}

void warn_of_rounded_lease(Context& context, const std::string& word) {
  constexpr std::size_t kNamedMax = 3;
  const double number = rounded_number(word);
  if (number == 0) return;
  const auto list = context.ask(rpc::kLeaseLeases, {});
  if (!list) return;
  std::vector<std::string> near;
  for (const pb::LeaseStatus& lease : list->leases()) {
    if (static_cast<double>(lease.id()) == number)
      near.push_back(fmt::format("{:016x}", lease.id()));
  }
  if (near.size() > kNamedMax) {
    near[kNamedMax] = fmt::format("one of {} more", near.size() - kNamedMax);
    near.resize(kNamedMax + 1);
  }
  warn_of_rounding(context, word, near, "-w fields");  // a lease's ID is a number in all JSON
}

}  // namespace quorate::ctl::v3
