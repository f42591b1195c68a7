// Command lines that must be refused, with their messages. Tests try them on Quorate and on etcd.
#pragma once

#include <string>
#include <vector>

namespace quorate::config {

struct Refusal {
  std::vector<std::string> args;  // without the program's name
  std::vector<std::string> environment;
  int exit_code;
  std::string text;  // part of the error message
  // A flag or a value that both this error and etcd's name. Empty if etcd 3.4 lacks the check.
  std::string subject{};
};

// The first entries are refused while the flags are parsed, the others when they are checked.
std::vector<Refusal> refusals();

}  // namespace quorate::config
