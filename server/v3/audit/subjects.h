// Says for each method what its audit line is called, and which fields of the request it shows.
// A field that is not listed never reaches the log.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "server/audit/fields.h"
#include "server/v3/rpc/method.h"

namespace quorate::v3 {

enum class AuditKind : std::uint8_t {
  none,    // a health check
  read,    // has a line if it is refused, or if the log has reads
  event,   // changes nothing, and always has a line
  change,  // always has a line, or a line for each key that it has changed
  wait,    // puts a key, and has one more line when the wait ends
};

struct ShownField {
  enum class Type : std::uint8_t { text, urls, number, flag, lease, member, choice };
  std::string_view name;
  Type type;
  std::uint32_t number;
  std::uint32_t inside = 0;                 // the number of the message that holds the field
  std::vector<std::string_view> choices{};  // by value
};

struct AuditRule {
  std::string operation;
  AuditKind kind;
  std::vector<ShownField> fields{};
};

// A method that the table lacks counts as a change, so a new method cannot go unnoticed.
[[nodiscard]] AuditRule audit_rule_of(const Method& method);

struct Subject {
  AuditKind kind;
  audit::Fields fields{};
  // These two point into the request.
  std::string_view login_name{};
  std::string_view target_user{};
};
[[nodiscard]] Subject subject_of(const AuditRule& rule, std::string_view request);

}  // namespace quorate::v3
