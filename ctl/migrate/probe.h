// The facts about a running cluster that matter for a move from etcd to Quorate.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "ctl/shell/failure.h"

namespace quorate::ctl::v3 {
class Context;
}

namespace quorate::ctl::migrate {

enum class Kind : std::uint8_t {
  unknown,
  etcd,
  quorate,
};

struct HistoryHash {
  std::int64_t compacted = 0;  // only hashes with the same compacted revision can be compared
  std::uint32_t value = 0;
};

struct MemberFacts {
  std::uint64_t id = 0;
  std::string name{};      // its id in hexadecimal until it has started
  std::string endpoint{};  // empty until it has started
  bool is_learner = false;
  std::string error{};  // why it gives no status; then the fields below may be empty
  // The error comes from this command's certificates or login. The member may be healthy.
  bool is_error_ours = false;

  Kind kind = Kind::unknown;
  std::string version{};  // the etcd release that it is, or speaks
  bool is_leader = false;
  std::uint64_t lag = 0;  // entries that the leader has committed, and this member has not applied
  std::optional<HistoryHash> hash{};
  std::vector<std::string> command_line{};

  // A learner refuses logins, so with authentication only its HTTP endpoints respond.
  [[nodiscard]] bool runs() const { return error.empty() || (is_learner && kind != Kind::unknown); }
};

struct Probe {
  std::vector<MemberFacts> members;  // by name
  std::string cluster_version{};     // "3.5.0"; empty if no member has told it
  std::string downgrade_target{};    // empty without a downgrade
  std::vector<std::string> alarms{};
  std::int64_t hashed_revision = 0;
  bool has_authentication = false;  // as far as the calls of the probe have shown
  // The names of two running members, of which the first cannot connect to the second. Only members
  // of Quorate report that, for both directions.
  std::set<std::pair<std::string, std::string>> missing_connections{};
};

// Gets the members from the context's endpoints, and asks each at its own client URL. Fails only if
// it cannot get the members. Blocking.
[[nodiscard]] Outcome<Probe> probe_cluster(v3::Context& context);

}  // namespace quorate::ctl::migrate
