#include "common/etcd_error.h"

#include <algorithm>
#include <array>

namespace quorate::etcd_error {

bool is_defined(std::string_view text) {
  // clang-format off
  static constexpr std::array kShared{
      kKeyNotProvided, kKeyNotFound, kValueProvided, kLeaseProvided, kTooManyOperations,
      kDuplicateKey, kInvalidSortOption, kCompacted, kFutureRevision, kNoSpace, kLeaseNotFound,
      kLeaseExists, kTtlTooLarge, kMemberExists, kPeerUrlsExist, kBadMemberUrls, kMemberNotFound,
      kNotLearner, kLearnerNotInSync, kTooManyLearners, kNotForLearner, kNotEnoughStarted,
      kRootUserMissing, kRootLacksRole, kUserExists, kUserEmpty, kUserNotFound, kRoleExists,
      kRoleEmpty, kRoleNotFound, kRoleNotGranted, kPermissionNotGiven, kPermissionNotGranted,
      kPermissionDenied, kWrongPassword, kAuthNotEnabled, kOldAuthRevision, kInvalidToken,
      kInvalidAuthManagement, kRequestTooLarge, kTooManyRequests, kTimedOut, kLeaderFailed,
      kLeaderChanged, kNoLeader, kNotLeader, kBadTransferee, kStopped, kUnhealthy, kCorruptCluster,
      kBadVersionFormat, kBadDowngradeTarget, kNoClusterVersion, kDowngradeInProgress,
      kNoDowngrade};
  // clang-format on
  static constexpr auto kOnlyOfEtcd = std::to_array<std::string_view>(
      {"etcdserver: cluster ID mismatch", "etcdserver: not capable",
       "etcdserver: request timed out, possibly due to connection lost",
       "etcdserver: request timed out, waiting for the applied index took too long",
       "etcdserver: watch canceled"});
  return std::ranges::count(kShared, text, &ServerError::whole) > 0 ||
         std::ranges::count(kOnlyOfEtcd, text) > 0;
}

}  // namespace quorate::etcd_error
