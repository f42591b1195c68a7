// Finds the setting that a wrong name was meant for.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace quorate::config {

class Nearest {
 public:
  // Takes `answer` if `typed` is like `name`, and more so than in all earlier calls. Letter case,
  // dashes, underscores and slashes do not count.
  void offer(std::string_view typed, std::string_view name, std::string_view response);

  // Empty if no name was near enough.
  [[nodiscard]] const std::string& respond() const { return response_; }

 private:
  std::string response_;
  std::size_t distance_ = 0;
};

// Only the letters and digits, in lower case.
[[nodiscard]] std::string bare_name(std::string_view name);

}  // namespace quorate::config
