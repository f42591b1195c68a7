// Turns entries into the text of a file.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "ctl/transfer/format.h"

namespace quorate::ctl::transfer {

// `converted` gives the usual names of environment variables: db/host becomes DB_HOST.
enum class SettingNames : bool { kept, converted };

class EntryWriter {
 public:
  // The name of a setting is its key without the first `prefix_bytes`. A record has the whole key.
  EntryWriter(Format format, std::size_t prefix_bytes, SettingNames names = SettingNames::kept)
      : format_{format}, prefix_bytes_{prefix_bytes}, names_{names} {}

  [[nodiscard]] std::string setting_name(std::string_view key) const;
  // Appends one entry to `out`. A `ttl_seconds` of 0 is left out. Fails if the format cannot hold
  // the entry.
  Status append(std::string_view key, std::string_view value, std::int64_t ttl_seconds,
                std::string& out);
  // The text that ends the file.
  [[nodiscard]] std::string_view ending() const;
  [[nodiscard]] std::uint64_t count() const { return count_; }
  // The first key that some readers of .env files would misread, or an empty string.
  [[nodiscard]] const std::string& unportable_key() const { return unportable_key_; }

 private:
  Status append_setting(std::string_view key, std::string_view value, std::string& out);

  const Format format_;
  const std::size_t prefix_bytes_;
  const SettingNames names_;
  std::map<std::string, std::string> converted_keys_;  // by their names
  std::string unportable_key_;
  std::uint64_t count_ = 0;
};

}  // namespace quorate::ctl::transfer
