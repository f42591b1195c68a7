// Decides whether a corrupt member may give up its data. Pure: no clock, socket or file.
//
// The member asks only after it has stopped. So of two corrupt members of three, the one that stops
// last finds no majority, and keeps its files.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/id.h"
#include "server/bootstrap/decision/report.h"

namespace quorate::repair {

// A disk that fails again and again must not fill up with kept files.
inline constexpr std::size_t kKeptMax = 3;

// What the corrupt member knows of itself.
struct Facts {
  std::string name{};
  std::vector<std::string> peer_urls{};   // sorted
  std::optional<ClusterId> cluster{};     // nothing: no file tells it any more
  std::optional<MemberId> member{};       // likewise
  std::vector<std::string> other_urls{};  // the peer URLs of the others, by the files
  bool is_running = false;                // it only asks whether it may stop
  bool is_alone = false;                  // the backend and the WAL list no other member
  bool has_mixed_files = false;           // the WAL and the backend name different clusters
  bool is_restored = false;               // from a snapshot, and it has not served since
  bool is_forced = false;                 // --force-new-cluster
  bool is_to_vote = false;                // if it is a learner, then only on its way to a voter
  bool is_read_replica = false;           // --read-replica
  bool has_space = true;                  // for a copy beside the kept files
  std::size_t kept = 0;                   // the earlier repairs whose files are still there
  std::size_t learners_max = SIZE_MAX;    // --max-learners
};

struct Assessment {
  enum class Kind : std::uint8_t { repair, wait, refuse };
  Kind kind = Kind::refuse;
  std::string reason{};  // for `wait` and `refuse`: a message with the next step
  // For `repair`:
  ClusterId cluster{};
  MemberId member{};                       // the identity to give up
  std::vector<std::string> peer_urls{};    // of all others
  std::vector<std::string> client_urls{};  // of the voters that serve
};

// The reason to refuse whatever the others say, if there is one.
[[nodiscard]] std::optional<std::string> obstacle(const Facts& facts);

[[nodiscard]] Assessment decide(const Facts& facts, const std::vector<bootstrap::Running>& others);

// The leader of that cluster with the highest term; null if none has responded.
[[nodiscard]] const bootstrap::Running* leader_in(ClusterId cluster,
                                                  const std::vector<bootstrap::Running>& others);

}  // namespace quorate::repair
