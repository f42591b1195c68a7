// The causes of errors that a caller treats differently. Code that acts on one reads Error::cause,
// so a message can be reworded freely. A new value recompiles only the files that include this one.
#pragma once

#include <cstdint>
#include <string>
#include <utility>

#include "common/error.h"

namespace quorate {

enum class ErrorCause : std::uint8_t {
  other,
  url_is_empty,
  url_lacks_scheme,
  url_lacks_port,
  url_has_path,
  snapshot_hash,  // is missing or wrong
  file_in_use,    // by another program
};

[[nodiscard]] inline Error caused_by(ErrorCause cause, Code code, std::string message) {
  return {code, std::move(message), ConnectFailure::none, cause};
}

}  // namespace quorate
