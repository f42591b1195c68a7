// The objects of one Kubernetes resource: their keys, their values and their revisions.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "common/rng.h"
#include "tests/bench/load/loop.h"

namespace quorate::bench {

// The parts of a KeyValue that the loads check.
struct Object {
  explicit Object(std::string_view key_value);

  std::uint64_t number = 0;
  std::uint64_t revision = 0;  // of the last change
  std::size_t value_bytes = 0;
};

// Returns the store's revision from the header of any response.
[[nodiscard]] std::uint64_t revision_of(std::string_view response);

class Objects {
 public:
  enum class Values { text, random };

  Objects(std::string_view resource, std::uint64_t count, std::size_t value_bytes,
          Values values = Values::text);

  [[nodiscard]] std::uint64_t count() const { return revisions.size(); }
  [[nodiscard]] std::size_t value_bytes() const { return value_.size(); }
  // The keys sort as their numbers do.
  [[nodiscard]] std::string key(std::uint64_t number) const;
  // All values share their text, but for 16 of every 256 bytes. Half of these fields belong to the
  // object, and the others change with each call. Random values share nothing, and do not compress.
  // The next call overwrites the result.
  [[nodiscard]] std::string_view next_value(std::uint64_t number);

  // Fills `revisions` from the server, and returns the store's revision.
  std::uint64_t read_revisions(const std::string& endpoint);

  std::vector<std::uint64_t> revisions;  // 0: the object does not exist

 private:
  std::string prefix_;
  std::string value_;
  Values values_;
  Rng rng_{random_seed()};
};

}  // namespace quorate::bench
