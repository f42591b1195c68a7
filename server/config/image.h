// Chooses the data directory in the container image. A service that has changed only its `image:`
// line still has its volume where etcd's or Bitnami's image kept the data.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <string>
#include <vector>

#include "common/log/log.h"
#include "server/config/cluster_config.h"

namespace quorate::config {

// What is at the path of a possible data directory. The path need not exist.
struct DirFacts {
  enum class Store : std::uint8_t { none, unknown, present };  // unknown: this user may not look
  enum class Access : std::uint8_t { writable, denied, read_only };

  Store store = Store::none;
  std::filesystem::path mount_point = "/";  // the nearest one at or above the path
  // The deepest directory on the way to member/ that this user can see, with its access and owner.
  std::filesystem::path nearest;
  Access access = Access::writable;
  std::string owner;  // "UID:GID"
};

struct Container {
  std::string user;  // "UID:GID"
  std::filesystem::path working_dir = "/";
  std::function<DirFacts(const std::filesystem::path&)> look_at = [](const auto&) {
    return DirFacts{};
  };
  // Searches the writable volumes for data directories.
  enum class Stores : std::uint8_t { of_etcd, all };
  std::function<std::vector<std::string>(Stores)> find_stores = [](Stores) {
    return std::vector<std::string>{};
  };
};

// What the environment says about this start.
struct ImageStart {
  std::string preset;  // of ETCD_DATA_DIR
  bool is_compat = false;
  // A start script's ${ETCD_DATA_DIR:-/its/default} gives the preset. A flag or a file that names
  // the preset then proves no intent.
  bool may_expand_preset = false;
};

// Returns the data directory to use. Only the image's preset and a relative path can change, and
// only while they hold no store. Throws ConfigError if the choice is ambiguous or not writable,
// or if the preset would put a new store in place of one in a volume.
[[nodiscard]] std::string choose_data_dir(const MemberConfig& member, const Container& container,
                                          const ImageStart& start, const Log& log);

}  // namespace quorate::config
