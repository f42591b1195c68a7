// Whatever a store, an issuer of credentials or a backup holds, reading it gives a result or an
// error, and no error holds a secret.
#pragma once

#include <string>
#include <string_view>

#include "common/rng.h"

namespace quorate::fuzz {

// The first byte of an input says what the rest is.
enum class BucketInput : unsigned char {
  listing,
  uploads,
  refusal,
  credentials,  // from STS or from the agent of a container
  setting,      // the value of each variable in turn
  packed,
  encrypted,  // gets a valid encryption, so that its content is parsed
  segment,    // of an archive
  blocks,     // a segment whose blocks get valid checksums
  note,
  name,   // of an object or folder
  label,  // of a snapshot: a key and its value on each line
};
inline constexpr unsigned kBucketInputCount = 12;
inline constexpr std::string_view kFuzzedSecret = "never/in+a-log";

// Aborts if a property does not hold. Returns true if the input was accepted. Opens no connection.
bool check_bucket_input(std::string_view input);

// An input without its first byte.
std::string valid_input(BucketInput kind, Rng& rng);

}  // namespace quorate::fuzz
