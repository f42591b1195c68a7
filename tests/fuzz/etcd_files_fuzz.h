// Reading etcd's WAL, .snap and bbolt files must give a valid result or an error, whatever they
// hold.
#pragma once

#include <string>
#include <string_view>

#include "common/rng.h"

namespace quorate::fuzz {

// The first byte of an input says what the rest is. The crafted kinds get valid checksums, so that
// their content is parsed.
enum class EtcdInput : unsigned char {
  log_files,        // one file, or two with kNextFile between them
  crafted_records,  // each is a byte for the type, a byte for the size, and the data
  crafted_snap,     // a raftpb.Snapshot
  crafted_pages,    // of bbolt: a byte each for the root and the freelist, and pages 2 and up
};
inline constexpr unsigned kEtcdInputCount = 4;
inline constexpr std::uint32_t kBoltPageBytes = 1024;
inline constexpr std::string_view kNextFile = "<next file>";

// Aborts if a property does not hold. Returns true if the input was accepted.
bool check_etcd_files(std::string_view input);

// An input without its first byte.
std::string valid_input(EtcdInput kind, Rng& rng);

}  // namespace quorate::fuzz
