#include "common/kube/schema.h"

#include <algorithm>
#include <array>
#include <string>

namespace quorate::kube::schema {
namespace {

struct Kind {
  std::uint32_t name_offset;  // of "apps/v1 Deployment"
  std::uint8_t name_size;
  MessageId message;
};

// Defines kVersion, kNames, kFields, kFirstFields (for each message, and the end) and kKinds
// (sorted).
#include "common/kube/schema_table.h"

std::string_view name_of(const Kind& kind) {
  return {&kNames[kind.name_offset], kind.name_size};
}

}  // namespace

std::string_view Field::name() const {
  return {&kNames[name_offset], name_size};
}

std::span<const Field> fields_of(MessageId message) {
  return {kFields.data() + kFirstFields[message], kFields.data() + kFirstFields[message + 1]};
}

std::optional<MessageId> find_kind(std::string_view api_version, std::string_view kind) {
  const std::string name = std::string{api_version}.append(" ").append(kind);
  const auto* found = std::ranges::lower_bound(kKinds, std::string_view{name}, {}, name_of);
  if (found == kKinds.end() || name_of(*found) != name) return {};
  return found->message;
}

std::string_view version() {
  return kVersion;
}

bool has_kinds() {
  return !kKinds.empty();
}

}  // namespace quorate::kube::schema
