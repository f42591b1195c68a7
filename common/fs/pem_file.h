// Certificates, keys and CRLs in PEM, as people save and paste them.
#pragma once

#include <string>

#include "common/result.h"

namespace quorate {

// OpenSSL skips a block whose "-----BEGIN" is not at the start of a line, and says nothing. Inside
// a block it refuses empty lines, blanks and remarks, which Go passes over. This returns the text
// in UTF-8, without indentation, and with each block in its strict form (RFC 7468 §3).
[[nodiscard]] std::string tidy_pem(const std::string& bytes);

// The tidy text of a file. Error: "open F: no such file or directory".
Result<std::string> read_pem_file(const std::string& path);

}  // namespace quorate
