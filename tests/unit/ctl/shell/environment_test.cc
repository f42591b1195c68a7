#include "ctl/shell/environment.h"

#include <sstream>

#include <doctest/doctest.h>

#include "ctl/v3/global_flags.h"

using namespace quorate::ctl;
using namespace quorate::ctl::v3;

namespace {

struct Fixture {
  GlobalFlags flags;
  FlagSet set;
  std::ostringstream err;

  Fixture() { flags.declare(set); }
  Outcome<> apply(const std::vector<std::string>& variables) {
    return apply_environment(set.all(), variables, {"ETCDCTL_API"}, err);
  }
  bool says(const char* text) const { return err.str().find(text) != std::string::npos; }
};

}  // namespace

TEST_CASE("a flag's variable is its name in capitals") {
  CHECK(variable_name("endpoints") == "ETCDCTL_ENDPOINTS");
  CHECK(variable_name("insecure-skip-tls-verify") == "ETCDCTL_INSECURE_SKIP_TLS_VERIFY");
}

TEST_CASE("variables set flags that were not given") {
  Fixture fixture;
  REQUIRE(fixture
              .apply({"PATH=/bin", "ETCDCTL_ENDPOINTS=a:1,b:1", "ETCDCTL_HEX=true",
                      "ETCDCTL_DIAL_TIMEOUT=7s", "ETCDCTL_USER=a=b", "ETCDCTL_API=3"})
              .has_value());
  CHECK(fixture.flags.endpoints == std::vector<std::string>{"a:1", "b:1"});
  CHECK(fixture.flags.output.hex);
  CHECK(fixture.flags.dial_timeout == std::chrono::seconds{7});
  CHECK(fixture.flags.user == "a=b");
  CHECK(fixture.err.str().empty());
}

TEST_CASE("an empty variable counts as none") {
  Fixture fixture;
  REQUIRE(fixture.apply({"ETCDCTL_WRITE_OUT=", "ETCDCTL_HEX"}).has_value());
  CHECK(fixture.flags.output.write_out == "simple");
  CHECK(fixture.err.str().empty());
}

TEST_CASE("values from a file with Windows' line ends are read without them") {
  Fixture fixture;
  REQUIRE(fixture.apply({"ETCDCTL_ENDPOINTS=a:1\r", "ETCDCTL_HEX=true\r", "ETCDCTL_USER=\r"})
              .has_value());
  CHECK(fixture.flags.endpoints == std::vector<std::string>{"a:1"});
  CHECK(fixture.flags.output.hex);
  CHECK(fixture.flags.user.empty());
  CHECK(fixture.err.str().empty());
}

TEST_CASE("a flag and its variable at once are a failure, even when they agree") {
  for (const char* variable : {"ETCDCTL_HEX=true", "ETCDCTL_HEX=false", "ETCDCTL_HEX="}) {
    Fixture fixture;
    REQUIRE(fixture.set.parse({"--hex"}).has_value());
    const auto done = fixture.apply({variable});
    REQUIRE(done.has_error());
    CHECK(done.error().status == 1);
    CHECK(done.error().text.empty());
    CHECK(fixture.says("\"level\":\"fatal\""));
    CHECK(fixture.says("\"msg\":\"ETCDCTL_HEX conflicts with --hex; unset the variable"));
    CHECK(fixture.says("\"environment-variable\":\"ETCDCTL_HEX\""));
  }
}

TEST_CASE("an unknown variable is reported, and so is a value that cannot be read") {
  Fixture fixture;
  REQUIRE(fixture.apply({"ETCDCTL_FOO=json", "ETCDCTL_HEX=banana"}).has_value());
  CHECK(!fixture.flags.output.hex);
  CHECK(
      fixture.says("\"msg\":\"unrecognized environment variable\","
                   "\"environment-variable\":\"ETCDCTL_FOO=json\"}"));
  CHECK(fixture.says("\"environment-variable\":\"ETCDCTL_HEX=banana\""));
}

TEST_CASE("a secret key of age in a variable is masked") {
  Fixture fixture;
  const std::string key = "AGE-SECRET-KEY-1MADEUP";
  REQUIRE(fixture.apply({"ETCDCTL_FOO=" + key, "ETCDCTL_HEX=" + key}).has_value());
  CHECK(fixture.says("ETCDCTL_FOO=***"));
  CHECK(fixture.says("ETCDCTL_HEX=***"));
  CHECK(!fixture.says("MADEUP"));
}

TEST_CASE("a preset default yields to the flag and to the flag's variable") {
  Fixture fixture;
  REQUIRE(fixture.set.parse({"--endpoints=flag:1"}).has_value());
  REQUIRE(fixture
              .apply({"QUORATECTL_DEFAULT_ENDPOINTS=preset:1", "QUORATECTL_DEFAULT_USER=preset",
                      "ETCDCTL_USER=own", "QUORATECTL_DEFAULT_DIAL_TIMEOUT=7s"})
              .has_value());
  CHECK(fixture.flags.endpoints == std::vector<std::string>{"flag:1"});
  CHECK(fixture.flags.user == "own");
  CHECK(fixture.flags.dial_timeout == std::chrono::seconds{7});
  CHECK(fixture.err.str().empty());
}
