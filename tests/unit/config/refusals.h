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
  // Quorate follows etcd 3.7. False if etcd 3.4 has another message or lacks the check.
  bool is_in_34 = true;
};

// The first entries are refused while the flags are parsed, the others when they are checked.
std::vector<Refusal> refusals();

}  // namespace quorate::config
