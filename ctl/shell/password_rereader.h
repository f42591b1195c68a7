// Lets a running command follow the rotation of its --password-file.
#pragma once

#include <filesystem>
#include <functional>
#include <memory>
#include <string>
#include <utility>

#include "ctl/shell/secrets.h"

namespace quorate::ctl {

// The function returns the file's password, or the last good one while the file is missing or
// invalid. Its copies share that password. It is empty for a pipe, which can be read only once.
[[nodiscard]] inline std::function<std::string()> password_rereader(const std::string& path,
                                                                    const std::string& password) {
  std::error_code unknown;
  if (!std::filesystem::is_regular_file(path, unknown)) return {};
  return [path, last = std::make_shared<std::string>(password)] {
    if (auto newest = read_password_file(path)) *last = std::move(*newest);
    return *last;
  };
}

}  // namespace quorate::ctl
