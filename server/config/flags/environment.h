// ETCD_* environment variables: each flag has one, in upper case and with underscores for dashes.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/log/log.h"
#include "server/config/flags/flag_set.h"

namespace quorate::config {

// "data-dir" is ETCD_DATA_DIR.
[[nodiscard]] std::string variable_name(std::string_view flag);
// The value of `variable` in "NAME=value" texts; empty if there is none.
[[nodiscard]] std::string value_of(const std::vector<std::string>& environment,
                                   std::string_view variable);

// The container image's preset data directory. Empty outside the image.
[[nodiscard]] std::string image_data_dir(const std::vector<std::string>& environment);

// The image sets ETCD_DATA_DIR for the scripts of images that are built on it, and repeats the
// value in QUORATE_IMAGE_DATA_DIR. That value is not a setting, so it must not conflict with a
// flag.
void drop_image_variable(std::vector<std::string>& environment);

// Sets flags from the environment, and logs the variables that it used and those it does not know.
// An empty value counts as unset. Throws ConfigError for a bad value, and if both a flag and its
// variable are given: neither takes precedence. Container images and systemd units therefore use
// QUORATE_DEFAULT_*, which apply only if neither the flag nor its variable is set.
void apply_environment(FlagSet& flags, const std::vector<std::string>& environment, const Log& log);

}  // namespace quorate::config
