// The command lines of both clients, for tests that start servers.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include <doctest/doctest.h>
#include <nlohmann/json.hpp>

#include "tests/support/peers/command.h"
#include "tests/support/peers/etcd_process.h"
#include "tests/support/peers/has_etcd.h"

namespace quorate::test {

using nlohmann::json;

// Runs etcdctl or quoratectl against one server. Commands on files need no server.
struct Ctl {
  std::string program = peer_program("etcdctl")->string();
  std::string endpoint = "127.0.0.1:1";

  [[nodiscard]] CommandResult run(const std::vector<std::string>& words,
                                  const std::string& input = {}) const {
    std::vector<std::string> all{program, "--endpoints=" + endpoint, "--dial-timeout=60s",
                                 "--command-timeout=60s"};
    all.insert(all.end(), words.begin(), words.end());
    return run_command(all, input);
  }
  std::string operator()(const std::vector<std::string>& words,
                         const std::string& input = {}) const {
    const auto result = run(words, input);
    INFO(program << " " << words[0] << ": " << result.err);
    REQUIRE(result.status == 0);
    return result.out;
  }
  [[nodiscard]] json ask(std::vector<std::string> words) const {
    words.push_back("-w=json");
    return json::parse((*this)(words));
  }
  [[nodiscard]] json all_pairs() const { return ask({"get", "", "--from-key"})["kvs"]; }
  [[nodiscard]] std::int64_t revision() const {
    return ask({"get", "x"})["header"]["revision"].get<std::int64_t>();
  }
};

}  // namespace quorate::test
