// The configuration file is applied, or refused with a reason. No other exception escapes.
#include "server/config/config_error.h"
#include "server/config/flags/file.h"
#include "tests/fuzz/parsers/memory_file.h"
#include "tests/fuzz/targets.h"

namespace quorate::fuzz {
namespace {

// Declaring the flags takes far longer than reading a file, so all inputs share them.
config::FlagSet& flags_with_defaults() {
  static config::Config values;
  static config::FlagSet flags{values};
  values = config::Config{};
  return flags;
}

void check_config(std::string_view input) try {
  const MemoryFile file{input};
  for (const auto& ignored : config::apply_file(flags_with_defaults(), file.path())) {
    ENSURE(!ignored.reason.empty());
  }
} catch (const config::ConfigError& error) {
  ENSURE(error.exit_code != config::kExitOk);
  ENSURE(*error.what() != '\0');
}

}  // namespace

Target config_target() {
  std::vector<std::string> seeds{
      R"({"name": "a", "log-outputs": ["stderr"], "quota-backend-bytes": 8e9, "debug": null})",
      "client-transport-security: &tls\n  auto-tls: yes\npeer-transport-security:\n  <<: *tls\n",
      "%YAML 1.1\n---\nname: |\n  a\nsnapshot-count: !!int '0x10' # remark\n---\nname: b\n",
      "\xef\xbb\xbf  Name: a\r\n  cors:\r\n  - '*'\r\ndata-dir: \"C:\\data\"\r\n",
      "x: &x [*x, {y: z}]\nname: a\n  data-dir=b\n",
      std::string{"\xff\xfex\0:\0 \0y\0", 10}};
  for (const config::ServerFlag& flag : flags_with_defaults().table()) {
    if (flag.file_key == config::kNotInFile) continue;
    std::string key = flag.file_key.empty() ? flag.name : flag.file_key;
    if (const auto slash = key.find('/'); slash != std::string::npos)
      key.replace(slash, 1, ":\n  ");
    seeds.push_back(key + ": " + config::text_of(flag.target) + '\n');
  }
  return {check_config, seeds};
}

}  // namespace quorate::fuzz
