#include "server/config/flags/help.h"

#include <algorithm>
#include <sstream>

#include <doctest/doctest.h>

#include "server/config/flags/flag_set.h"
#include "tests/unit/config/try_load.h"

using namespace quorate;
using namespace quorate::config;

// Only Quorate before 0.2 used it. Old command lines may still have it.
constexpr std::string_view kHiddenFlag = "list-cache-bytes";

TEST_CASE("help puts the usage on standard error and every flag on standard output") {
  for (const char* word : {"-h", "--h", "--help", "-help=1"}) {
    const Tried tried = try_load({"--name=a", word, "--nope"});
    REQUIRE(tried.error.has_value());
    CHECK(tried.error->exit_code == 0);
    CHECK(tried.error->err.starts_with("Usage:\n"));
    CHECK(tried.log.empty());
    Config config;
    const FlagSet flags{config};
    for (const auto& [name, flag] : flags.names()) {
      CAPTURE(name);
      const bool is_shown = tried.error->out.find("--" + name) != std::string::npos;
      CHECK(is_shown == (name != kHiddenFlag));
    }
  }
}

TEST_CASE("help shows defaults, examples and features, in lines that fit a terminal") {
  const ConfigError help = *try_load({"--help"}).error;
  CHECK(help.out.find("  --snapshot-count '10000'\n") != std::string::npos);
  CHECK(help.out.find("  --listen-client-urls 'http://localhost:2379'\n") != std::string::npos);
  CHECK(help.out.find("  InitialCorruptCheck=true|false (BETA - default=true)\n") !=
        std::string::npos);
  CHECK(help.out.find("\nExamples:\n") != std::string::npos);
  std::istringstream lines{help.out + help.err};
  for (std::string line; std::getline(lines, line);) {
    if (!line.starts_with("  --")) CHECK_MESSAGE(line.size() <= 100, line);
  }
}

TEST_CASE("the manual page has every flag, and its default") {
  Config config;
  const FlagSet flags{config};
  std::string page = manual_page();
  std::erase(page, '\\');  // "\-\-name"
  for (const auto& [name, flag] : flags.names()) {
    CHECK_MESSAGE(page.find("--" + name) != std::string::npos, name);
  }
  CHECK(page.find("--listen-client-urlsfR (aqhttp://localhost:2379(aq\n") != std::string::npos);
}

TEST_CASE("the version has etcd's four lines and our own") {
  // --version takes effect after the flags are parsed, but before their values are checked.
  const Tried tried = try_load({"--version", "--heartbeat-interval=0"}, {"ETCD_NAME=x"});
  REQUIRE(tried.error.has_value());
  CHECK(tried.error->exit_code == 0);
  CHECK(tried.error->err.empty());
  std::istringstream lines{tried.error->out};
  for (const char* begin : {"etcd Version: 3.", "Git SHA: ", "Go Version: ", "Go OS/Arch: linux/",
                            "Quorate Version: "}) {
    std::string line;
    REQUIRE(std::getline(lines, line));
    CHECK(line.starts_with(begin));
  }
  CHECK(try_load({"--version", "--nope"}).error->exit_code == 2);
  CHECK(try_load({"--version=false"}).config.has_value());
}

TEST_CASE("the program calls itself etcd if it was started by that name") {
  CHECK(program_name("/usr/bin/etcd") == "etcd");
  CHECK(program_name("quorate") == "quorate");
  Config config;
  const FlagSet flags{config};
  const ConfigError help = help_response(flags, "etcd");
  CHECK(help.err.find("  etcd --version\n") != std::string::npos);
  CHECK((help.out + help.err).find("quorate") == std::string::npos);
  const std::string version = version_response("etcd").out;
  CHECK(std::count(version.begin(), version.end(), '\n') == 4);
}
