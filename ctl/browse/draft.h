// The file in which the user edits a value.
#pragma once

#include <string>
#include <string_view>

#include "common/result.h"
#include "ctl/shell/invocation.h"

namespace quorate::ctl::browse {

// The file has a directory of its own that only the user can enter, so an editor's swap and backup
// files are private too. Both stay until remove() is called: no failure loses the user's text.
class Draft {
 public:
  // The file is named after the key, so that an editor recognises "app/config.yaml".
  static Result<Draft> create(const Invocation& invocation, std::string_view key,
                              std::string_view value);

  [[nodiscard]] const std::string& path() const { return path_; }

  // Runs $VISUAL, $EDITOR or vi on the file, and waits. Fails if the editor does, or if this
  // process was asked to end in the meantime.
  Status edit(const Invocation& invocation) const;
  Result<std::string> read() const;
  // True if the directory holds nothing but the file, and the file holds `value`.
  [[nodiscard]] bool holds_only(std::string_view value) const;
  [[nodiscard]] bool has_other_files() const;  // after "Save as", for example
  void remove() const;

 private:
  Draft(std::string directory, const std::string& name)
      : directory_{std::move(directory)}, path_{directory_ + '/' + name} {}

  std::string directory_;
  std::string path_;
};

}  // namespace quorate::ctl::browse
