#include "tests/unit/raft/conf_change_text.h"

#include <array>
#include <charconv>
#include <utility>

#include "common/ensure.h"
#include "server/raft/describe.h"

namespace quorate::raft::testing {
namespace {

constexpr std::array<std::pair<std::string_view, ConfChangeType>, 4> kVerbs{{
    {"add ", ConfChangeType::add_voter},
    {"learner ", ConfChangeType::add_learner},
    {"remove ", ConfChangeType::remove},
    {"update ", ConfChangeType::update},
}};

bool take(std::string_view& text, std::string_view prefix) {
  if (!text.starts_with(prefix)) return false;
  text.remove_prefix(prefix.size());
  return true;
}

}  // namespace

std::string to_text(const ConfChange& change) {
  for (const auto& [verb, type] : kVerbs) {
    if (change.type == type) return std::string{verb} + raft::to_text(change.member);
  }
  ensure_failed("a type of kVerbs", __FILE__, __LINE__);
}

ConfChange conf_change_from(std::string_view text) {
  for (const auto& [verb, type] : kVerbs) {
    if (take(text, verb)) return {type, member_from(text)};
  }
  ensure_failed("a verb of kVerbs", __FILE__, __LINE__);
}

Proposal proposal_of(const ConfChange& change) {
  return {EntryType::conf_change, SharedBytes{to_text(change)}};
}

MemberId member_from(std::string_view text) {
  ENSURE(take(text, "n"));
  std::uint64_t value = 0;
  const auto [end, error] = std::from_chars(text.begin(), text.end(), value, 16);
  ENSURE(error == std::errc{});
  ENSURE(end == text.end());
  return MemberId{value};
}

}  // namespace quorate::raft::testing
