// Collects the settings that the server does not read, but whose names ask for a login, for
// certificates or for backups. ignored_protection.h decides whether other settings provide the same
// protection. Also collects those that name a data directory.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "server/config/flags/file.h"
#include "server/config/flags/flag_set.h"

namespace quorate::config {

enum class Protection : std::uint8_t {
  login,
  login_or_certificate,
  certificate,
  ca,
  crl,
  allowed_names,
  backup_dir,
  backup_url,
  data_dir,
};

struct UnreadSetting {
  std::string name;  // as it was written; safe for a metric's label
  Protection protection = Protection::login;
  bool is_for_peers = false;
  std::string advice;
  std::string directory{};  // of Protection::data_dir
};

class UnreadSettings {
 public:
  // `flags` has the command line, and also the variables unless it is beside a configuration file.
  void add_command_line(const FlagSet& flags, const std::vector<std::string>& environment);
  void add_beside_file(const FlagSet& flags, const std::vector<std::string>& environment);
  void add_file(const FlagSet& values, const std::vector<IgnoredKey>& ignored);
  // `path` is a configuration file that another image would have used. It need not exist.
  void add_unused_file(const std::string& path);

  [[nodiscard]] const std::vector<UnreadSetting>& all() const { return all_; }

 private:
  void add(std::string_view name, std::string_view value, const std::string& advice);
  void add_words(const std::string& setting, const std::string& value);
  void add_nested(const IgnoredKey& map);

  std::vector<UnreadSetting> all_;
};

// The bare name (spelling.h) without the prefix of a variable.
[[nodiscard]] std::string_view without_program(std::string_view bare);
// `value` is that of a variable, or YAML such as "enabled: false".
[[nodiscard]] bool is_switched_off(std::string_view value);
[[nodiscard]] bool is_known_variable(const FlagSet& flags, const std::string& variable);

}  // namespace quorate::config
