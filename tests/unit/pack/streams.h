// Packs and unpacks whole strings, with a fixed pair of keys.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "common/pack/gzip_stream.h"
#include "common/pack/packer.h"
#include "common/pack/unpacker.h"

namespace quorate::test {

// Alice's keys in RFC 7748 §6.1.
inline const std::vector<pack::Identity> kIdentities{
    {"\x77\x07\x6d\x0a\x73\x18\xa5\x7d\x3c\x16\xc1\x72\x51\xb2\x66\x45"
     "\xdf\x4c\x2f\x87\xeb\xc0\x99\x2a\xb1\x77\xfb\xa5\x1d\xb9\x2c\x2a"}};
inline const std::vector<pack::Recipient> kRecipients{
    {"\x85\x20\xf0\x09\x89\x30\xa7\x54\x74\x8b\x7d\xdc\xb4\x3e\xf7\x5a"
     "\x0d\xbf\x3a\x0d\x26\x38\x1a\xf4\xeb\xa4\xa9\x8e\xaa\x9b\x4e\x6a"}};

enum class Format { gzip, zstd, age, zstd_in_age };
inline constexpr Format kFormats[]{Format::gzip, Format::zstd, Format::age, Format::zstd_in_age};

inline std::string packed(Format format, std::string_view plain) {
  std::string bytes;
  const pack::Sink sink = [&](std::string_view chunk) {
    bytes += chunk;
    return Status{};
  };
  const auto write = [&](auto&& encoder) {
    ENSURE(encoder.add(plain).has_value());
    ENSURE(encoder.finish().has_value());
  };
  if (format == Format::gzip) write(pack::Gzip{sink});
  if (format == Format::zstd) write(pack::Packer{{}, sink});
  if (format == Format::age) write(pack::Encryptor{kRecipients, sink});
  if (format == Format::zstd_in_age) write(pack::Packer{kRecipients, sink});
  return bytes;
}

// Fails for a result above 4 MiB.
inline Result<std::string> unpacked(std::string_view bytes, std::size_t chunk_bytes,
                                    const std::vector<pack::Identity>* identities = &kIdentities) {
  std::string plain;
  pack::Unpacker unpacker{
      identities, [&](std::string_view chunk) {
        plain += chunk;
        return plain.size() > 4 << 20 ? Error{Code::out_of_range, ""} : Status{};
      }};
  for (; !bytes.empty(); bytes.remove_prefix(std::min(chunk_bytes, bytes.size()))) {
    if (const Status added = unpacker.add(bytes.substr(0, chunk_bytes)); !added)
      return added.error();
  }
  if (const Status finished = unpacker.finish(); !finished) return finished.error();
  return plain;
}

}  // namespace quorate::test
