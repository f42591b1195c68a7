// Decodes the standard input, for the tests in Python. `repeat` is for measuring.
//
//   print_object yaml|json [managed] [version=N] [repeat=N]
#include <iostream>
#include <sstream>
#include <string>
#include <vector>

#include "common/kube/decode.h"

int main(int argc, char** argv) {
  namespace kube = quorate::kube;
  const std::vector<std::string> words{argv + 1, argv + argc};
  std::ostringstream input;
  input << std::cin.rdbuf();
  const std::string value = input.str();
  kube::Options options;
  long repeat_count = 1;
  for (const std::string& word : words) {
    if (word == "json") options.format = kube::Format::json;
    if (word == "managed") options.shows_managed_fields = true;
    if (word.starts_with("version=")) options.resource_version = std::stol(word.substr(8));
    if (word.starts_with("repeat=")) repeat_count = std::stol(word.substr(7));
  }
  auto document = kube::decode(value, options);
  while (--repeat_count > 0) document = kube::decode(value, options);
  if (!document) {
    std::cerr << document.error().message << '\n';
    return 1;
  }
  std::cout << document->text;
  for (const std::string& warning : document->warnings) std::cerr << warning << '\n';
  return 0;
}
