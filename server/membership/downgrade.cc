#include "server/membership/downgrade.h"

#include <algorithm>
#include <cstdint>
#include <limits>
#include <optional>

#include "common/etcd_error.h"
#include "common/json/reader.h"
#include "common/json/writer.h"
#include "common/text/version_number.h"

namespace quorate::membership {
namespace {

struct Minor {
  std::int64_t major = 0;
  std::int64_t minor = 0;
  [[nodiscard]] std::string text() const {
    return std::to_string(major) + "." + std::to_string(minor) + ".0";
  }
};

std::optional<Minor> parse_minor(std::string_view text) {
  constexpr std::uint64_t kPartMax = std::numeric_limits<std::int64_t>::max();
  const auto version = parse_version_number<std::uint64_t>(text);
  if (!version) return {};
  if (std::max({version->major, version->minor, version->patch.value_or(0)}) > kPartMax) return {};
  return Minor{static_cast<std::int64_t>(version->major),
               static_cast<std::int64_t>(version->minor)};
}

}  // namespace

std::string to_json(const Downgrade& downgrade) {
  json::Object out;
  return out.add("target-version", downgrade.target).add("enabled", downgrade.is_enabled).text();
}

Result<Downgrade> parse_downgrade(std::string_view json) {
  const auto parsed = json::Value::parse(json);
  if (!parsed.is_object())
    return Error{Code::data_loss, "failed to parse the stored downgrade state"};
  return Downgrade{parsed["enabled"].get<bool>(), parsed["target-version"].text()};
}

Result<std::string> downgrade_target(std::string_view version) {
  const auto parsed = parse_minor(version);
  if (parsed) return parsed->text();
  return etcd_error::kBadVersionFormat();
}

std::string allowed_downgrade(std::string_view cluster_version) {
  auto version = parse_minor(cluster_version).value_or(Minor{});
  --version.minor;
  return version.text();
}

}  // namespace quorate::membership
