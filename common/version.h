// The versions that this program reports.
#pragma once

#include <string>
#include <string_view>

namespace quorate {

// The newest etcd release whose interfaces we serve completely.
inline constexpr std::string_view kApiVersion = "3.7.5";
// Members older than this cannot take part. A new cluster has this version until its leader has
// heard from all members.
inline constexpr std::string_view kMinClusterVersion = "3.0.0";

// The action of a DowngradeRequest that raises the cluster version to that of kApiVersion. Only
// Quorate knows it; `quoratectl migrate finish` sends it.
inline constexpr int kRaiseVersionAction = 1000;

// "3.5.30" gives 5, and so does "3.5". Any text that does not begin with "3." gives 0.
[[nodiscard]] int minor_of(std::string_view version);
// Clusters agree on minor versions only: "3.5.30" gives "3.5.0".
[[nodiscard]] std::string cluster_version_of(std::string_view version);
// False while the cluster has no version, or only kMinClusterVersion.
[[nodiscard]] inline bool is_decided(std::string_view cluster_version) {
  return minor_of(cluster_version) > 0;
}
// The etcd release that a member reports in a cluster of this version: "3.5.0" gives "3.5.30".
// Clients look at it to learn which calls they may make.
[[nodiscard]] std::string_view spoken_version(std::string_view cluster_version);

// Reported in the places where etcd reports its Go version and its commit.
inline constexpr std::string_view kGoVersion = "none (C++20)";
inline constexpr std::string_view kGitSha = "none";
#if defined(__aarch64__)
inline constexpr std::string_view kPlatform = "linux/arm64";
#else
inline constexpr std::string_view kPlatform = "linux/amd64";
#endif

// Quorate's own release and commit, such as "0.3.0+ec4945e". Sources without git give only the
// release. It is independent of kApiVersion.
[[nodiscard]] std::string_view project_version();

}  // namespace quorate
