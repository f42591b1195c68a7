// When the certificates in a file end.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace quorate::net {

struct Validity {
  std::string subject;         // as in RFC 2253, in ASCII: "CN=member-1,O=Example"
  std::int64_t not_after = 0;  // Unix time
};

// The certificates of a PEM file; the one that ends first comes first. Empty if the file cannot be
// read. Waits for the disk.
[[nodiscard]] std::vector<Validity> read_validities(const std::string& path);

}  // namespace quorate::net
