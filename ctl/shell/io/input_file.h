// A file that the user names as a command's input. The name "-" is standard input.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>

#include "common/fs/descriptor.h"
#include "common/result.h"

namespace quorate::ctl {

class InputFile {
 public:
  // Error: "cannot read NAME: no such file or directory".
  static Result<InputFile> open(const std::string& path);

  [[nodiscard]] const std::string& name() const { return name_; }  // for messages
  [[nodiscard]] std::uint64_t size() const;                        // 0 for a pipe

  // Appends the next bytes to `out` and returns their number, which is 0 at the end.
  Result<std::size_t> read_more(std::string& out);
  // Reads to the end, but stops soon after `bytes_max` bytes.
  Result<std::string> read_rest(std::size_t bytes_max);

 private:
  InputFile(std::string name, Descriptor file) : name_{std::move(name)}, file_{std::move(file)} {}

  std::string name_;
  Descriptor file_;
};

// All of standard input, as by read_rest().
Result<std::string> read_standard_input(std::size_t bytes_max);

}  // namespace quorate::ctl
