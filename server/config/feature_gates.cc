#include "server/config/feature_gates.h"

#include <fmt/format.h>

#include "common/text/comma_list.h"
#include "common/text/go_text.h"

namespace quorate::config {

const std::array<FeatureInfo, kFeatureCount>& all_features() {
  static constexpr std::array<FeatureInfo, kFeatureCount> kFeatures{{
      {Feature::compact_hash_check, "CompactHashCheck", Stage::alpha},
      {Feature::fast_lease_keep_alive, "FastLeaseKeepAlive", Stage::beta},
      {Feature::initial_corrupt_check, "InitialCorruptCheck", Stage::beta},
      {Feature::lease_checkpoint, "LeaseCheckpoint", Stage::alpha},
      {Feature::lease_checkpoint_persist, "LeaseCheckpointPersist", Stage::alpha},
      {Feature::priority_request, "PriorityRequest", Stage::alpha},
      {Feature::set_member_local_addr, "SetMemberLocalAddr", Stage::alpha},
      {Feature::stop_grpc_service_on_defrag, "StopGRPCServiceOnDefrag", Stage::alpha},
      {Feature::txn_mode_write_with_shared_buffer, "TxnModeWriteWithSharedBuffer", Stage::beta},
  }};
  return kFeatures;
}

std::string_view feature_name(Feature feature) {
  for (const FeatureInfo& info : all_features()) {
    if (info.feature == feature) return info.name;
  }
  return "";
}

std::string_view stage_name(Stage stage) {
  return stage == Stage::alpha ? "ALPHA" : "BETA";
}

FeatureGates::FeatureGates() {
  for (const FeatureInfo& info : all_features()) {
    gates_[static_cast<std::size_t>(info.feature)].is_on = info.stage == Stage::beta;
  }
}

void FeatureGates::set(Feature feature, bool is_on) {
  gates_[static_cast<std::size_t>(feature)] = {is_on, true};
}

std::string FeatureGates::text() const {
  std::string text;
  for (const FeatureInfo& info : all_features()) {
    if (!gate(info.feature).is_named) continue;
    if (!text.empty()) text += ',';
    text.append(info.name).append(enabled(info.feature) ? "=true" : "=false");
  }
  return text;
}

Status FeatureGates::set_one(std::string_view name, bool is_on) {
  if (name == "AllAlpha" || name == "AllBeta") {
    const Stage stage = name == "AllAlpha" ? Stage::alpha : Stage::beta;
    for (const FeatureInfo& info : all_features()) {
      Gate& gate = gates_[static_cast<std::size_t>(info.feature)];
      if (info.stage == stage && !gate.is_named) gate.is_on = is_on;
    }
    return {};
  }
  for (const FeatureInfo& info : all_features()) {
    if (info.name != name) continue;
    set(info.feature, is_on);
    return {};
  }
  return Error{Code::invalid_argument,
               fmt::format("there is no feature {}; --help lists them", name)};
}

Status FeatureGates::set(std::string_view list) {
  FeatureGates changed = *this;
  for (const std::string& item : split_commas(list)) {
    if (item.empty()) continue;
    const auto equals = item.find('=');
    const std::string name{trimmed(item.substr(0, equals))};
    const std::string value{trimmed(equals == std::string::npos ? "" : item.substr(equals + 1))};
    const auto is_on = parse_go_bool(value);
    if (!is_on) {
      return Error{Code::invalid_argument, fmt::format("write {0}=true or {0}=false", name)};
    }
    if (const Status done = changed.set_one(name, *is_on); !done) return done.error();
  }
  *this = changed;
  return {};
}

}  // namespace quorate::config
