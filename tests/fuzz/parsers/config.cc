// The configuration file is applied, or refused with a reason. No other exception escapes.
// That is slow, so the first byte may also select only the YAML reader, or the parsers of URLs.
#include <array>

#include "common/text/text_encoding.h"
#include "server/config/config_error.h"
#include "server/config/flags/file.h"
#include "server/config/flags/yaml_document.h"
#include "server/membership/initial_cluster.h"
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

void check_config_file(std::string_view input) try {
  const MemoryFile file{input};
  for (const auto& ignored : config::apply_file(flags_with_defaults(), file.path())) {
    ENSURE(!ignored.reason.empty());
  }
} catch (const config::ConfigError& error) {
  ENSURE(error.exit_code != config::kExitOk);
  ENSURE(*error.what() != '\0');
}

void check_config_yaml(std::string_view input) {
  const auto text = decode_text(input);
  if (!text) return;
  const auto document = config::parse_yaml(*text);
  ENSURE(document || document.error().message.starts_with("line "));
  if (document) (void)document->root().flattened();
}

// Members store a URL as its text, and parse that again.
void check_config_urls(std::string_view input) {
  if (const auto url = Url::parse(input)) ENSURE(Url::parse(url->text()).value() == *url);
  (void)membership::parse_initial_cluster(input);
}

void check_config(std::string_view input) {
  constexpr std::array kChecks{check_config_file, check_config_yaml, check_config_urls};
  const auto check = kChecks[take_byte(input) % kChecks.size()];
  check(input);
}

}  // namespace

Target config_target() {
  const std::vector<std::string> documents{
      R"({"name": "a", "log-outputs": ["stderr"], "quota-backend-bytes": 8e9, "debug": null})",
      "client-transport-security: &tls\n  auto-tls: yes\npeer-transport-security:\n  <<: *tls\n",
      "%YAML 1.1\n---\nname: |\n  a\nsnapshot-count: !!int '0x10' # remark\n---\nname: b\n",
      "\xef\xbb\xbf  Name: a\r\n  cors:\r\n  - '*'\r\ndata-dir: \"C:\\data\"\r\n",
      "x: &x [*x, {y: z}]\nname: a\n  data-dir=b\n",
      std::string{"\xff\xfex\0:\0 \0y\0", 10}};
  std::vector<std::string> files = documents;
  for (const config::ServerFlag& flag : flags_with_defaults().table()) {
    if (flag.file_key == config::kNotInFile) continue;
    std::string key = flag.file_key.empty() ? flag.name : flag.file_key;
    if (const auto slash = key.find('/'); slash != std::string::npos)
      key.replace(slash, 1, ":\n  ");
    files.push_back(key + ": " + config::text_of(flag.target) + '\n');
  }
  const std::vector<std::string> urls{"HTTPS://a:b@[fe80::1%25e]:2380?c#d", "unix:///run/a%20b",
                                      "a=http://a:1,b=unixs://b:2,a=http://c:3"};
  return {check_config, with_selectors({files, documents, urls})};
}

}  // namespace quorate::fuzz
