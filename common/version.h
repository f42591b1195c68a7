// The versions that this program reports.
#pragma once

#include <string_view>

namespace quorate {

// The etcd release whose interfaces we serve completely. Clients and members ask for this version
// to learn which calls they may make.
inline constexpr std::string_view kApiVersion = "3.5.30";
// Members older than this cannot take part.
inline constexpr std::string_view kMinClusterVersion = "3.0.0";

// Reported in the places where etcd reports its Go version and its commit.
inline constexpr std::string_view kGoVersion = "none (C++20)";
inline constexpr std::string_view kGitSha = "none";
#if defined(__aarch64__)
inline constexpr std::string_view kPlatform = "linux/arm64";
#else
inline constexpr std::string_view kPlatform = "linux/amd64";
#endif

// Quorate's own version, such as "0.1.0". It is independent of kApiVersion.
[[nodiscard]] std::string_view project_version();

}  // namespace quorate
