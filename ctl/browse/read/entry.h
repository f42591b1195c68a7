// A key or a folder, and a sorted stream of them.
#pragma once

#include <cstdint>
#include <string>

#include "common/result.h"

namespace mvccpb {
class KeyValue;
}  // namespace mvccpb

namespace quorate::ctl::browse {

struct Entry {
  std::string key;  // of a folder: its prefix, with the slash
  bool is_folder = false;
  std::int64_t keys = 0;  // in a folder, at any depth; 0 = not counted
  std::int64_t mod_revision = 0;
  std::int64_t size = 0;  // of the value
  std::int64_t lease = 0;
  std::string value;
  std::int64_t mod_time = 0;  // Unix time; 0 = unknown
  std::int64_t new_ttl = 0;   // seconds; the key is yet to be written, and will get a new lease
};

[[nodiscard]] Entry entry_of(mvccpb::KeyValue kv);

// Entries in the order of their keys.
class Entries {
 public:
  virtual ~Entries() = default;
  // The first entry that is left, or null at the end. It is valid until pop().
  virtual Result<const Entry*> peek() = 0;
  // Requires: peek() has returned an entry.
  virtual void pop() = 0;
};

}  // namespace quorate::ctl::browse
