// No setting is silently ignored. Each either has a test of its effect (effects.txt), or is listed
// among the settings without effect and causes a warning.
#include <fstream>
#include <map>
#include <set>
#include <sstream>

#include <doctest/doctest.h>

#include "server/config/flags/derive.h"
#include "server/config/flags/environment.h"
#include "server/config/flags/no_effect.h"
#include "tests/unit/config/try_load.h"

using namespace quorate;
using namespace quorate::config;

namespace {

using Names = std::set<std::string>;

// Empty if there is no such file.
std::string project_file(const std::string& path) {
  std::ostringstream text;
  text << std::ifstream{std::string{PROJECT_ROOT} + '/' + path}.rdbuf();
  return text.str();
}

Names words_in(std::string_view text) {
  Names words;
  std::istringstream in{std::string{text}};
  for (std::string word; in >> word;) words.insert(word);
  return words;
}

// Maps every setting to the spellings that a test may use for it. A feature gate's old flag counts
// as a spelling of the gate.
std::map<std::string, Names> all_spellings() {
  Config config;
  const FlagSet flags{config};
  std::map<std::string, Names> all;
  for (const FeatureInfo& info : all_features()) all[std::string{info.name}].emplace(info.name);
  for (const ServerFlag& flag : flags.table()) {
    if (const auto* gate = std::get_if<Gate>(&flag.target)) {
      all[std::string{feature_name(gate->feature)}].insert("--" + flag.name);
    } else if (flag.name == kOnlyInFile) {
      all[flag.file_key].insert(flag.file_key.substr(flag.file_key.rfind('/') + 1));
    } else {
      all[flag.name].insert("--" + flag.name);
      if (!flag.old_name.empty()) all[flag.name].insert("--" + flag.old_name);
    }
  }
  return all;
}

Names listed_without_effect() {
  Names all;
  for (const NoEffect& row : settings_without_effect()) all.merge(words_in(row.settings));
  return all;
}

struct EffectTest {
  std::string file;
  std::string name;  // empty: the whole file is the test
  Names settings;
};

std::vector<EffectTest> effect_tests() {
  std::vector<EffectTest> tests;
  std::istringstream lines{project_file("tests/unit/config/effects.txt")};
  for (std::string line; std::getline(lines, line);) {
    if (line.empty() || line[0] == '#') continue;
    if (line[0] == ' ') {
      REQUIRE(!tests.empty());
      tests.back().settings.merge(words_in(line));
      continue;
    }
    const auto colon = line.find(": ");
    tests.push_back(
        {line.substr(0, colon), colon == std::string::npos ? "" : line.substr(colon + 2), {}});
  }
  return tests;
}

// Returns the source text from the test's name up to the next doctest case or Python test. Empty if
// the test does not exist.
std::string source_of(const EffectTest& test) {
  const std::string text = project_file("tests/" + test.file);
  if (test.name.empty()) return text;
  const bool is_python = test.file.ends_with(".py");
  const auto begin =
      text.find(is_python ? "def " + test.name + '(' : "TEST_CASE(\"" + test.name + '"');
  if (begin == std::string::npos) return {};
  return text.substr(begin, text.find(is_python ? "def test_" : "TEST_CASE(", begin + 1) - begin);
}

bool has_spelling(const std::string& source, const Names& spellings) {
  for (const std::string& each : spellings) {
    for (const char* after : {"=", "\"", ":"}) {
      if (source.find(each + after) != std::string::npos) return true;
    }
  }
  return false;
}

}  // namespace

TEST_CASE("every setting has a test of its effect or stands in the table, and never both") {
  Names tested;
  for (EffectTest& test : effect_tests()) tested.merge(test.settings);
  for (const auto& [setting, spellings] : all_spellings()) {
    CHECK_MESSAGE(
        tested.contains(setting) != is_without_effect(setting), setting,
        " belongs in either tests/unit/config/effects.txt or server/config/no_effect_table.h");
  }
}

TEST_CASE("every named test exists and gives its settings") {
  const auto spellings = all_spellings();
  for (const EffectTest& test : effect_tests()) {
    const std::string source = source_of(test);
    CHECK_MESSAGE(!source.empty(), "there is no test ", test.file, ": ", test.name);
    for (const std::string& setting : test.settings) {
      REQUIRE_MESSAGE(spellings.contains(setting), setting, " is no setting");
      CHECK_MESSAGE(has_spelling(source, spellings.at(setting)), test.file, ": ", test.name,
                    " does not use ", setting);
    }
  }
}

TEST_CASE("a flag without effect gets a warning under each name, and as a variable") {
  Config config;
  set_default_urls(config);
  const FlagSet flags{config};
  for (const auto& [name, flag] : flags.names()) {
    const auto* gate = std::get_if<Gate>(&flag->target);
    const std::string setting{gate != nullptr ? feature_name(gate->feature) : flag->name};
    if (!is_without_effect(setting)) continue;
    std::string value = text_of(flag->target);
    if (value.empty()) value = name == "proxy" ? "off" : "true";
    const std::string warning = R"("setting has no effect","setting":")" + setting + '"';
    CHECK_MESSAGE(warns(try_load({"--" + name + '=' + value}), warning), name);
    if (name.find('.') != std::string::npos) continue;
    CHECK_MESSAGE(warns(try_load({}, {variable_name(name) + '=' + value}), warning), name);
  }
}

TEST_CASE("a gate without effect gets a warning, and a plain start gets none") {
  CHECK(warns(try_load({"--feature-gates=PriorityRequest=true"}), "PriorityRequest"));
  CHECK(warns(try_load({"--feature-gates=CompactHashCheck=false"}), "CompactHashCheck=false"));
  CHECK_FALSE(warns(try_load({"--feature-gates=CompactHashCheck=true"}), "has no effect"));
  CHECK_FALSE(warns(try_load({}), "has no effect"));
}

TEST_CASE("a setting that needs another one gets a warning without it") {
  for (const char* flag : {"trusted-ca-file", "client-cert-file", "client-key-file", "backup-keep",
                           "log-rotation-config-json", "audit-log-reads"}) {
    CHECK_MESSAGE(warns(try_load({std::string{"--"} + flag + "=1"}),
                        std::string{flag} + R"(","reason":"It needs )"),
                  flag);
  }
}

TEST_CASE("the client TLS files get no warning where a join or a repair uses them") {
  const std::string join = "--join=https://10.0.0.1:2379";
  const std::string cert = "--client-cert-file=a.crt";
  const std::string key = "--client-key-file=a.key";
  CHECK_FALSE(warns(try_load({join, cert, key, "--trusted-ca-file=ca.crt"}), "has no effect"));
  CHECK_FALSE(warns(try_load({"--auto-repair", cert, key}), "has no effect"));
  CHECK(warns(try_load({join, cert, key, "--join-cert=b.crt", "--join-key=b.key"}),
              "--join-cert overrides it."));
}

TEST_CASE("a suspicious path of the client TLS files does not stop a new member") {
  for (const std::string value : {"$CERTS/a.pem", "--name=a"}) {
    const Tried tried = try_load({"--client-cert-file=" + value, "--client-key-file=" + value}, {},
                                 DataState::none);
    CHECK_MESSAGE(tried.config.has_value(), value);
    CHECK(warns(tried, "may not mean what was intended"));
  }
}

TEST_CASE("the table of settings without effect has only settings") {
  const auto spellings = all_spellings();
  for (const std::string& setting : listed_without_effect()) {
    CHECK_MESSAGE(spellings.contains(setting.substr(0, setting.find('='))), setting);
  }
}
