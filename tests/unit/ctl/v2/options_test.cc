#include "ctl/v2/options.h"

#include <doctest/doctest.h>

using namespace quorate::ctl::v2;

namespace {

using Words = std::vector<std::string>;

const Flags kFlags{
    {"sort", FlagSpec::Kind::boolean, {}, {}},    {"quorum, q", FlagSpec::Kind::boolean, {}, {}},
    {"ttl", FlagSpec::Kind::number, {}, {}},      {"timeout", FlagSpec::Kind::duration, {}, {}},
    {"with-value", FlagSpec::Kind::text, {}, {}}, {"roles", FlagSpec::Kind::list, {}, {}}};

struct Declared {
  Declared() { options.declare(command, kFlags); }

  quorate::cli::Command command{{}, quorate::cli::Syntax::flag};
  Options options;
};

Options parse(const Words& words) {
  Declared declared;
  const auto parsed = declared.command.parse(words);
  REQUIRE(parsed.has_value());
  declared.options.words = parsed->positionals;
  return declared.options;
}

std::string error_of(const Words& words) {
  const auto parsed = Declared{}.command.parse(words);
  return parsed ? "" : parsed.error().message;
}

}  // namespace

TEST_CASE("flags have one dash or two, and their values a blank or an equals sign") {
  const Options options = parse({"-sort", "--ttl", "0x10", "-with-value=a=b", "--q", "key", "-x"});
  CHECK(options.boolean("sort"));
  CHECK(options.boolean("quorum"));
  CHECK(options.number("ttl") == 16);
  CHECK(options.text("with-value") == "a=b");
  CHECK(options.words == Words{"key", "-x"});
  CHECK(!parse({"--sort=false"}).boolean("sort"));
  CHECK(parse({}).duration("timeout", std::chrono::seconds{2}) == std::chrono::seconds{2});
}

TEST_CASE("the last value of a flag counts, and a list keeps all values") {
  CHECK(parse({"--ttl=1", "--ttl=2"}).number("ttl") == 2);
  CHECK(parse({"--roles=a,b", "--roles", "c"}).list("roles") == Words{"a,b", "c"});
}

TEST_CASE("a bad flag is refused in Go's words") {
  CHECK(error_of({"-x"}) == "flag provided but not defined: -x");
  CHECK(error_of({"--ttl"}) == "flag needs an argument: -ttl");
  CHECK(error_of({"--ttl=x"}) == "invalid value \"x\" for flag -ttl: parse error");
  CHECK(error_of({"--sort=x"}) == "invalid boolean value \"x\" for -sort: parse error");
  CHECK(error_of({"--quorum", "-q"}) == "Cannot use two forms of the same flag: q quorum");
}

// As etcdctl 3.4 was seen to do it; see tests/system/ctl/compare/v2_keys.case.
TEST_CASE("known flags move to the front, together with their values") {
  const Declared declared;
  CHECK(flags_first(declared.command, {"/a", "--ttl", "5", "-x"}) ==
        Words{"--ttl", "5", "/a", "-x"});
  CHECK(flags_first(declared.command, {"/a", "--ttl", "-5"}) == Words{"--ttl", "-5", "/a"});
  CHECK(flags_first(declared.command, {"/a", "--sort", "/b"}) == Words{"--sort", "/b", "/a"});
  CHECK(flags_first(declared.command, {"/a", "--sort", "--ttl", "5"}) ==
        Words{"--sort", "--ttl", "5", "/a"});
  CHECK(flags_first(declared.command, {"/a", "--sort=true", "/b"}) ==
        Words{"--sort=true", "/a", "/b"});
  CHECK(flags_first(declared.command, {"/a", "--", "--sort"}) == Words{"--", "/a", "--sort"});
  CHECK(flags_first(declared.command, {"-q", "/a", "--", "sh"}) == Words{"-q", "/a", "--", "sh"});
}
