// Turns entries into the text of a file.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "ctl/transfer/format.h"

namespace quorate::ctl::transfer {

class EntryWriter {
 public:
  explicit EntryWriter(Format format) : format_{format} {}

  // Appends one entry to `out`. A `ttl_seconds` of 0 is left out.
  void append(std::string_view key, std::string_view value, std::int64_t ttl_seconds,
              std::string& out);
  // The text that ends the file.
  [[nodiscard]] std::string_view ending() const;
  [[nodiscard]] std::uint64_t count() const { return count_; }

 private:
  const Format format_;
  std::uint64_t count_ = 0;
};

}  // namespace quorate::ctl::transfer
