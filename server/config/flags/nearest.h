// Finds the setting whose name is closest to a misspelled one.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace quorate::config {

class Nearest {
 public:
  // Records `suggestion` as the suggestion if `typed` is similar to `name`, and closer than in all
  // earlier calls. Letter case, dashes, underscores and slashes are ignored.
  void offer(std::string_view typed, std::string_view name, std::string_view suggestion);

  // Empty if no name was near enough.
  [[nodiscard]] const std::string& suggestion() const { return suggestion_; }

 private:
  std::string suggestion_;
  std::size_t distance_ = 0;
};

// Only the letters and digits, in lower case.
[[nodiscard]] std::string bare_name(std::string_view name);

}  // namespace quorate::config
