#include "common/cli/command.h"

#include <doctest/doctest.h>

#include "common/cli/respell.h"

using namespace quorate;
using namespace quorate::cli;

namespace {

// "tool member add" and "tool move". `uses` records each use of a flag as "name:value".
struct Tool {
  explicit Tool(Syntax syntax = Syntax::pflag) : root{{.use = "tool"}, syntax} {
    declare(root, "write-out,w", "string");
    auto member = std::make_unique<Command>(About{.use = "member <subcommand>"}, syntax);
    auto leaf = std::make_unique<Command>(About{.use = "add <name>"}, syntax);
    add = leaf.get();
    declare(*add, "value,v", "string");
    declare(*add, "learner,l", "");
    declare(*add, "readwrite, rw", "");
    member->add(std::move(leaf));
    root.add(std::move(member));
    root.add(std::make_unique<Command>(About{.use = "move"}, syntax));
  }

  void declare(Command& command, const std::string& names, const char* type) {
    const auto set = [this, names](std::string_view text) -> Status {
      if (text == "bad") return Error{Code::invalid_argument, "why"};
      uses.push_back(names.substr(0, names.find(',')) + ':' + std::string{text});
      return {};
    };
    command.add_flag({.name = names, .type = type, .help = "about " + names, .set = set});
  }

  // The uses of flags, then the arguments; or the error.
  Words parse(const Words& words) {
    uses.clear();
    const auto parsed = add->parse(words);
    if (!parsed) return {parsed.error().message};
    uses.insert(uses.end(), parsed->positionals.begin(), parsed->positionals.end());
    return uses;
  }

  Command root;
  Command* add = nullptr;
  Words uses;
};

// Texts that mean something to CLI11 or to the marks, and each single byte.
Words awkward_texts() {
  Words texts{"",    "[1,2]",      "[]",      "[[a]]",    "++",   "%%",    "{}",      "--",
              "-5",  "-w",         "-w=json", "--help",   "--x=", "---",   "/v:x",    "a,b",
              "=",   "a=b=c",      "\"a b\"", "'a'",      "`a`",  " a ",   "a\\nb",   "member",
              "add", "member.add", "move",    "B\"(a)\"", "true", "a\r\n", "!learner"};
  for (int byte = 0; byte < 256; ++byte) texts.emplace_back(1, static_cast<char>(byte));
  return texts;
}

}  // namespace

TEST_CASE("any bytes arrive unchanged, as a value and as an argument") {
  for (const Syntax syntax : {Syntax::pflag, Syntax::flag}) {
    Tool tool{syntax};
    for (const std::string& text : awkward_texts()) {
      CAPTURE(text);
      CHECK(tool.parse({"--value", text, "x"}) == Words{"value:" + text, "x"});
      CHECK(tool.parse({"--value=" + text, "x"}) == Words{"value:" + text, "x"});
      CHECK(tool.parse({"-v", text}) == Words{"value:" + text});
      CHECK(tool.parse({"--learner=" + text, "x"}) == Words{"learner:" + text, "x"});
      CHECK(tool.parse({"--", text, text}) == Words{text, text});
      if (text.size() > 1 && text[0] == '-') continue;
      CHECK(tool.parse({"-l", text, "x", text}) == Words{"learner:true", text, "x", text});
    }
  }
}

TEST_CASE("Go's spellings are rewritten for CLI11") {
  Tool tool;
  const Found found = match_command(tool.root, {"-w=json", "mem", "a", "[1,2]", "--value="});
  REQUIRE(found.command == tool.add);
  CHECK(respell(*tool.add, found.rest).words ==
        Words{"member", "add", "--write-out=w=json", "=[1,2]", "--value=value="});
}

TEST_CASE("a shortened name must fit one command, and an exact name wins") {
  Tool tool;
  CHECK(match_command(tool.root, {"m"}).unknown == "m");
  CHECK(match_command(tool.root, {"mo", "member"}).rest == Words{"member"});
  CHECK(match_command(tool.root, {"-w", "move", "member"}).command->name() == "member");
  CHECK(match_command(tool.root, {"-w"}).command == &tool.root);
  tool.root.add(std::make_unique<Command>(About{.use = "move-leader"}));
  CHECK(match_command(tool.root, {"move"}).command->path() == "tool move");
}

TEST_CASE("with pflag, flags stand anywhere, are inherited, and are set from left to right") {
  Tool tool;
  CHECK(tool.parse({"a", "-lv1", "-w", "2", "b", "--value=3"}) ==
        Words{"learner:true", "value:1", "write-out:2", "value:3", "a", "b"});
  CHECK(tool.root.find_flag("-w")->was_given);
  CHECK(!tool.add->find_flag("--readwrite")->was_given);
  CHECK(tool.parse({"-value"}) == Words{"value:alue"});
  CHECK(tool.parse({"--v=1"}) == Words{"unknown flag: --v"});
  CHECK(tool.parse({"-5"}) == Words{"unknown shorthand flag: '5' in -5"});
  CHECK(tool.parse({"--member.add.value=1"}) == Words{"unknown flag: --member.add.value"});
}

TEST_CASE("with Go's flag package, one dash is as good as two, and an argument ends the flags") {
  Tool tool{Syntax::flag};
  CHECK(tool.parse({"-value", "1", "--l", "-rw=0", "a", "-l", "--"}) ==
        Words{"value:1", "learner:true", "readwrite:0", "a", "-l", "--"});
  CHECK(tool.parse({"-lv"}) == Words{"flag provided but not defined: -lv"});
  CHECK(tool.parse({"-w", "1"}) == Words{"flag provided but not defined: -w"});
  CHECK(tool.parse({"--v"}) == Words{"flag needs an argument: -v"});
  CHECK(tool.parse({"--v=bad"}) == Words{"invalid value \"bad\" for flag -v: why"});
  CHECK(tool.parse({"-l=bad"}) == Words{"invalid boolean value \"bad\" for -l: why"});
}

TEST_CASE("the leftmost error is reported") {
  Tool tool;
  CHECK(tool.parse({"--x", "-vbad"}) == Words{"unknown flag: --x"});
  CHECK(tool.parse({"-vbad", "-wbad", "--x"}) ==
        Words{"invalid argument \"bad\" for \"-v, --value\" flag: why"});
}

TEST_CASE("a command lists its flags as they were declared, without the hidden --help") {
  Tool tool;
  Words listed;
  for (const Flag& flag : tool.add->all_flags()) {
    listed.push_back(flag.name + '|' + flag.alias + '|' + flag.type + '|' + flag.help);
  }
  CHECK(listed == Words{"learner|l||about learner,l", "readwrite|rw||about readwrite, rw",
                        "value|v|string|about value,v", "write-out|w|string|about write-out,w"});
  CHECK(tool.add->parse({"-h"})->wants_help);
  CHECK(!tool.add->parse({"-h", "--help=false"})->wants_help);
}
